package measure

import "kdrill/admin/apps/waits"

// Costs are the measured figures of a verdict. A figure is nil if no client could measure it.
type Costs struct {
	Lost         *int64 `json:"lost,omitempty"`
	Duplicated   *int64 `json:"duplicated,omitempty"`
	Reordered    *int64 `json:"reordered,omitempty"`
	Redelivered  *int64 `json:"redelivered,omitempty"`
	Unread       *int64 `json:"unread,omitempty"`
	ClusterStall *int64 `json:"cluster_stall_ms,omitempty"`
	ClientStall  *int64 `json:"client_stall_ms,omitempty"`
	ReadStall    *int64 `json:"read_stall_ms,omitempty"`
	Errors       *int64 `json:"errors,omitempty"` // that brokers returned to the user's programs
}

// Costs returns the figures of the verdict.
func (v *Verdict) Costs() (c Costs) {
	if !v.NoWriter {
		c.Lost, c.Duplicated, c.Reordered, c.ClusterStall, c.ClientStall = &v.Lost, &v.Duplicated, &v.Reordered, &v.ClusterStall, &v.ClientStall
	}
	if v.NoProbe {
		c.ClusterStall = nil
	}
	if !v.NoGroup {
		c.Redelivered = &v.Redelivered
	}
	if !v.NoGroup && !v.NoWriter {
		c.Unread, c.ReadStall = &v.Unread, &v.ReadStall
	}
	if v.HasOnlySamples() {
		c.Lost, c.Duplicated, c.Reordered, c.Unread = nil, nil, nil, nil
	}
	for _, s := range v.Stalls { // a stall is known even if no client would have measured its absence
		switch {
		case s.Cluster:
			c.ClusterStall = &v.ClusterStall
		case s.Does == waits.Write:
			c.ClientStall = &v.ClientStall
		default:
			c.ReadStall = &v.ReadStall
		}
	}
	for _, p := range v.Programs {
		if p.WriteStall != nil {
			c.ClientStall = &v.ClientStall
		}
		if p.ReadStall != nil {
			c.ReadStall = &v.ReadStall
		}
		if p.Again != nil && c.Redelivered == nil && v.FetchedAgain() == 0 {
			c.Redelivered = &v.Redelivered
		}
		if p.seen() {
			if c.Errors == nil {
				c.Errors = new(int64)
			}
			*c.Errors += p.ErrorCount()
		}
	}
	if v.ProxyFailed {
		c.ClusterStall, c.ClientStall, c.ReadStall = nil, nil, nil
	}
	return c
}

// HasOnlySamples reports whether records were acknowledged, but none that could be checked.
func (v *Verdict) HasOnlySamples() bool { return v.Unchecked > 0 && v.Unchecked == v.Acknowledged }

// UserPrograms returns the names of the user's own programs. What they do with records is not measured.
func (v *Verdict) UserPrograms() (names []string) {
	for _, p := range v.Programs {
		if p.User {
			names = append(names, p.Name)
		}
	}
	return names
}

// FetchedAgain returns how many records the groups of programs fetched again, at least as many as they handled twice.
func (v *Verdict) FetchedAgain() (n int64) {
	for _, p := range v.Programs {
		if p.Again != nil {
			n += *p.Again
		}
	}
	return n
}

// Measured returns the verdict for JSON, without unknown figures.
func (v *Verdict) Measured() any {
	type all struct{ *Verdict }
	return struct { // the costs replace the fields of the same names
		all
		Costs
	}{all{v}, v.Costs()}
}
