package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/admin/contexts"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/internal/bootstrap"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// This file has the rules for the addresses in the file of --command-config. Its bootstrap.servers name a cluster as a flag does, and only
// --bootstrap-server replaces them. So its login goes to no other cluster.

// FileBrokers returns the brokers that the file of --command-config names, unless other ones replace them. Call it before the cluster is
// chosen.
func FileBrokers(conn *Connection) ([]string, error) {
	isReplaced := len(conn.Bootstrap) > 0 && conn.Targets == nil
	if conn.CommandConfig == "" || !conn.Given("command-config") || isReplaced {
		return nil, nil
	}
	addresses, err := security.Brokers(conn.CommandConfig)
	if err != nil {
		return nil, Usagef("--command-config: %w", err)
	}
	return addresses, nil
}

// OtherBrokersError returns the error for a file whose brokers are not those of the named cluster.
func OtherBrokersError(conn *Connection, addresses []string, name string) error {
	return Usagef("--command-config: %s is for %s, which is no address of cluster %s: name only one cluster, "+
		"or remove bootstrap.servers from the file", conn.CommandConfig, plain.Line(addresses[0]), name)
}

// chooseByFile chooses the cluster that has the brokers of the file. A flag that names a cluster must name the same one.
func chooseByFile(conn *Connection, addresses []string) error {
	switch {
	case conn.Targets != nil && !bootstrap.Overlap(addresses, conn.Bootstrap):
		return OtherBrokersError(conn, addresses, conn.Targets.Name)
	case conn.Targets != nil:
		return nil
	case conn.Foreign(): // ZooKeeper or a tunnel, without brokers
		conn.Bootstrap, conn.isNamedByFile = addresses, true
		return checkSameCluster(conn)
	case conn.Given("cluster"):
		return chooseLocalByFile(conn, conn.Cluster, addresses)
	}

	file, err := LoadContexts()
	if err != nil {
		return err
	}
	if name := conn.Context; name != "" {
		c := file.Contexts[name]
		if c == nil {
			return chooseLocalByFile(conn, name, addresses)
		}
		if !bootstrap.Overlap(addresses, c.Bootstrap) {
			return OtherBrokersError(conn, addresses, name)
		}
		return useContext(conn, file, name)
	}
	return chooseOnlyByFile(conn, file, addresses)
}

// chooseOnlyByFile is [chooseByFile] for a command line without a flag that names a cluster. The current cluster counts only if it has
// these brokers.
func chooseOnlyByFile(conn *Connection, file *contexts.File, addresses []string) error {
	current := cmp.Or(os.Getenv(ContextVariable), os.Getenv(ClusterVariable), file.Current, conn.Cluster)

	// A cluster that is down proves nothing by its ports: another Kafka may have them now.
	isLocal := !conn.scope.sendsRequests() && listensAt(current, addresses) && (conn.scope == NewCluster || mayRun(current))
	if isLocal {
		conn.Cluster = current
		return nil
	}
	if conn.scope == NewCluster {
		return Usagef("--command-config: %s is for %s, but this command starts a local cluster: leave out the flag",
			conn.CommandConfig, plain.Line(addresses[0]))
	}

	// Behind a tunnel, the same address may be another cluster. [protectionByAddresses] still guards such a context.
	for _, name := range append(protectedNames(file), current) {
		c := file.Contexts[name]
		if c != nil && len(c.Route.Fields()) == 0 && bootstrap.Overlap(addresses, c.Bootstrap) {
			return useContext(conn, file, name)
		}
	}
	conn.Bootstrap, conn.isNamedByFile = addresses, true
	return nil
}

// chooseLocalByFile chooses a local cluster that a flag has named. Requests go to the file's listener, which takes its login.
func chooseLocalByFile(conn *Connection, name string, addresses []string) error {
	if !listensAt(name, addresses) {
		return OtherBrokersError(conn, addresses, name)
	}
	conn.Cluster = name
	if conn.scope.sendsRequests() {
		conn.Bootstrap, conn.isNamedByFile = ownAddresses(name, addresses), true
	}
	return nil
}

// CheckServiceLogins returns an error if the URLs on the command line would send a login of a context to other servers.
func CheckServiceLogins(conn Connection, name string, c *contexts.Context) error {
	hasLogin := func(url string) bool { return len(plain.Logins(url)) > 0 } // it replaces the stored one
	conn.Metrics = slices.DeleteFunc(slices.Clone(conn.Metrics), hasLogin)
	for _, url := range []*string{&conn.Registry, &conn.Connect} {
		if hasLogin(*url) {
			*url = ""
		}
	}
	return useServicesOf(&conn, name, c, true)
}

// useServicesOf adds the schema registry and Kafka Connect of a context, unless the command line has others. Call it before the
// connection has the context's properties and token commands. A stored login without a URL goes only to a URL that is being saved.
func useServicesOf(conn *Connection, name string, c *contexts.Context, isSaving bool) error {
	registry, connect, metrics := security.Services(cmp.Or(conn.CommandConfig, c.PropertiesPath()))
	hasOwnFile := conn.CommandConfig != ""
	// A URL with {host} leads to the context's own brokers.
	otherMetrics := slices.DeleteFunc(slices.Clone(conn.Metrics), func(url string) bool { return strings.Contains(url, "://{host}") })

	for _, service := range []struct {
		flag           string
		url            *string
		saved          string
		inFile         security.Service
		hasStoredToken bool
	}{
		{"registry", &conn.Registry, c.Registry, registry, c.Tokens.RegistryToken != "" && conn.Tokens.RegistryToken == ""},
		{"connect", &conn.Connect, c.Connect, connect, false},
		{"metrics", new(strings.Join(otherMetrics, ",")), strings.Join(c.Metrics, ","), metrics, false}, // Choose adds the saved ones
	} {
		given, saved, hasStoredLogin := *service.url, service.saved, service.hasStoredToken
		if hasOwnFile {
			given = cmp.Or(given, service.inFile.URL)
		} else {
			saved = cmp.Or(saved, service.inFile.URL)
			hasStoredLogin = hasStoredLogin || service.inFile.HasLogin
		}

		switch {
		case given == "":
			*service.url = service.saved
		case !hasStoredLogin, saved == "" && isSaving:
		case saved == "":
			return Usagef("--%s: cluster %s has a login, but no URL for it. If the login is for %s, save that URL: %s",
				service.flag, name, plain.URLs(given), shell.Command("kdrill context add", name).With("--"+service.flag, plain.URLs(given)))
		case !hasOnlyHostsOf(given, saved):
			return Usagef("--%s: the login of cluster %s is for %s, not for %s: name another cluster, or add a context for this server",
				service.flag, name, plain.URLs(saved), plain.URLs(given))
		default:
			if err := checkKeepsTLS(service.flag, given, saved); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkFileServicesKeepTLS is [checkKeepsTLS] for the logins in the file of --command-config.
func checkFileServicesKeepTLS(conn *Connection) (err error) {
	if !conn.Given("command-config") || !slices.ContainsFunc(serviceFlags, conn.Given) {
		return nil
	}
	registry, connect, _ := security.Services(conn.CommandConfig)
	if registry.HasLogin || conn.Tokens.RegistryToken != "" {
		err = checkKeepsTLS("registry", conn.Registry, registry.URL)
	}
	if connect.HasLogin {
		err = cmp.Or(err, checkKeepsTLS("connect", conn.Connect, connect.URL))
	}
	return err
}

// checkKeepsTLS returns an error if the URLs of a flag would send a login without TLS that was stored for URLs with it.
func checkKeepsTLS(flag, given, stored string) error {
	lacksTLS := func(urls string) bool { return strings.Contains(strings.ToLower(plain.URLs(urls)), "http://") }
	if stored == "" || lacksTLS(stored) || !lacksTLS(given) {
		return nil
	}
	return Usagef("--%s: the stored login is for %s, and kdrill does not send it without TLS: use https://", flag, plain.URLs(stored))
}

// hasOnlyHostsOf reports whether each URL in a list has the host of a URL in another list.
func hasOnlyHostsOf(urls, known string) bool {
	hosts := func(list string) (all []string) {
		for _, address := range bootstrap.Split(plain.URLs(list)) {
			host, _, _ := strings.Cut(address, "/")
			all = append(all, host)
		}
		return all
	}
	return !slices.ContainsFunc(hosts(urls), func(host string) bool { return !bootstrap.Overlap([]string{host}, hosts(known)) })
}

// LocalLogin returns the path of --command-config for the test clients of a local cluster, whose brokers have a separate listener for
// logins. The addresses replace those in the file, so that the login stays in that cluster. Both are empty for any other cluster. The
// connection must be settled.
func LocalLogin(conn *Connection) (path string, addresses []string) {
	if conn.CommandConfig == "" || conn.Foreign() {
		return "", nil
	}
	listed, _ := security.Brokers(conn.CommandConfig) // Settle has reported an error
	return userfile.Absolute(conn.CommandConfig), ownAddresses(conn.Cluster, listed)
}

// ownAddresses returns the addresses that belong to a local cluster.
func ownAddresses(name string, addresses []string) []string {
	spec, _ := cluster.ReadSpec(localDir(name)) // a cluster without a spec has no address
	return slices.DeleteFunc(slices.Clone(addresses), func(address string) bool { return !spec.ListensAt(address) })
}

func listensAt(name string, addresses []string) bool { return len(ownAddresses(name, addresses)) > 0 }

func mayRun(name string) bool { return cluster.MayRun(localDir(name)) }

// localDir returns the folder of a local cluster. For a wrong name, it returns a path that is no folder.
func localDir(name string) string {
	stateDir, err := cluster.StateDir()
	if err != nil || cluster.CheckName(name) != nil {
		return os.DevNull
	}
	return filepath.Join(stateDir, name)
}
