package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/cmd/dev/tools/scoreboard/scenes"
)

// To renew the table: go -C cmd/dev/tools run ./scoreboard -results cmd/dev/tools/scoreboard/testdata/results.json
func TestTheManualShowsTheResults(t *testing.T) {
	all, err := readResults(filepath.Join("testdata", "results.json"))
	if err != nil {
		t.Fatal(err)
	}
	embedded := regexp.MustCompile(`(?m)[^|]*\|$`).ReplaceAllString(strings.Join(all.totals(), "\n"), "")
	for path, table := range map[string]string{"README.md": all.table(), "../../../../docs/figures.md": embedded} {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), table) {
			t.Errorf("%s lacks this table:\n%s", path, table)
		}
	}
}

func TestARunKeepsTheResultsOfOtherScenes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "results.json")
	play := func(engine, name string, failure error) outcomes {
		s, _ := scenes.Find(scenes.All(), name)
		named := result{looks: 1, named: "STUCK", after: 42 * time.Second}
		results := [wayCount]result{{looks: 1}, {looks: 1}, named}
		all, err := mergeResults(path, engine, []*score{{Scene: s, failure: failure, results: results}})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	play("embedded", "bad-record", nil)
	play("apache", "trickle", nil)
	table := play("apache", "bad-record", scenes.ErrNotStaged).table()
	for _, want := range []string{
		"| STUCK | no / **not named** / 42 | not played |", "| `trickle` | not played | calm |\n",
		"first call | 0 of 1 | not played |", "afterwards | 0 of 1 |", "recording | 1 of 1 |", "false risk | not played | 0 of 1 |",
	} {
		if !strings.Contains(table, want) {
			t.Errorf("the table lacks %q:\n%s", want, table)
		}
	}
}
