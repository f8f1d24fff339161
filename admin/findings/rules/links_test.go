package rules

import (
	"slices"
	"testing"
)

func TestSuspectsExplainFailingLinks(t *testing.T) {
	for name, c := range map[string]struct {
		links []link
		want  []int32
	}{
		"a leader":           {[]link{{1, 2}, {1, 3}}, []int32{1}},
		"a follower":         {[]link{{1, 3}, {2, 3}}, []int32{3}},
		"one direction":      {[]link{{1, 2}}, []int32{2}},
		"both directions":    {[]link{{1, 2}, {2, 1}}, []int32{1}},
		"all alike":          {[]link{{1, 2}, {2, 3}, {3, 1}}, nil},
		"two of four":        {[]link{{1, 2}, {1, 3}, {1, 4}, {2, 3}, {2, 4}}, []int32{1, 2}},
		"two separate pairs": {[]link{{1, 2}, {3, 4}}, []int32{2, 4}},
	} {
		links := map[link]bool{}
		for _, l := range c.links {
			links[l] = true
		}
		var got []int32
		for _, s := range findSuspects(links) {
			got = append(got, s.broker)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
