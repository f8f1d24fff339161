package measure

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/node/client"
)

func TestACopierCopiesEachCommittedRecordOnce(t *testing.T) {
	for name, test := range map[string]struct {
		copies       []int64 // offsets of the originals
		loosely      bool
		why          string
		lost, double int64
	}{
		"each once":                          {copies: []int64{3, 5, 4}},
		"one is missing":                     {copies: []int64{3, 5}, why: "no copy in b: 1", lost: 1},
		"one is there twice":                 {copies: []int64{3, 4, 4, 5}, why: "several copies in b: 1", double: 1},
		"one is there twice, as it may":      {copies: []int64{3, 4, 4, 5}, loosely: true, double: 1},
		"an aborted one shows":               {copies: []int64{3, 4, 5, 7}, why: "aborted transactions are visible in b: 1"},
		"more was copied than was committed": {copies: []int64{3, 4, 5, 7}, loosely: true},
		"copies of others":                   {copies: []int64{3, 4, 5, 6, 99999999999, -1}},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJudge()
			c := &copies{
				from: "a", to: "b", transactional: !test.loosely,
				originals: map[string][]int64{}, seen: map[string][]uint8{}, committed: map[string]int64{"a/0": 7},
			}
			j.copiers["g"] = c
			j.note("writer", client.Note{Run: 1, Sent: 5, Acked: []client.Span{{Partition: "a/0", Last: 4, Offset: 8}}})
			for number, offset := range []int64{3, 4, 5, 7, 8} {
				j.found("a/0", offset, fmt.Appendf(nil, "1 %d", number))
			}
			j.found("a/0", 2, []byte("of another writer"))
			j.found("a/0", 6, []byte("7 0"))
			j.found("a/0", 9, nil)
			j.found("other/0", 6, []byte("1 0"))
			for _, offset := range test.copies {
				c.copied("a/0", offset)
			}
			v := j.verdict(nil)
			if why := strings.Join(v.Reasons, "; "); !strings.Contains(why, test.why) || test.why == "" && why != "" {
				t.Errorf("%s: %s", v.Verdict, why)
			}
			if v.Lost != test.lost || v.Duplicated != test.double || v.Unread != 2 {
				t.Errorf("%+v", v)
			}
		})
	}
}
