package e2e

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/screens"
)

// contradictions has pairs of statements that no frame may have both of.
var contradictions = [][2]string{
	{`cannot read`, `keeps up`},
	{`cannot (read|write)|killed \d+ s ago|paused \d+ s ago`, ` healthy `},
	{`partitions? offline|below min ISR:|unreachable`, `still work|Writes work`},
	{`under-replicated|unreachable|broken:.*offline`, `all replicas are in sync`},
	{`cannot write`, `Writes work`},
	{`broken: no quorum`, `may fail`},
	{`unreachable`, `keeps up`},
	{`killed`, `killed +in sync|broker-\d none`},
	{`refuses? writes|partitions? below min ISR|waits? for a (follower|new leader)|cut-off leader`, `Writes work| healthy `},
	{`is cut off`, `serves nothing|went down|was down|still work|Writes work`},
	{`writes( stopped)? for .* so far on`, `Writes work| healthy |No problems found`},
}

// figures has texts that must all have the same number in one frame.
var figures = []*regexp.Regexp{
	regexp.MustCompile(`(\d+) (?:partitions?)? offline`),
	regexp.MustCompile(`(\d+) (?:leaders? missing| waits? for a new leader)|broken: (\d+) partitions? waits? for a new leader`),
	regexp.MustCompile(`(\d+) of 3 (?:ZooKeeper nodes |controllers )?serve`),
}

// TestNoFrameOfRecordedFaultsContradictsItself plays a recording of a real cluster with a writer and two readers. A leader is killed
// and restarted. Then a reader is killed, a replication paused, and the ZooKeeper majority and all brokers are killed, and all is healed.
// The second recording has two dead brokers, a lost quorum with a dead leader, a cut-off leader and a dead host.
func TestNoFrameOfRecordedFaultsContradictsItself(t *testing.T) {
	seen := map[string]bool{}
	for path, shown := range map[string]struct {
		width  int
		places []screens.Place
	}{
		"testdata/faults.kdrill": {
			120,
			[]screens.Place{{Screen: "overview"}, {Screen: "nodes"}, {Screen: "groups"}, {Screen: "topic", Arg: "orders.kdrill"}},
		},
		"testdata/bad-days.kdrill": {180, []screens.Place{{Screen: "overview"}, {Screen: "coordinators"}}},
	} {
		moments := recordedMoments(t, path)
		for _, at := range shown.places {
			synctest.Test(t, func(t *testing.T) { checkMoments(t, moments, at, shown.width, seen) })
		}
	}
	for _, pair := range contradictions {
		if !seen[pair[0]] {
			t.Errorf("no frame has %q", pair[0])
		}
	}
}

// overlaps is a recording of a real cluster with a writer and a reader of orders. Three times, three random faults overlap and are healed.
const overlaps = "testdata/overlaps.kdrill"

func TestNoFrameOfOverlappingFaultsContradictsItself(t *testing.T) {
	moments := recordedMoments(t, overlaps)
	places := []screens.Place{
		{Screen: "overview"}, {Screen: "topic", Arg: "orders"}, {Screen: "records", Arg: "orders"}, {Screen: "timeline"},
	}
	for _, width := range []int{80, 120} {
		for _, at := range places {
			seen := map[string]bool{}
			synctest.Test(t, func(t *testing.T) { checkMoments(t, moments, at, width, seen) })
			if !seen[`writes( stopped)? for .* so far on`] {
				t.Errorf("%v at %d columns never shows an outage", at, width)
			}
		}
	}
}

func checkMoments(t *testing.T, moments []recording.Past, at screens.Place, width int, seen map[string]bool) {
	c := open(t, nil)
	c.send(tea.WindowSizeMsg{Width: width, Height: 40})
	c.model.GoTo(at)
	sent := 0
	known := matchesByLine{}
	for _, moment := range moments {
		for _, msg := range []tea.Msg{
			backend.StatusMsg(*moment.Status), tui.EventsMsg(moment.Events[sent:]),
			tui.SnapshotMsg{Snapshot: moment.Snapshot},
		} {
			c.model.Update(msg)
			checkFrame(t, c.screen(), seen, known)
		}
		sent = len(moment.Events)
	}
}

var patterns = func() map[string]*regexp.Regexp {
	compiled := map[string]*regexp.Regexp{}
	for _, pair := range contradictions {
		for _, text := range pair {
			compiled[text] = regexp.MustCompile(text)
		}
	}
	return compiled
}()

// matches has all matches of the figures and patterns in a text, with their groups.
type matches map[*regexp.Regexp][][]string

// matchesByLine saves most searches, because few lines change between frames. No pattern spans lines.
type matchesByLine map[string]matches

func (known matchesByLine) in(screen string) matches {
	all := matches{}
	for line := range strings.Lines(datedEvent.ReplaceAllString(screen, "")) {
		if known[line] == nil {
			known[line] = matchesIn(line)
		}
		for pattern, found := range known[line] {
			all[pattern] = append(all[pattern], found...)
		}
	}
	return all
}

func matchesIn(line string) matches {
	all := matches{}
	for _, pattern := range slices.AppendSeq(slices.Clone(figures), maps.Values(patterns)) {
		if found := pattern.FindAllStringSubmatch(line, -1); found != nil {
			all[pattern] = found
		}
	}
	return all
}

func checkFrame(t *testing.T, screen string, seen map[string]bool, known matchesByLine) {
	t.Helper()
	frame := known.in(screen)
	for _, figure := range figures {
		all := frame[figure]
		for _, found := range all {
			if cmp.Or(found[1:]...) != cmp.Or(all[0][1:]...) {
				t.Fatalf("%q beside %q:\n%s", all[0][0], found[0], screen)
			}
		}
	}
	for _, pair := range contradictions {
		first := frame[patterns[pair[0]]]
		if first == nil {
			continue
		}
		seen[pair[0]] = true
		if second := frame[patterns[pair[1]]]; second != nil {
			t.Fatalf("%q beside %q:\n%s", first[0][0], second[0][0], screen)
		}
	}
}

// datedEvent matches the lines of earlier events, which begin with their time.
var datedEvent = regexp.MustCompile(`\d\d:\d\d:\d\d\.\d{3}[^│┃\n]*`)

func recordedMoments(t *testing.T, path string) (all []recording.Past) {
	t.Helper()
	r, err := recording.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	moment, err := r.Look(time.Unix(1<<40, 0), 0)
	for err == nil && moment.At().After(moment.From) {
		all = append(all, moment)
		moment, err = r.Look(moment.At().Add(-1), 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(all)

	for i := range all { // the status of today's supervisor has the spans
		if m := &all[i]; m.Status != nil {
			then := recovery.At(r, *m)
			m.Status = new(*m.Status)
			if err := recovery.Publish(then, m.Status); err != nil {
				t.Fatal(err)
			}
		}
	}
	return all
}
