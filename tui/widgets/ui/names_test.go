package ui

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/widgets/abbrev"
)

// generatedNames returns names that differ at the start, in the middle or at the end, with and without separators.
func generatedNames(r *rand.Rand) []string {
	words := []string{
		"com", "example", "prod", "eu", "west", "1", "orders", "order", "v1", "v2", "dlq", "a", "0000000003", "注文", "é", "x~y",
	}
	separators := [][]string{{"."}, {"-"}, {""}, {".", "-", "_", "", " ", "/", "=", "…"}}[r.IntN(4)]
	word := func() string { return words[r.IntN(len(words))] + separators[r.IntN(len(separators))] }
	stem := make([]string, 2+r.IntN(14))
	for i := range stem {
		stem[i] = word()
	}

	names := make([]string, 2+r.IntN(120))
	for i := range names {
		parts := slices.Clone(stem)
		for range 1 + r.IntN(3) {
			switch at := r.IntN(len(parts)); r.IntN(4) {
			case 0:
				parts[at] = word()
			case 1:
				parts = slices.Insert(parts, at, word())
			case 2:
				parts = append(parts, word())
			default:
				parts[at] = fmt.Sprintf("%08x", r.Uint32())
			}
		}
		names[i] = strings.TrimSpace(strings.Join(parts, ""))
	}
	return names
}

func namesOf(all ...string) *Names {
	return NewNames(ListNames(func() []string { return slices.Clone(all) }))
}

func tableOfNames(names []string, more ...Column) *Table {
	table := NewTable(append([]Column{{Title: "topic", Kind: tabular.Name, Fill: true}}, more...)...)
	var rows []Row
	for _, name := range names {
		row := Row{ID: name, Cells: []Cell{{Text: name}}}
		for _, c := range more {
			row.Cells = append(row.Cells, Cell{Text: c.Title})
		}
		rows = append(rows, row)
	}
	table.SetRows(rows, time.Time{}, 10)
	return &table
}

func drawLines(table *Table, names *Names, width, height int) []string {
	drawn := table.View(Area{Theme: themes.New(themes.Plain), Width: width, Height: height, Names: names})
	return strings.Split(ansi.Strip(drawn), "\n")
}

func TestNoTwoRowsLookAlike(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		all := slices.Compact(slices.Sorted(slices.Values(generatedNames(r))))
		all = slices.DeleteFunc(all, func(name string) bool { return strings.ContainsAny(name, " …") })
		table := tableOfNames(all, Column{Title: "partitions", Priority: 1}, Column{Title: "state", Kind: tabular.Verdict})
		lines := drawLines(table, namesOf(all...), 50+r.IntN(60), 12)

		seen := map[string]bool{}
		for i := 1; i < len(lines); i++ {
			look, _, isRow := strings.Cut(lines[i][Indent:], " ")
			if isRow = isRow && look != ""; i+1 < len(lines) && strings.HasPrefix(lines[i+1], Spaces(2*Indent)) {
				look += strings.TrimSpace(lines[i+1])
			} else if i+1 == len(lines) {
				break // its second line may have no room
			}
			if isRow && seen[look] {
				t.Fatalf("seed %d: two rows read %s:\n%s", seed, look, strings.Join(lines, "\n"))
			}
			seen[look] = true
		}
	}
}

func TestNamesThatLookAlikeCostAColumnAndThenALine(t *testing.T) {
	var names []string
	for i := range 8 { // they differ in three distant places
		const name = "%s.platform.production.%s.integration.messages.%s.compacted.history"
		names = append(names, fmt.Sprintf(name, []string{"northern", "southern"}[i&1], []string{"shipping", "invoices"}[i>>1&1],
			[]string{"accepted", "rejected"}[i>>2]))
	}
	for _, test := range []struct {
		width                  int
		hasColumn, hasTwoLines bool
	}{{120, true, false}, {62, false, false}, {44, false, true}} {
		table := tableOfNames(names, Column{Title: "optional column", Priority: 1}, Column{Title: "the verdict", Kind: tabular.Verdict})
		lines := drawLines(table, nil, test.width, 20)
		hasColumn, hasTwoLines := strings.Contains(lines[1], "optional"), !strings.Contains(lines[2], "the verdict")
		if hasColumn != test.hasColumn || hasTwoLines != test.hasTwoLines || !strings.Contains(lines[1], "the verdict") {
			t.Errorf("%+v:\n%s", test, strings.Join(lines, "\n"))
		}
	}
}

func TestARefreshKeepsAFormUntilItIsAmbiguous(t *testing.T) {
	const name, other = "com.example.prod.eu-west-1.payments.refunds.v1", "com.example.prod.us-east-1.payments.refunds.v1"
	first := namesOf(name)
	form := first.Short(name, 24)

	later := namesOf(name, other, "com.example.prod.eu-west-1.payments.refunds.v2")
	later.Continue(first)
	if got := later.Short(name, 24); got != form {
		t.Errorf("%s became %s", form, got)
	}
	if got := later.Among(name, other).Short(name, 24); abbrev.CouldMean(got, other) {
		t.Errorf("beside %s, it reads %s", other, got)
	}
}

func TestADrawnTextListsItsShortForms(t *testing.T) {
	const name = "com.example.prod.eu-west-1.payments.refunds.v1"
	names := namesOf(name)
	text, forms := names.Shortened(func() string {
		names.Short(name, 12) // a line tries it, and takes a longer one
		return " " + names.Short(name+"/3", 30) + " " + names.Short("orders", 30) + "\n"
	})
	if form, _, _ := strings.Cut(text[1:], "/"); !slices.Equal(forms, [][2]string{{form, name}}) {
		t.Errorf("%q has the forms %q", text, forms)
	}
}

func TestSpecialNamesKeepTheirMeaning(t *testing.T) {
	for name, want := range map[string]string{
		"__consumer_offsets/12":                 "(group offsets)/12",
		"northwind.parcel.handed.carrier/0-2,7": "…carrier/0-2,7",
		"billing-settlement-worker#1f3a":        "…worker#1f3a",
		"/var/lib/kafka/data/disk-seven":        "…data/disk-seven",
	} {
		if got := namesOf().Short(name, 18); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

func TestANameGivesWayToTheFactBesideIt(t *testing.T) {
	const refunds, invoices = "com.example.prod.eu-west-1.payments.refunds.v1", "com.example.prod.eu-west-1.payments.invoices.v1"
	names := namesOf(refunds, invoices)
	for _, test := range []struct{ got, want string }{
		{
			names.Fit(Plain(refunds+"/11 took no writes for at least 2.0 s"), 60).String(),
			"…payments.refunds.v1/11 took no writes for at least 2.0 s",
		},
		{names.Fit(Plain("copies ("+refunds+") to "+invoices+"."), 56).String(), "copies (…payments.refunds.v1) to …payments.invoices.v1."},
		{
			names.Shorten(Plain("has not read "+invoices+" for 2 min; its last member left when the job was stopped"), 44).String(),
			"has not read …payments.invoices.v1 for 2 min",
		},
		{names.Fit(Plain(`{"id":"com.example.prod.eu-west-1.other"}`), 20).String(), `{"id":"com.example.prod.eu-west-1.other"}`},
		{names.Short(invoices+"/3", 16), "…invoices.v1/3"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}

func TestAColumnTellsApartNamesThatTheClusterDoesNotList(t *testing.T) {
	table := NewTable(Column{Title: "principal", Kind: tabular.Name}, Column{Title: "operation"})
	var rows []Row
	for _, unit := range []string{"billing", "payroll"} {
		name := "User:CN=kafka-client.internal.example.com,OU=" + unit + ",O=Example Corporation,C=DE"
		rows = append(rows, Row{ID: name, Cells: []Cell{{Text: name}, {Text: "Describe"}}})
	}
	table.SetRows(rows, time.Time{}, 10)

	area := Area{Theme: themes.New(themes.Plain), Width: 44, Height: 3, Selected: &Selected{}}
	drawn := table.View(area)
	for _, want := range []string{"OU=billing", "OU=payroll", "Describe"} {
		if !strings.Contains(drawn, want) {
			t.Errorf("%s is missing:\n%s", want, drawn)
		}
	}
	if area.Selected.Name != rows[0].ID {
		t.Errorf("the selected name is %q, want %q", area.Selected.Name, rows[0].ID)
	}
}

func TestAFormCountsOnlyBetweenBorders(t *testing.T) {
	for text, want := range map[string]bool{" a…b ": true, "(a…b/0)": true, " a…b. ": true, " a…bc ": false, " xa…b ": false} {
		if standsIn(text, "a…b") != want {
			t.Errorf("%q: got %t", text, !want)
		}
	}
}

func TestAnInternalTopicKeepsItsNameIfThatFits(t *testing.T) {
	const name = "__consumer_offsets"
	if got := NewNames().Short(name, len(name)); got != name {
		t.Errorf("got %q", got)
	}
}

func TestAnAbridgedLineEndsWithOneMark(t *testing.T) {
	for _, test := range []struct {
		text  string
		width int
		want  string
	}{
		{"it fits", 10, "it fits"},
		{"stuck: at offset 7", 12, "stuck …"},
		{"stuck: at offset 7, since noon", 18, "stuck …"},
		{"stuck: its only member has not committed since noon", 30, "stuck: its only member has …"},
		{"stuck: " + strings.Repeat("x", 60), 34, "stuck …"},
		{"orders, clicks, payments, stock and mails", 18, "orders, clicks, …"},
		{"nothing but many plain words", 12, "nothing but~"},
		{"many plain words: more", 16, "many plain wo~"},
	} {
		if got := namesOf().Abridge(Plain(test.text), test.width).String(); got != test.want {
			t.Errorf("%q in %d cells: got %q, want %q", test.text, test.width, got, test.want)
		}
	}
}

func TestAFormReportsThatItCouldMeanAnotherName(t *testing.T) {
	var twins []string
	for i := range 8 { // they differ in three distant places
		twins = append(twins, fmt.Sprintf("side%d.platform.production.unit%d.integration.messages.kind%d.history", i&1, i>>1&1, i>>2))
	}
	for name, test := range map[string]struct {
		names *Names
		want  bool
	}{
		"alone":         {namesOf(twins[0]), false},
		"twins listed":  {namesOf(twins...), true},
		"twins in view": {namesOf().Among(twins...), true},
	} {
		for _, call := range []string{"first", "second"} {
			if form, got := test.names.shorten(twins[0], 12); got != test.want {
				t.Errorf("%s, %s call: %q is ambiguous: %t", name, call, form, got)
			}
		}
	}
}

func TestANewTwinChangesAFormEvenOutOfView(t *testing.T) {
	const name, twin = "com.example.prod.eu-west-1.payments.refunds.v1", "com.example.prod.us-east-1.payments.refunds.v1"
	first := namesOf(name)
	form := first.Short(name, 36)
	later := namesOf(name, strings.Replace(name, "com.", "org.", 1), twin)
	later.Continue(first)
	if got, isAmbiguous := later.shorten(name, 36); got == form || isAmbiguous {
		t.Errorf("%s became %s", form, got)
	}
}

func TestARowDiffersFromItsTwinOnAnotherPage(t *testing.T) {
	const name, twin = "com.example.prod.eu-west-1.payments.refunds.accepted.v1", "org.example.prod.eu-west-1.payments.refunds.accepted.v1"
	names := []string{name}
	for i := range 100 {
		names = append(names, fmt.Sprint("other-", i))
	}
	row := strings.Fields(drawLines(tableOfNames(append(names, twin)), nil, 40, 4)[1])
	if form := row[len(row)-1]; abbrev.CouldMean(form, twin) {
		t.Errorf("%s could mean %s", form, twin)
	}
}
