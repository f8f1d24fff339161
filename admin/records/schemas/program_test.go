package schemas

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/records"
)

// The decoders of these tests respond with the topic of a record, which is its number.
const (
	eachRecord = `while read -r line; do n=${line#*:\"}; n=${n%%\"*}; `
	respond    = `echo "$n"; `
)

func TestDecoderNeverShowsTheValueOfAnotherRecord(t *testing.T) {
	const count = 5
	for name, c := range map[string]struct {
		command string
		shown   int // the number of records before it is out of step
	}{
		"in step":                     {eachRecord + respond + "done", count},
		"slow":                        {"sleep .2; " + eachRecord + "sleep .05; " + respond + "done", count},
		"in a pipeline":               {"cat | " + eachRecord + "sleep .02; " + respond + "done | cat", count},
		"a closing text":              {"cat | " + eachRecord + "sleep .02; " + respond + "done; echo bye", count},
		"one read for each line":      {`while l=$(dd bs=9999 count=1); [ "$l" ]; do echo "$l" | cut -d'"' -f4; done`, count},
		"a banner":                    {"echo ready; " + eachRecord + respond + "done", 0},
		"a banner of JSON, then late": {"echo 99; sleep .3; " + eachRecord + respond + "done", 0},
		"a banner in a pipeline":      {"cat | { sleep .1; echo 99; sleep .4; " + eachRecord + respond + "done; }", 0},
		"pretty JSON":                 {eachRecord + `printf '[\n%s\n]\n' "$n"; done`, 0},
		"each line twice":             {eachRecord + respond + "sleep .2; " + respond + "done", 0},
		"a line before one response":  {eachRecord + `[ $n = 3 ] && echo 99 && sleep .2; ` + respond + "done", 3},
		"a late line after one":       {eachRecord + respond + `[ $n = 2 ] && sleep .2 && echo 99; done`, 2},
		"an extra line in a pipeline": {"cat | " + eachRecord + `sleep .05; [ $n = 2 ] && echo 99; ` + respond + "done", 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := decoderOf(t, "", Format{Topic: "*", Decoder: c.command})
			for n := range count {
				want := fmt.Sprint(n)
				if n >= c.shown {
					want = "!the decoder is out of step"
				}
				if got := shown(t, d, &records.Record{Topic: fmt.Sprint(n), Value: []byte("v")}); !strings.HasPrefix(got, want) {
					t.Errorf("record %d: %s, want %s", n, got, want)
				}
			}
		})
	}
}

func TestDecoderGetsLinesLargerThanAPipe(t *testing.T) {
	d := decoderOf(t, "", Format{Topic: "*", Decoder: "cat"})
	for range 2 {
		got := shown(t, d, &records.Record{Topic: "large", Value: make([]byte, 3<<20)})
		if !strings.HasPrefix(got, `{"topic":"large"`) || len(got) < 4<<20 {
			t.Fatalf("%d bytes: %.200s", len(got), got)
		}
	}
}
