package wording

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/human"
)

// Ranges lists numbers in their order, and joins three or more consecutive ones: "0-3, 6, 7".
func Ranges(ids []int32) string {
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	var texts []string
	for len(ids) > 0 {
		n := 1
		for n < len(ids) && ids[n] == ids[n-1]+1 {
			n++
		}

		text := fmt.Sprintf("%d-%d", ids[0], ids[n-1])
		if n < 3 {
			n = 1
			text = fmt.Sprint(ids[0])
		}
		texts = append(texts, text)
		ids = ids[n:]
	}
	return strings.Join(texts, ", ")
}

// Partitions names a few partitions of one topic, and counts many.
func Partitions(ids []int32) string {
	const maxListed = len("10, 12, 14")
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	switch listed := Ranges(ids); {
	case len(ids) == 1:
		return "partition " + listed
	case len(listed) <= maxListed:
		return "partitions " + listed
	}
	return human.Plural(len(ids), "partition")
}
