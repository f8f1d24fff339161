package waits

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/internal/human"
)

// Group is one or several similar waits. The embedded one is the longest.
type Group struct {
	Wait
	partitions map[Partition]bool
	clients    map[string]bool
}

// together is the greatest difference between the waits of two clients in one group, unless a failover has caused both.
const together = time.Second

// Fold joins explained waits that lasted at the same time and have the same main cause. The groups are sorted by their length, the longest first.
func Fold(all []Wait) (groups []Group) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Wait) int { return cmp.Compare(b.Seconds, a.Seconds) })
	type kind struct {
		does, software string
		cluster, open  bool
		cause          Cause
	}
	known := map[kind][]int{}
	for _, w := range all {
		k := kind{w.Does, w.Software, w.Cluster, w.Open, w.Main().Cause}
		if !w.Cluster && (k.cause == SlowReplica || k.cause == DeadReplica) { // a client feels both effects of one failover
			k.cause = NoLeader
		}
		at := slices.IndexFunc(known[k], func(i int) bool {
			g := &groups[i]
			return g.Overlaps(w) && (k.cause == NoLeader && !w.Cluster || g.Took()-w.Took() < together || g.clients[w.Client] && w.Took() > g.Took()/2)
		})
		if at < 0 {
			at, known[k] = len(known[k]), append(known[k], len(groups))
			groups = append(groups, Group{w, map[Partition]bool{}, map[string]bool{}})
		}
		g := &groups[known[k][at]]
		g.partitions[w.Partition], g.clients[w.Client] = true, true
	}
	return groups
}

// Partitions returns the names of the partitions, sorted.
func (g Group) Partitions() (names []string) {
	for _, p := range slices.SortedFunc(maps.Keys(g.partitions), func(a, b Partition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Number, b.Number))
	}) {
		names = append(names, p.String())
	}
	return names
}

// Headline describes the waits in a sentence.
func (g Group) Headline() string {
	who, took := g.Who(), human.Seconds(g.Took())
	if len(g.partitions) > 1 || len(g.clients) > 1 {
		took = "up to " + took
	}
	if g.Open {
		took += " so far"
	}
	if g.Topic == "" {
		return fmt.Sprintf("%s could not %s for %s", who, g.Does, took)
	}

	where := andMore(g.Partition.String(), len(g.partitions), "partition")
	if g.Cluster {
		return fmt.Sprintf("%s blocked acks=all writes for %s", where, took)
	}
	return fmt.Sprintf("%s could not %s %s for %s", who, g.Does, where, took)
}

// Who names the clients that have waited.
func (g Group) Who() string {
	if g.Cluster && g.Topic != "" {
		return "clients"
	}
	who := andMore(cmp.Or(g.Client, "-"), len(g.clients), "client")
	if g.Software != "" && g.Software != OwnClient {
		who += " (" + g.Software + ")"
	}
	return who
}

func andMore(first string, n int, noun string) string {
	if n <= 1 {
		return first
	}
	return first + " and " + human.Plural(n-1, "more "+noun)
}

// Conclusion names the longest of several groups of waits, its main cause, and the settings that would shorten it.
func Conclusion(groups []Group) string {
	g := groups[0]
	text := fmt.Sprintf("The longest of %s took %s, at %s", human.Plural(len(groups), "wait"), human.Seconds(g.Took()), g.From.Local().Format(time.TimeOnly))
	if most := g.Main(); most.Cause != "" {
		text += ": for " + human.Seconds(most.Took()) + ", " + most.Why
	}
	if p := g.Avoidable(); p.Settings != "" {
		return fmt.Sprintf("%s. %s of it depend on %s.", text, human.Seconds(p.Took()), p.Settings)
	}
	return text + "."
}
