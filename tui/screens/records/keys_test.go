package records

import (
	"strings"
	"testing"

	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestKeysExplainWhyTheyHaveNoEffect(t *testing.T) {
	one, lastHour := found("one"), searchedBetween("1h", "")
	withKey := func(key string, cut int64) story {
		return after("a", foundOne(func(r *records.Record) { r.Key, r.Cut.Key = []byte(key), cut }))
	}
	for name, test := range map[string]struct {
		story     story
		key, want string
	}{
		"edit in an internal topic":   {after("__consumer_offsets", one), "e", "internal topic"},
		"compare without marks":       {after("a", one), "=", "mark two records"},
		"mark without a record":       {after("a", found()), "space", noRecord},
		"produce into an empty topic": {after("a", found()), "p", ""},
		"produce without a topic":     {after("a,b", found()), "p", noRecord},
		"produce beside a record":     {after("a,b", one), "p", ""},
		"jump in one topic":           {after("a", one), "J", ""},
		"jump in several topics":      {after("a,b", one), "J", "needs one topic"},
		"jump in a range":             {after("a", lastHour, one), "J", "range of time"},
		"kill for several topics":     {after("a,b", one), "K", "needs one topic"},
		"kill in a range":             {after("a", lastHour, sent(uitest.Healthy()), one), "K", "leader of a/0 is unknown"},
		"latest of all topics":        {after("*"), "L", "whole cluster"},
		"latest of a search":          {after("* /one", one), "L", ""},
		"latest of two topics":        {after("a,b", one), "L", ""},
		"choose a topic":              {after("*"), "t", ""},
		"search an empty key":         {withKey("", 0), "*", "no key"},
		"search a cut key":            {withKey("k", 9), "*", "too large"},
		"search a long key":           {withKey(strings.Repeat("k", entry.MaxInRow+1), 0), "*", "too large"},
	} {
		k, exists := ui.Find(test.story.play(t).Keys(), test.key)
		if !exists || !strings.Contains(k.Not, test.want) || (k.Not == "") != (test.want == "") {
			t.Errorf("%s: the reason is %q, want %q", name, k.Not, test.want)
		}
	}
}

func TestKeysChangeTheirMeaning(t *testing.T) {
	const clears, goesBack = "show all records around the selected one", "go back"
	one := found("one")
	restored := func(_ *testing.T, s *Screen) {
		s.Arrange(contract.Layout{Filter: "one"})
		s.Search()
	}
	for name, test := range map[string]struct {
		story     story
		key, want string
	}{
		"a running search":          {after("a", searchedFor("one")), "esc", "stop the search"},
		"a restored search":         {after("a", restored), "esc", clears},
		"a finished search":         {after("a", searchedFor("one"), one), "esc", clears},
		"only a range":              {after("a", searchedBetween("1h", ""), one), "esc", clears},
		"a screen for a search":     {after("a /one", one), "esc", goesBack},
		"a search of all topics":    {after("*", searchedFor("one"), one), "esc", goesBack},
		"no search yet":             {after("*"), "esc", ""},
		"a search with marks":       {after("a /one", one, pressed("space")), "esc", ""},
		"a tail":                    {after("a", one), "t", "tail another topic"},
		"no match":                  {after("a,b", found()), "t", "tail another topic"},
		"a match in one topic":      {after("a /one", one), "t", "tail its topic, at this record"},
		"a record of several":       {after("a,b", one), "t", "tail its topic, at this record"},
		"another record":            {after("a", one), "d", `open the record; "read by" only means that a group has committed it`},
		"a dead letter has a trace": {after("orders", sent(deadLetterBatch())), "d", "show the stack trace of a dead letter"},
		"no record and no fault":    {after("a", found()), "c", ""},
	} {
		if got := keyFor(test.story.play(t).Keys(), test.key).Does; got != test.want {
			t.Errorf("%s: %s does %q, want %q", name, test.key, got, test.want)
		}
	}
}

func TestOnlyAnOpenedOriginalClosesItsScreen(t *testing.T) {
	both := found("original", "next")
	for name, test := range map[string]struct {
		story story
		want  string
	}{
		"the original":      {after("a/0@0", both), "back"},
		"the next record":   {after("a/0@0", both, pressed("right")), ""},
		"a match in a list": {after("a/0@0", sent(contract.Selection{IsInList: true}), both, pressed("enter")), ""},
	} {
		if got := describeRequests(keyFor(test.story.play(t).Keys(), "esc").Press()); got != test.want {
			t.Errorf("%s: esc requests %q, want %q", name, got, test.want)
		}
	}
}

func TestClearingASearchKeepsOnlyARecordThatTheUserChose(t *testing.T) {
	search, both, up := searchedFor("o"), found("one", "two"), pressed("k")
	for name, test := range map[string]struct {
		story story
		want  bool
	}{
		"a chosen match":    {after("a", search, both, up), true},
		"the list follows":  {after("a", search, both), false},
		"the latest values": {after("a", pressed("L"), search, both), false},
		"no match":          {after("a/0@5", search, found()), false},
	} {
		start := requestOf(test.story.play(t), "esc").(contract.Tail).Spec.Start
		if got := start.Kind == records.StartTime; got != test.want {
			t.Errorf("%s: reading starts at %+v", name, start)
		}
	}

	s := after("a,b", search, both, up).play(t)
	if press(t, s, "esc"); s.list.chosen.Partition >= 0 {
		t.Errorf("several topics start at their newest records, but %+v stays chosen", s.list.chosen)
	}
}

func TestARecordOfSeveralTopicsNamesItsOwnTopic(t *testing.T) {
	s := after("a,b", found("one", "two")).play(t)
	if got := requestOf(s, "p").(contract.IfPermitted).Operation.(operate.Produce).Topic; got != "b" {
		t.Errorf("p produces into %q, want b", got)
	}
	if got := after("a,b", found()).play(t).Selected().Partition.Topic; got != "" {
		t.Errorf("without a record, %q is selected", got)
	}
	if got := s.Interest().Offsets; len(got) > 0 {
		t.Errorf("it needs the offsets of %q", got)
	}
	if waiting := entered("a,b"); waiting.IsLoading("K") || !waiting.IsLoading("enter") {
		t.Error("only enter should wait for the first records")
	}
}

func TestCountingKeysStaysInTheShownPartition(t *testing.T) {
	if got := requestOf(entered("a/2"), "#").(ui.Open).Arg; got != "a/2" {
		t.Errorf("it counts the keys of %q", got)
	}
}

func TestSavingTheLatestValuesOfARangeKeepsTheRange(t *testing.T) {
	for name, test := range map[string]struct {
		story           story
		latest, isSince bool
	}{
		"one topic":         {after("a", pressed("L"), found("one")), true, false},
		"a range":           {after("a", searchedBetween("1h", ""), pressed("L"), found("one")), true, true},
		"the newest of two": {after("a,b", found("one")), false, false},
	} {
		menu := requestOf(test.story.play(t), "w").(ui.Ask).Overlay.(*ui.Menu)
		spec := keyFor(menu.Items, "w").Press()[0].(contract.SaveRecords).Spec
		if spec.Latest != test.latest || spec.Since.IsZero() == test.isSince || (len(spec.Topics) > 0) != test.isSince {
			t.Errorf("%s: it saves %+v", name, spec)
		}
	}
}
