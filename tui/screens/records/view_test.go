package records

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
)

func TestTheListDescribesItsState(t *testing.T) {
	type texts = []string
	const waitsForMatches = "New matches will appear here"
	both, none, esc := found("one", "two"), found(), pressed("esc")
	past, lastHour := searchedBetween("", "1h"), searchedBetween("1h", "")
	inTopics := deliver(func(b *contract.Batch) { b.Topics = 2 }, "one")
	missed := deliver(func(b *contract.Batch) { b.Skipped.Count = 70 })
	onlyProbes := foundOne(func(r *records.Record) { r.Key, r.Value = []byte(records.ProbeKey), []byte(records.ProbeValue) })
	rising := func(n int64, isLive bool) step {
		return deliver(func(b *contract.Batch) { b.Live, b.Skipped.Count = isLive, n })
	}
	jumped := func(_ *testing.T, s *Screen) { s.restart(records.Start{Kind: records.StartTime, Time: noon}) }

	for name, test := range map[string]struct {
		story story
		want  texts
	}{
		"before a search of all":  {after("*"), texts{"type what you are looking for", "!listed"}},
		"a search of all":         {after("* /o"), texts{"searching", "No match yet", "!type what", "!stopped", "!0 of"}},
		"half of several topics":  {after("a,b /o", foundSoFar("one")), texts{"searched 50 %", "in 1 of 2 topics"}},
		"half of one topic":       {after("a /o", foundSoFar("one")), texts{"in 50 of 100"}},
		"several, stopped":        {after("a,b /o", foundSoFar(), esc), texts{"r searches again", "Press r to start it again"}},
		"one topic, stopped":      {after("a /o", foundSoFar(), esc), texts{"G searches the rest", "Press j to continue"}},
		"several, failed":         {after("a,b", tailFails), texts{"no leader", "Press r to try again"}},
		"one topic, failed":       {after("a", tailFails), texts{"Press J to start"}},
		"several, being read":     {after("a,b"), texts{"Looking for records"}},
		"several, empty":          {after("a,b", none), texts{"No records yet. New ones appear here.", "!Press J"}},
		"several, only probes":    {after("a,b", onlyProbes), texts{"No other records: 1 probe hidden"}},
		"a filter that is typed":  {after("a,b", both, typed("zzz")), texts{"Press enter to search"}},
		"no match":                {after("a,b /7", missed), texts{"of 70 read", waitsForMatches, "!stopped"}},
		"no match at the end":     {after("a,b /o", rising(5, false), rising(70, true)), texts{"of 70 read"}},
		"a likely typo":           {after("a,b /o", missed), texts{"Press enter to search for: (?i)o", "!" + waitsForMatches}},
		"no match, ended":         {after("a,b /7", missed, tailEnds), texts{"of 70 read", "!" + waitsForMatches, "!stopped"}},
		"no match in the past":    {after("a,b /7", past, missed), texts{"until 11:00:00", "!" + waitsForMatches, "!following"}},
		"latest values are read":  {after("a,b", pressed("L")), texts{"latest of each key", "Reading the whole topic"}},
		"the last hour":           {after("a", lastHour, both), texts{"since 11:00:00", "following"}},
		"a frozen range":          {after("a", lastHour, both, pressed("k")), texts{"!Records over time"}},
		"all matches":             {after("a,b /o", inTopics), texts{"1 found, 2 topics searched", "!newest 1", "a/0 offset 0"}},
		"all matches of a topic":  {after("a /o", inTopics), texts{"1 found", "!topics searched", "!older ones", "Partition 0, offset 0"}},
		"the newest matches":      {after("a,b /o", foundNewest("one")), texts{"newest 1 found", "!0 topics"}},
		"the newest of one topic": {after("a /o", foundNewest("one")), texts{"1 found, older ones above"}},
		"matches after a jump":    {after("a /o", jumped, foundNewest("one")), texts{"1 found", "!older ones"}},
		"nothing in a range":      {after("a /7", lastHour, foundNewest()), texts{"0 found", "!newest 0"}},
		"a missing original":      {after("a/0@5", none), texts{"has no record at offset 5"}},
	} {
		expectTexts(t, name, see(test.story.play(t), 150, 30), test.want...)
	}
}

func TestAListThatFollowsHasAPreviewOnlyWithRoomToSpare(t *testing.T) {
	many := found(slices.Repeat([]string{"one"}, 40)...)
	for name, test := range map[string]struct {
		story       story
		width, page int
		want        bool
	}{
		"a short tail":    {after("a", found("one")), 100, 20, false},
		"a few matches":   {after("a /o", found("one")), 100, 20, true},
		"many matches":    {after("a /o", many), 100, 20, false},
		"a wide terminal": {after("a", many), 170, 20, true},
		"a tall terminal": {after("a", many), 100, 40, true},
	} {
		f := frame(test.width, test.page+5)
		f.Page = test.page
		if got := test.story.play(t).View(f); strings.Contains(got, "Partition 0, offset") != test.want {
			t.Errorf("%s: want a preview: %t\n%s", name, test.want, got)
		}
	}
}

func TestOptionalColumns(t *testing.T) {
	both := found("one", "two")
	for name, test := range map[string]struct {
		story story
		width int
		want  string
	}{
		"one topic":          {after("a", both), 120, "p offset time key value"},
		"a search in it":     {after("a /o", both), 120, "p offset time key value"},
		"a search for sizes": {after("a /$size > 1", both), 120, "p offset time size key value"},
		"several topics":     {after("a,b", both), 120, "topic p offset time key value"},
		"a search in them":   {after("a,b /o", both), 120, "topic p offset time after key not read by value"},
		"a narrow search":    {after("a,b /o", both), 90, "topic time key not read by value"},
	} {
		titles := strings.Fields(strings.Trim(lineWith(see(test.story.play(t), test.width, 30), "  value"), "┃\n"))
		if got := strings.Join(titles, " "); got != test.want {
			t.Errorf("%s: the columns are %q, want %q", name, got, test.want)
		}
	}
}

func TestAMatchShowsTheTimeSinceThePreviousOne(t *testing.T) {
	undated := time.UnixMilli(-1)
	for name, test := range map[string]struct {
		first, second time.Time
		want          string
	}{
		"milliseconds":       {noon, noon.Add(250 * time.Millisecond), "+250 ms"},
		"seconds":            {noon, noon.Add(1500 * time.Millisecond), "+1.5 s"},
		"minutes":            {noon, noon.Add(5 * time.Minute), "+5 min"},
		"an earlier time":    {noon, noon.Add(-time.Second), "!+"},
		"no time before":     {undated, noon, "!+"},
		"no times of theirs": {undated, undated, "!+"},
	} {
		times := func(b *contract.Batch) { b.Records[0].Time, b.Records[1].Time = test.first, test.second }
		screen := see(after("a,b /o", deliver(times, "one", "two")).play(t), 120, 30)
		expectTexts(t, name, lineWith(screen, "two"), " b ", test.want)
	}
}

func TestTheLanesAnswerOnlyWhileTheyAreShown(t *testing.T) {
	for name, change := range map[string]step{
		"":         func(*testing.T, *Screen) {},
		"frozen":   pressed("k"),
		"counting": pressed("%"),
		"a range":  searchedBetween("1h", ""),
		"no fault": sent(uitest.Healthy()),
	} {
		c := newTailScene("orders")
		c.d = uitest.Failed()
		c.d.Story = (*failover.Story)(nil).Next(recovery.FromEvents(uitest.Fault())[0], uitest.Fault())
		c.d.Conclude()
		c.receive(0, "one", "two")
		change(t, c.Screen)

		f := frame(120, 36)
		f.Data = c.data
		screen := c.View(f)
		if want := name == ""; c.ShowsAnswer() != want || strings.Contains(screen, "rows: partitions") != want {
			t.Errorf("%q: it claims the answer: %t\n%s", name, c.ShowsAnswer(), screen)
		}
	}
}

func TestAPartitionOutOfSyncGetsLanesWithoutAFault(t *testing.T) {
	c := newTailScene("orders")
	c.orders.Partitions[0].ISR = []int32{1}
	c.d.SetSnapshot(c.d.Snapshot)
	c.receive(0, "paid")
	expectTexts(t, "below min ISR", see(c.Screen, 120, 36), "Leader and writes")
}

func TestAPinnedEventLosesItsLabelBeforeItsText(t *testing.T) {
	c := newTailScene("orders")
	c.crash(1)
	f := frame(100, 24)
	for width := 40; width < 100; width++ {
		if got := drawEvent(&f, listLine{moment: &c.list.events.moments[0], isPinned: true}, width); got.Width() > width {
			t.Errorf("in %d cells: %q", width, got)
		}
	}
}

func TestTheRowsOfSeveralTopicsTellLongNamesApart(t *testing.T) {
	const north, south = "com.example.northern.payments.refunds.accepted.v1", "com.example.southern.payments.refunds.accepted.v1"
	rename := func(b *contract.Batch) { b.Records[0].Topic, b.Records[1].Topic = north, south }
	expectTexts(t, "two topics", see(after("a,b", deliver(rename, "one", "two")).play(t), 100, 20), "northern", "southern")
}
