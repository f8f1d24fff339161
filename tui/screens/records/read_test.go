package records

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTheScreenReadsOnlyWhatItLacks(t *testing.T) {
	type act = func(*Screen) []ui.Request
	enter, refresh, newest := (*Screen).Enter, (*Screen).Refresh, (*Screen).newest
	search := func(s *Screen) []ui.Request {
		requests, _ := s.Search()
		return requests
	}
	update := func(msg any) act { return func(s *Screen) []ui.Request { return s.Update(msg) } }
	done := func(action contract.Action) act { return update(contract.Done{Action: action}) }
	batchOfNewest := func(isLive bool) act {
		return func(s *Screen) []ui.Request {
			b := newestOf(s, "one")
			b.Live = isLive
			return s.Update(b)
		}
	}
	restored := func(_ *testing.T, s *Screen) {
		s.Arrange(contract.Layout{Filter: "o"})
		s.Search()
	}
	withoutRange := func(_ *testing.T, s *Screen) { s.filter.since = "" }
	undecoded := deliver(func(b *contract.Batch) { b.Live, b.Records[0].ValueAs.Problem = false, "Unauthorized" }, "one")
	unread := deliver(func(b *contract.Batch) { b.Live, b.Begins = false, false }, "one")
	both, some, latest, up := found("one", "two"), foundSoFar("one", "two"), pressed("L"), pressed("k")
	past, inList := searchedBetween("", "1h"), contract.Selection{IsInList: true}
	reopened := update(contract.Reopened{})
	produced := operate.Produce{Topic: "a"}
	local := dataOf(admin.Topic{MinISR: 1})

	for name, test := range map[string]struct {
		story story
		act   act
		want  string
	}{
		"return to a list that follows":  {after("a,b", both, leaves), enter, "tail"},
		"return to a frozen list":        {after("a,b", both, up, leaves), enter, ""},
		"return to a past range":         {after("a,b", past, both, leaves), enter, ""},
		"return to an unfinished tail":   {after("a,b", some, leaves), enter, "tail"},
		"return to a stopped search":     {after("a,b /o", some, pressed("esc"), leaves), enter, ""},
		"return to a search without any": {after("a,b /o", pressed("esc"), leaves), enter, ""},
		"return to a restored search":    {after("a,b", restored, some, leaves), enter, "tail"},
		"return to the latest values":    {after("a,b", latest, both, leaves), enter, ""},
		"return after a change":          {after("a,b", latest, both, leaves, sent(contract.Done{Action: produced})), enter, "tail"},
		"return to a search of all":      {after("*", searchedFor("o"), both, typed(""), leaves), enter, "tail"},

		"a search ends on a hidden screen": {after("a,b /o", leaves), batchOfNewest(true), "untail"},
		"it continues on a hidden screen":  {after("a,b /o", leaves), batchOfNewest(false), ""},
		"the same search again":            {after("a", searchedFor("o"), both), search, ""},
		"a search whose range was cleared": {after("a", searchedBetween("1h", ""), both, withoutRange), search, "tail"},

		"follow a finished range":   {after("a,b", past, both, tailEnds, up), newest, ""},
		"follow after a stop":       {after("a,b", both, up, tailEnds), newest, "tail"},
		"follow during a search":    {after("a,b /o", some, up), newest, "tail"},
		"refresh during a search":   {after("a /o", some), refresh, ""},
		"refresh undecoded matches": {after("a /o", undecoded), refresh, "tail"},
		"refresh a finished search": {after("a /o", both), refresh, "tail"},
		"refresh after a jump": {
			after("a/0@0", both, pressed("left"), sent(contract.Reopened{}), sent(inList), both, pressed("G")), refresh, "tail map[0:0]",
		},
		"count the values of a tail": {after("a", both), (*Screen).openValues, ""},
		"count those of a search":    {after("a /o", foundNewest("one")), (*Screen).openValues, ""},
		"count while reading":        {after("a", unread), (*Screen).openValues, ""},

		"a write to another topic":     {after("b", latest, both), done(produced), ""},
		"a write behind the screen":    {after("a", latest, both, leaves), done(produced), ""},
		"a write to a topic of a row":  {after("* /o", latest, both), done(produced), "tail"},
		"a copy to the topic":          {after("a", latest, both), done(operate.CopyRecords{To: "a"}), "tail"},
		"a copy to any topic":          {after("a", latest, both), done(operate.CopyRecords{Back: true}), "tail"},
		"a copy to another topic":      {after("a", latest, both), done(operate.CopyRecords{To: "b"}), ""},
		"the same match again":         {after("a/0@0", both), reopened, "tail"},
		"a match that is being read":   {after("a/0@0"), reopened, ""},
		"t on a frozen list":           {after("a", both, up), reopened, "tail"},
		"t on an open record":          {after("a", both, pressed("enter")), reopened, "tail"},
		"t on the latest values":       {after("a", latest, both), reopened, "tail"},
		"t on a list that follows":     {after("a", both), reopened, ""},
		"a search is opened again":     {after("a,b /o", both, up), reopened, ""},
		"another selection":            {after("a/0@0", both), update(contract.Selection{}), ""},
		"a selection without a record": {after("a", both), update(inList), ""},

		"the chart of a tail":          {after("orders", both), update(local), "tail"},
		"the chart of a range":         {after("orders", past, both), update(local), ""},
		"the chart of a hidden screen": {after("orders", both, leaves), update(local), ""},
		"the chart while reading":      {after("orders", some), update(local), ""},
	} {
		if got := describeRequests(test.act(test.story.play(t))); got != test.want {
			t.Errorf("%s: got the requests %q, want %q", name, got, test.want)
		}
	}
}

func TestTheTailOfAScope(t *testing.T) {
	d := contract.Data{Now: noon, Snapshot: &admin.Snapshot{Topics: []*admin.Topic{
		uitest.Topic("a", 1, 1, false), uitest.Topic("large", admin.OffsetsAtOnce, 1, false),
	}}}
	d.Snapshot.Count()
	for name, want := range map[string]struct {
		last    int
		follows bool
	}{
		"a,missing": {session.MaxUnfiltered, true},
		"a,b /o":    {session.MaxFound, true},
		"a,large":   {session.MaxUnfiltered, false},
		"* /o":      {session.MaxFound, false},
	} {
		s := New(name)
		s.Update(d)
		if spec := s.Enter()[0].(contract.Tail).Spec; spec.Start.Last != want.last || spec.Follow != want.follows {
			t.Errorf("%s: it reads %d records, and follows: %t; want %+v", name, spec.Start.Last, spec.Follow, want)
		}
	}

	s := after("a,b", found("one")).play(t)
	if spec := requestOf(s, "L").(contract.Tail).Spec; spec.Start.Kind != records.StartBeginning || spec.Follow || s.list.follow {
		t.Errorf("the latest values are read with %+v, and the list follows: %t", spec, s.list.follow)
	}
}

func TestTheNewestMatchesReplaceOrExtendTheList(t *testing.T) {
	enters := func(_ *testing.T, s *Screen) { s.Enter() }
	withoutFirst := deliver(func(b *contract.Batch) { b.Records = b.Records[1:] }, "one", "two", "three")
	both, up := found("one", "two"), pressed("k")
	for name, test := range map[string]struct {
		story story
		want  int
	}{
		"during a search":      {after("a,b /o", foundSoFar("one")), 1},
		"after a return":       {after("a,b", both, leaves, enters, found("one")), 1},
		"a list that follows":  {after("a,b", both, withoutFirst), 2},
		"a frozen list":        {after("a,b", both, up, withoutFirst), 3},
		"frozen in the search": {after("a,b /o", foundSoFar("one", "two"), up, withoutFirst), 2},
		"after the tail's end": {after("a,b", both, tailEnds), 2},
	} {
		if got := len(test.story.play(t).list.rows); got != test.want {
			t.Errorf("%s: %d rows, want %d", name, got, test.want)
		}
	}
}

func TestAFrozenListOfSeveralTopicsStopsWhenItIsFull(t *testing.T) {
	s := after("a,b", found("one", "two"), pressed("k")).play(t)
	s.session.Window.Records = append(s.session.Window.Records, make([]records.Record, session.MaxRecords)...)
	if got := describeRequests(s.Update(newestOf(s, "one", "two", "three"))); got != "untail" {
		t.Errorf("got the requests %q", got)
	}
}

func TestAnOpenRecordClosesOnlyIfItIsDeleted(t *testing.T) {
	for start, staysOpen := range map[int64]bool{2: true, 3: false} {
		s := opened(batch(0, 4))
		press(t, s, "k")
		press(t, s, "enter")
		b := batch(4, 0)
		b.Starts = records.Place{0: start}
		if s.Update(b); s.detail.IsOpen() != staysOpen || s.list.rows[0].Offset != start {
			t.Errorf("the topic starts at %d: the list starts at %d, and offset 2 is open: %t",
				start, s.list.rows[0].Offset, s.detail.IsOpen())
		}
	}

	c := newSceneWithLoss()
	c.choose(1)
	c.enter()
	if c.dropDeleted(records.Place{0: 2}); !c.detail.IsOpen() {
		t.Error("the last copy of a lost record was closed")
	}

	s := after("a", found("one"), typed("no match")).play(t)
	if s.dropDeleted(records.Place{0: 1}); len(s.session.Window.Records) > 0 {
		t.Error("a deleted record stays behind the filter")
	}
}

func TestTheLatestValuesBeginWithTheFirstRowSelected(t *testing.T) {
	keyless := func(b *contract.Batch) { b.Records[1].Key = nil }
	if got := after("a", pressed("L"), deliver(keyless, "one", "two")).play(t).Selection(); got != "one" {
		t.Errorf("%q is selected, want the first row", got)
	}
}
