package fault

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
)

// counted returns the number of partitions, and how many of them are in internal topics.
func counted(partitions []admin.TopicPartition) string {
	own := 0
	for _, p := range partitions {
		if p.IsInternal() {
			own++
		}
	}
	switch {
	case own == 0:
		return human.Plural(len(partitions), "partition")
	case own == len(partitions):
		return human.Plural(own, "internal partition")
	}
	return human.Plural(len(partitions)-own, "partition") + " (+" + human.Count(int64(own)) + " internal)"
}

// some returns the number of partitions and names a few, of the user's own topics if possible.
func some(partitions []admin.TopicPartition) string {
	return someAs(partitions, admin.TopicPartition.String)
}

func someAs(partitions []admin.TopicPartition, name func(admin.TopicPartition) string) string {
	sorted := slices.SortedStableFunc(slices.Values(partitions), func(a, b admin.TopicPartition) int {
		return cmp.Compare(rank(a), rank(b))
	})
	n := len(sorted)
	if i := slices.IndexFunc(sorted, admin.TopicPartition.IsInternal); i > 0 {
		n = i
	}
	names := make([]string, 0, 4)
	for _, p := range sorted[:min(n, 4)] {
		names = append(names, name(p))
	}
	return counted(partitions) + ": " + strings.Join(names, ", ") + more(n-4)
}

func rank(p admin.TopicPartition) int {
	if p.IsInternal() {
		return 1
	}
	return 0
}

func more(n int) string {
	if n <= 0 {
		return ""
	}
	return " and " + human.More(n, "")
}
