package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// seen returns the data of a healthy, judged cluster after some changes.
func seen(changes ...func(*admin.Snapshot)) contract.Data {
	d := uitest.Healthy()
	d.Status, d.Events = nil, nil
	s := uitest.Snapshot()
	s.Judgement.At = s.At
	for _, change := range changes {
		change(s)
	}
	d.SetSnapshot(s)
	return d
}

// written replaces the topics by one for each rate.
func written(rates ...[]float64) func(*admin.Snapshot) {
	return func(s *admin.Snapshot) {
		s.Topics, s.Groups = nil, nil
		for i, rate := range slices.Concat(rates...) {
			t := uitest.Topic(fmt.Sprintf("t%03d", i), 1, 3, false)
			t.PerSecond = rate
			s.Topics = append(s.Topics, t)
		}
	}
}

func times(n int, rate float64) []float64 { return slices.Repeat([]float64{rate}, n) }

func withBrokers(n int32) func(*admin.Snapshot) {
	return func(s *admin.Snapshot) {
		for id := int32(4); id <= n; id++ {
			s.Brokers = append(s.Brokers, admin.Broker{ID: id, Registered: true, Answered: s.At})
		}
	}
}

// manyGroups has 28 groups that keep up, one whose lag rises, and an inactive one.
func manyGroups(s *admin.Snapshot) {
	calm := s.Groups[1]
	s.Groups = nil
	for i := range 29 {
		calm.ID = fmt.Sprintf("g%02d", i)
		s.Groups = append(s.Groups, calm)
	}
	s.Groups[28].Lag, s.Groups[28].Trend = 90_000, admin.Trend{Over: time.Minute, Least: 90_000, Change: 500}
	s.Groups = append(s.Groups, admin.Group{ID: "old"})
}

func found(kind admin.FindingKind, subjects ...string) func(*admin.Snapshot) {
	return func(s *admin.Snapshot) {
		for _, subject := range subjects {
			f := admin.Finding{Kind: kind, Subject: subject, Urgent: true, Since: s.At, Summary: "the summary"}
			s.Judgement.Findings = append(s.Judgement.Findings, f)
		}
	}
}

// wordsOf returns the words of a screen in lower case, because urgent kinds are in capitals.
func wordsOf(screen string) string { return strings.ToLower(strings.Join(strings.Fields(screen), " ")) }

func TestTheOverviewClaimsOnlyWhatItHasSeen(t *testing.T) {
	hidden := func(s *admin.Snapshot) { s.Hidden = []string{admin.HiddenTopics} }
	offline := func(s *admin.Snapshot) { s.Topics[0].Partitions[0].Leader = -1 }
	lastGone := func(s *admin.Snapshot) { s.Brokers[17].Registered, s.Brokers[17].GoneAt = false, s.At }
	hiddenGroups := func(s *admin.Snapshot) { s.Hidden = []string{admin.HiddenGroups} }
	withRates := func(d contract.Data, rates ...float64) contract.Data {
		d.Rates = map[string][]float64{"": rates}
		return d
	}
	withConnect := func(readAt time.Time) contract.Data {
		d := seen(func(s *admin.Snapshot) { s.Survey.Connect.At = readAt })
		d.Services.Connect = "--connect http://connect:8083"
		return d
	}
	for _, test := range []struct {
		data         contract.Data
		want, absent string
	}{
		{seen(), "No problems found", "so far"},
		{withConnect(time.Time{}), "The connectors are not checked yet", ""},
		{withConnect(uitest.Now), "No problems found", "so far"},
		{seen(func(s *admin.Snapshot) { s.GroupsAt = time.Time{} }), "The groups are not checked yet", ""},
		{seen(hidden), "Only the topics that this login may see", ""},
		{seen(func(s *admin.Snapshot) { s.Unread = map[string]string{"configs": "denied"} }), "configs: denied", ""},
		{seen(func(s *admin.Snapshot) { s.Problem = "no broker answers" }), "no broker answers", "are in sync"},

		{withRates(seen(), 0, 0), "No record has been written lately", ""},
		{withRates(seen(hidden), 0, 0), "No visible topic has been written lately", ""},
		{withRates(seen(), 0, -1), "The rate is unknown", ""},
		{withRates(seen(hidden), 5, -1), "Traffic", "The rate is unknown"},
		{withRates(seen(hidden), 5, 5), "Traffic", "written lately"},

		{seen(written(times(2, 5), times(30, 0), times(3, -1))), "30 idle, 3 not measured", "t002"},
		{seen(written(times(40, 5))), "more written", "0 idle"},
		{seen(written(times(40, 5))), "more written", "not measured"},
		{seen(written(times(40, 0))), "40 idle", "more"},
		{seen(written(times(40, 5)), offline), " more ", "more written"},

		{seen(found(admin.Stuck, "a", "b", "c", "d")), "4 groups stuck: such as a", "3 more"},
		{seen(found(admin.Stuck, "a", "b", "c")), "c stuck: the summary", "3 groups"},
		{seen(found(admin.Hanging, "a/0", "b/0", "c/0", "d/0")), "hanging", "4 groups"},
		{seen(found(admin.Stuck, "a"), found(admin.Behind, "a")), "a stuck: the summary 1 more", ""},
		{seen(found(admin.Down, "broker-1", "broker-2", "broker-3"), found(admin.Stuck, "a")), "3 brokers down: 1, 2, 3", "2 more"},
		{seen(found(admin.Down, "broker-1", "broker-2", "broker-3"), found(admin.Stuck, "a")), "a stuck", ""},
		{seen(found(admin.Down, "broker-1", "broker-2")), "broker-2 down: the summary", "2 brokers down"},

		{seen(hiddenGroups), "Lag of visible groups", ""},
		{seen(func(s *admin.Snapshot) { s.Groups = []admin.Group{{ID: "a"}, {ID: "b"}} }), "2 inactive groups.", ""},
		{seen(manyGroups, found(admin.Stuck, "g00")), "1 with a problem, 1 behind, 27 keep up, 1 inactive", ""},
		{seen(manyGroups, func(s *admin.Snapshot) { s.Groups[0].Error = "busy" }), "1 inactive, 1 unknown", "with a problem"},

		{seen(withBrokers(18)), "18 of 18 up", ""},
		{seen(withBrokers(18), lastGone), "broker-18 down", ""},
		{seen(withBrokers(18), func(s *admin.Snapshot) { s.Brokers[17].Error = "no answer" }), "broker-18 does not answer", ""},
		{seen(withBrokers(18), func(s *admin.Snapshot) { s.Coordinators[2].Error = "no answer" }), "coordinator-3 does not answer", ""},
		{seen(withBrokers(200)), "200 of 200 up", "broker-150"},
		{seen(withBrokers(18)), ">■ broker-1 ", ">■ broker-2"},
		{seen(withBrokers(18), lastGone), "17 of 18 up", ""},
		{seen(withBrokers(18), func(s *admin.Snapshot) { s.Problem = "no broker answers" }), "Brokers", "of 18 up"},
	} {
		screen := draw(test.data, 160, 40)
		got := wordsOf(screen)
		if !strings.Contains(got, wordsOf(test.want)) || test.absent != "" && strings.Contains(got, wordsOf(test.absent)) {
			t.Errorf("want %q without %q in\n%s", test.want, test.absent, screen)
		}
	}
}

func keyOf(s *Screen, name string) ui.Key {
	keys := s.Keys()
	return keys[slices.IndexFunc(keys, func(k ui.Key) bool { return slices.Contains(strings.Fields(k.Keys), name) })]
}

func TestARowOfManyGroupsOpensAsAList(t *testing.T) {
	d := seen(found(admin.Stuck, "a", "b", "c", "d"))
	s := New()
	s.Update(d)
	if requests := keyOf(s, "enter").Act(); len(requests) > 0 {
		t.Fatalf("got %v, want to stay on the screen", requests)
	}
	s.Update(d)
	if got := wordsOf(ansi.Strip(s.View(uitest.Frame(d, 120, 40)))); !strings.Contains(got, "d stuck: the summary") {
		t.Errorf("got %s, want a row for each group", got)
	}
	if got := keyOf(s, "enter").Act(); len(got) == 0 || got[0] != (ui.Open{Screen: contract.GroupScreen, Arg: "a"}) {
		t.Errorf("got %v, want the first group", got)
	}
}

func TestAMutedFindingIsUnmutedByItsOwnPattern(t *testing.T) {
	d := seen(found(admin.Stuck, "a"))
	f := &d.Snapshot.Judgement.Findings[0]
	f.Alias = "behind:a"
	for _, pattern := range []string{listing.Pattern(*f), f.Alias} {
		d.Muted = listing.Mutes{pattern}
		s := New()
		s.attention.full, s.attention.showMuted = true, true
		s.Update(d)
		key := keyOf(s, "h")
		question := key.Act()[0].(ui.Ask).Overlay.(*ui.Confirm)
		if key.Hint != "unmute" || key.Not != "" || question.Choices[0].Act != (contract.Mute{Key: pattern}) {
			t.Errorf("%s: got the key %+v", pattern, key)
		}
		if got := wordsOf(ansi.Strip(s.View(uitest.Frame(d, 120, 40)))); !strings.Contains(got, "muted a stuck") {
			t.Errorf("got %s", got)
		}
	}
}

func TestTheOverviewReadsAllOffsetsOnlyIfTheFindingsDoNot(t *testing.T) {
	huge := func(s *admin.Snapshot) { s.Topics[0] = uitest.Topic("huge", admin.EndsInFewTurns, 3, false) }
	for name, test := range map[string]struct {
		data contract.Data
		want bool
	}{
		"cards show them": {seen(), true},
		"many topics":     {seen(written(times(40, 0))), false},
		"many partitions": {seen(written(times(40, 0)), huge), true},
	} {
		s := New()
		s.Update(test.data)
		if got := s.Interest().AllOffsets; got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
