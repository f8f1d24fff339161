package apps

import (
	"slices"

	"kdrill/internal/human"
)

// ByProcess joins the clients of each process that has more than a few. Frameworks such as Kafka Streams have several for each thread.
func ByProcess(all []Client) (joined []Client) {
	const few = 3
	process := func(c Client) Identity { c.Client = ""; return c.Identity }
	count, index := map[Identity]int{}, map[Identity]int{}
	for _, c := range all {
		count[process(c)]++
	}
	for _, c := range all {
		who := process(c)
		if count[who] <= few {
			joined = append(joined, c)
			continue
		}
		if _, known := index[who]; !known {
			index[who], joined = len(joined), append(joined, Client{Identity: who, Errors: map[string]int{}})
			joined[index[who]].Client = human.Plural(count[who], "client")
		}
		sum := &joined[index[who]]
		sum.Groups, sum.Writes, sum.Reads = union(sum.Groups, c.Groups), union(sum.Writes, c.Writes), union(sum.Reads, c.Reads)
		sum.Waits, sum.Stalls = append(sum.Waits, c.Waits...), append(sum.Stalls, c.Stalls...)
		sum.Connections, sum.Unread = sum.Connections+c.Connections, sum.Unread+c.Unread
		for name, n := range c.Errors {
			sum.Errors[name] += n
		}
	}
	return joined
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
