package filter

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
)

// manualRecords returns the records for the filters of the manual, by name.
func manualRecords() map[string]records.Record {
	early := time.Date(2026, 5, 4, 13, 30, 0, 0, time.UTC)
	late := early.Add(time.Hour)
	failure := []records.Header{
		{Key: "dead-letter-topic", Value: []byte("shop.orders")}, {Key: "dead-letter-reason", Value: []byte("Timeout")},
	}
	return map[string]records.Record{
		"large": {
			Time: early, Key: []byte("42"), Headers: []records.Header{{Key: "source", Value: []byte("web")}},
			Value: []byte(`{"id":7,"amount":950,"price":9,"name":"M\u00fcller","at":"2026-05-04T13:00:01Z","order":"ORD-10100"}`),
		},
		"small": {Time: late, Key: []byte("ORD-10001"), Headers: failure, Value: []byte(`{"amount":7,"tel":"+49","log":true}`)},
		"text":  {Time: late, Key: []byte("\xca\xfe"), Value: []byte("error: healthcheck not found, see app.log")},
		"gone":  {Time: late, Key: []byte("420"), Transaction: records.Aborted},
	}
}

// manualFilters has the names of the records that each filter selects in a search.
var manualFilters = map[string]string{
	`.amount > 998`: "", `.amount > 450`: "large", `!$aborted`: "large small text", `$size > 1MB`: "",
	`.amount > 900`: "large", `.amount == 950`: "large", `Amount=950`: "", `not found`: "text", `!healthcheck`: "gone large small",
	`key:^42$`: "large", `value:error`: "text", `header:source=web`: "large", `$tombstone`: "gone", `Müller`: "large",
	`"id": 7`: "large", `"id":7`: "large", `0xcafe`: "text", `+49`: "small", `.at > "2026-05-04 13:00"`: "large",
	`(.price // 0) < 5`: "small", `has("price")`: "large", `!has("price")`: "gone small text", `5 < .price`: "large", `error`: "text",
	`.*.log`: "small text", `value:.log`: "small text", `select(.log)`: "small", `!.amount`: "gone text",
	`$time < "2026-05-04 14:00"`: "large", `ORD-10100`: "large", `ORD-10001`: "small", `Timeout`: "small",
	`$origin == "shop.orders"`: "small", `$key`: "gone large small text", `$headers`: "gone large small text",
	`$partition`: "gone large small text", `$offset`: "gone large small text", `$time`: "gone large small text",
	`.id = 2`: "refused", `.id == 2 or 3`: "refused", `paid||sent`: "gone large small text",
	`[main]`: "large small text", `\[main\]`: "", `key:`: "gone large small text",
}

func TestEveryFilterInTheManualWorks(t *testing.T) {
	for _, text := range filtersInManual(t) {
		want, ok := manualFilters[text]
		if !ok {
			t.Errorf("add the filter %s to manualFilters", text)
		} else if got := selectedBy(text); got != want {
			t.Errorf("%s selects %q, want %q", text, got, want)
		}
	}
}

func selectedBy(text string) string {
	filters, err := Parse(text)
	if err != nil {
		return "refused"
	}
	var names []string
	for name, r := range manualRecords() {
		if matchAll(filters, &r) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// filtersInManual returns the values of --filter on all pages, and the code in the section about searches.
func filtersInManual(t *testing.T) (all []string) {
	pages, _ := filepath.Glob("../../../docs/*.md") // the pattern is valid
	flag := regexp.MustCompile(`kdrill.* --filter (?:'([^']+)'|([\w=-]+))|--filter '([^']+)'`)
	ofLists := regexp.MustCompile(`kdrill (topics|groups|topic list|group list) .*`) // they compare columns, and not records
	for _, page := range append(pages, "../../../README.md") {
		for _, match := range flag.FindAllStringSubmatch(ofLists.ReplaceAllString(readPage(t, page), ""), -1) {
			all = append(all, strings.Join(match[1:], ""))
		}
	}
	section := ""
	for _, heading := range []string{"## Search", "### Filters that are ambiguous or fail"} {
		part := regexp.MustCompile(`(?s)\n` + heading + `\n.*?\n##`).FindString(readPage(t, "../../../docs/records.md"))
		if part == "" {
			t.Fatalf("docs/records.md has no section %q", heading)
		}
		section += part
	}
	noFilter := regexp.MustCompile(`^(.$|--|kdrill |enter$|"M\\u)`)
	for _, match := range regexp.MustCompile("`([^`\n]+)`").FindAllStringSubmatch(section, -1) {
		if !noFilter.MatchString(match[1]) {
			all = append(all, match[1])
		}
	}
	return all
}

func readPage(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
