package cli

// IsKnownByAddress reports whether the cluster has neither local nodes nor targets.
func IsKnownByAddress(conn *Connection) bool { return conn.Foreign() && conn.Targets == nil }

// SelectingFlags returns the flags that select the same cluster in another process. A cluster that is known by its address
// has none.
func SelectingFlags(conn *Connection) []string {
	switch {
	case IsKnownByAddress(conn):
		return nil
	case conn.Named != nil:
		return []string{"--context", conn.Context}
	case conn.Targets != nil:
		flags := []string{"--targets", conn.TargetsPath}
		for _, f := range conn.RouteFlags() {
			flags = append(flags, "--"+f[0], f[1])
		}
		return flags
	}
	return []string{"--cluster", conn.Cluster}
}
