package script

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/measure"
	"kdrill/internal/strict"
	"kdrill/internal/userfile"
)

// drill parses a whole file: first the settings for all cases, then the cases, in any order.
func (r *reader) drill(n *yaml.Node) (d Drill) {
	common, cases := Case{}, (*yaml.Node)(nil)
	known := append(r.common(&common), strict.Key("drill", func(n *yaml.Node) { d.Title = r.Text(n, "drill") }), strict.Key("cases", func(n *yaml.Node) { cases = n }))
	known = append(known, strict.Key("like", func(n *yaml.Node) { r.like = r.Text(n, "like") }))
	known = append(known, strict.Key("accept", func(n *yaml.Node) { d.Accept = r.kinds(n) }))
	known = append(known, strict.Key("timing", func(n *yaml.Node) { d.Timing = r.timing(n) }))
	r.Fields(n, "a drill", known, nil)
	d.Like = r.like
	if path := r.find(r.like); path != r.like {
		d.LikeFile = userfile.Absolute(path)
	}
	if cases == nil {
		r.Wrong(n, "the drill has no cases: write cases: {NAME: {do: [kill leader:TOPIC/0, wait 10s, heal]}}")
		return d
	}
	d.Subject, r.inCases = r.checkSubject(&common), true
	r.Pairs(cases, "cases", func(name string, _, value *yaml.Node) {
		c := common.clone()
		c.Name = name
		r.Fields(value, fmt.Sprintf("case %q", name), append(r.common(&c), r.caseKeys(&c)...), nil)
		r.checkLesson(value, &c)
		for i := range c.Clients {
			r.reaches(&c.Clients[i], c.Topics)
		}
		fails := slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Fail != nil })
		for i := range c.Clients {
			c.Clients[i].Proxied = fails && c.Clients[i].Run == "" // the proxy causes these faults
			if c.Clients[i].Run != "" {
				c.Clients[i].Restart = cmp.Or(c.Clients[i].Restart, c.Restart)
			}
		}
		for _, s := range c.Steps {
			r.means(s, &c)
			r.suits(s, d.Subject)
		}
		r.checkRunbook(value, &c)
		if len(c.Steps) == 0 {
			r.Wrong(value, "case %q does nothing: write do: [kill leader:TOPIC/0, wait 10s, heal]", name)
		}
		d.Cases = append(d.Cases, c)
	})
	return d
}

func (r *reader) timing(n *yaml.Node) cluster.Timing {
	timing := cluster.ReadTiming(r.Text(n, "timing"))
	if timing != cluster.Brisk && timing != cluster.Apache {
		r.Wrong(n, "timing: %q: must be %s or %s", timing, cluster.Brisk.Name(), cluster.Apache)
	}
	return timing
}

func (r *reader) kinds(n *yaml.Node) (kinds []fidelity.Kind) {
	for _, name := range r.List(n, "accept") {
		kind, err := fidelity.ParseKind(name)
		if err != nil {
			r.Wrong(n, "accept: %v", err)
		}
		kinds = append(kinds, kind)
	}
	return kinds
}

// common returns the keys that a drill and its cases share. A case overrides the drill.
func (r *reader) common(c *Case) []strict.Field {
	return []strict.Field{
		strict.Key("topics", func(n *yaml.Node) {
			r.Pairs(n, "topics", func(name string, at, value *yaml.Node) {
				i := slices.IndexFunc(c.Topics, func(t Topic) bool { return t.Name == name })
				if i < 0 {
					i, c.Topics = len(c.Topics), append(c.Topics, Topic{Name: name, Partitions: 1, Replication: 3})
				}
				r.topic(value, &c.Topics[i])
			})
		}),
		strict.Key("clients", func(n *yaml.Node) {
			r.Pairs(n, "clients", func(name string, at, value *yaml.Node) {
				i := slices.IndexFunc(c.Clients, func(known measure.Client) bool { return known.Name == name })
				if i < 0 {
					i, c.Clients = len(c.Clients), append(c.Clients, measure.Client{Name: name})
				}
				r.client(value, &c.Clients[i])
			})
		}),
		strict.Key("each", func(n *yaml.Node) { c.Each = r.unit(n) }),
		strict.Key("failover timeout", func(n *yaml.Node) { c.FailoverTimeout = r.Time(n, "failover timeout") }),
		strict.Key("operation timeout", func(n *yaml.Node) { c.OperationTimeout = r.Time(n, "operation timeout") }),
		strict.Key("restart", func(n *yaml.Node) { c.Restart = r.policy(n) }),
		strict.Key("expect", func(n *yaml.Node) { r.expect(n, c) }),
	}
}

func (c *Case) clone() Case {
	all := *c
	all.Topics, all.Clients, all.Expect = slices.Clone(c.Topics), slices.Clone(c.Clients), slices.Clone(c.Expect)
	return all
}

// These limits reject mistyped numbers.
const (
	mostPartitions = 1000
	mostReplicas   = 100
)

func (r *reader) topic(n *yaml.Node, t *Topic) {
	t.Line = n.Line
	r.Fields(n, "topic "+t.Name, []strict.Field{
		strict.Key("partitions", func(n *yaml.Node) { t.Partitions = r.Number(n, "partitions", 1, mostPartitions) }),
		strict.Key("replication", func(n *yaml.Node) { t.Replication = r.Number(n, "replication", 1, mostReplicas) }),
	}, func(key string, value *yaml.Node) bool {
		if !strings.Contains(key, ".") { // Kafka's own settings have dots, and its brokers refuse unknown ones
			return false
		}
		t.Configs = with(t.Configs, key, r.Text(value, key))
		return true
	})
}

// with returns a copy of the settings with one more, because several cases share the original.
func with(settings map[string]string, key, value string) map[string]string {
	all := maps.Clone(settings)
	if all == nil {
		all = map[string]string{}
	}
	all[key] = value
	return all
}

// expect parses limits. The value "any" removes a limit of the drill.
func (r *reader) expect(n *yaml.Node, c *Case) {
	limits := append(slices.Clone(Measures), Errors, Offline, Refusing)
	var known []strict.Field
	for _, m := range limits {
		for _, name := range slices.Compact([]string{m.Name(), string(m)}) {
			known = append(known, strict.Key(name, func(n *yaml.Node) { r.limit(n, c, m, name) }))
		}
	}
	r.Fields(n, "expect", known, nil)
}

func (r *reader) limit(n *yaml.Node, c *Case, m Measure, name string) {
	c.Expect = slices.DeleteFunc(c.Expect, func(l Limit) bool { return l.What == m })
	value := r.Text(n, name)
	switch m {
	case Lost:
		c.AllowsLoss = value == "any"
	case Duplicated:
		c.AllowsDuplicates = value == "any"
	case Reordered:
		c.AllowsReordering = value == "any"
	}
	if value == "any" {
		return
	}
	limit := Limit{What: m}
	if m.Timed() {
		limit.Most, limit.Sessions = r.stall(n, name, value)
	} else if most, err := strconv.ParseInt(value, 10, 64); err != nil || most < 0 {
		r.Wrong(n, "%s: %q: write the greatest number of %s, or any", m, value, m.unit())
	} else {
		limit.Most = most
	}
	c.Expect = append(c.Expect, limit)
}

// stall parses a limit for a stall: a time, or a number of sessions.
func (r *reader) stall(n *yaml.Node, name, value string) (most int64, sessions float64) {
	number, counted := strings.CutSuffix(strings.TrimSuffix(value, "s"), " session")
	if !counted {
		return r.Duration(n, name, value).Milliseconds(), 0
	}
	sessions, err := strconv.ParseFloat(number, 64)
	if err != nil || !(sessions > 0 && sessions <= mostSessions) {
		r.Wrong(n, "%s: %q is not a time: write for example 3s, or 1.5 sessions", name, value)
	}
	return 0, sessions
}

const mostSessions = 1000

func named(topics []Topic, name string) bool { return slices.Contains(names(topics), name) }

func names(topics []Topic) []string {
	all := make([]string, len(topics))
	for i, t := range topics {
		all[i] = t.Name
	}
	return all
}
