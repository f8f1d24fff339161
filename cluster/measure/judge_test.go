package measure

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/node/client"
)

var begun = time.Unix(1_700_000_000, 0)

func at(d time.Duration) time.Time { return begun.Add(d) }

// on makes spans of orders/0.
func on(spans ...client.Span) []client.Span {
	for i := range spans {
		spans[i].Partition = "orders/0"
	}
	return spans
}

// The log has the run and the number of each record.
func TestAVerdictComparesWhatWasPromisedWithWhatIsThere(t *testing.T) {
	writes := func(n client.Note) client.Note {
		if n.Run = max(n.Run, 1); n.At.IsZero() {
			n.At = at(time.Second)
		}
		return n
	}
	acked := func(first, last int64) client.Note {
		return writes(client.Note{Acked: on(client.Span{First: first, Last: last, Offset: last})})
	}
	sent := func(n int64) client.Note { return writes(client.Note{Sent: n, Ended: true, At: at(time.Minute)}) }
	joins := client.Note{Run: 2, At: at(0), Group: "g", Topics: []string{"orders"}, Serves: true}
	handed := func(first, last int64) client.Note {
		return client.Note{Run: 2, At: at(time.Second), Read: on(client.Span{First: first, Last: last})}
	}
	tests := []struct {
		name     string
		notes    []client.Note
		log      string
		weak     bool
		start    int64 // first offset that is still there
		want     Outcome
		why      string
		expected Verdict
	}{
		{"all is there", []client.Note{acked(0, 2), sent(3)}, "1 0,1 1,1 2", false, 0, Held, "", Verdict{Sent: 3, Acknowledged: 3}},
		{"one is lost", []client.Note{acked(0, 2), sent(3)}, "1 0,1 2", false, 0, Broken, "lost: 1", Verdict{Sent: 3, Acknowledged: 3, Lost: 1}},
		{"one was removed by retention", []client.Note{acked(0, 0), acked(1, 2), sent(3)}, "1 1,1 2", false, 1, Inconclusive, "removed by the retention of the topic: 1", Verdict{Sent: 3, Acknowledged: 3}},
		{"what was never answered is not lost", []client.Note{acked(0, 1), sent(3)}, "1 0,1 1", false, 0, Held, "", Verdict{Sent: 3, Acknowledged: 2, Unknown: 1}},
		{"a writer that was killed may have sent all that it reserved", []client.Note{writes(client.Note{Sent: 100}), acked(0, 0)}, "1 0", false, 0, Held, "", Verdict{Sent: 100, Acknowledged: 1, Unknown: 99}},
		{"twice", []client.Note{acked(0, 1), sent(2)}, "1 0,1 1,1 0", false, 0, Broken, "duplicated: 1", Verdict{Sent: 2, Acknowledged: 2, Duplicated: 1}},
		{"twice, as acks=1 may", []client.Note{acked(0, 1), sent(2)}, "1 0,1 1,1 0", true, 0, Held, "", Verdict{Sent: 2, Acknowledged: 2, Duplicated: 1}},
		{"out of order", []client.Note{acked(0, 2), sent(3)}, "1 0,1 2,1 1", false, 0, Broken, "order: 1", Verdict{Sent: 3, Acknowledged: 3, Reordered: 1}},
		{"runs number anew, and write beside each other", []client.Note{acked(0, 1), sent(2), writes(client.Note{Run: 5, Acked: on(client.Span{})}), writes(client.Note{Run: 5, Sent: 1, Ended: true})}, "1 0,5 0,1 1", false, 0, Held, "", Verdict{Sent: 3, Acknowledged: 3}},
		{"records of others", []client.Note{acked(0, 0), sent(1)}, "7 0,hello,1 0,1 99999999999", false, 0, Held, "", Verdict{Sent: 1, Acknowledged: 1}},
		{"nothing was promised", []client.Note{sent(3)}, "", false, 0, Inconclusive, "no record was acknowledged", Verdict{Sent: 3, Unknown: 3}},
		{"the machine stood still", []client.Note{acked(0, 0), sent(1), writes(client.Note{Stood: 2 * time.Second})}, "1 0", false, 0, Inconclusive, "was paused for 2.0 s", Verdict{Sent: 1, Acknowledged: 1}},
		{
			"its login was refused",
			[]client.Note{acked(0, 0), sent(1), writes(client.Note{LoginRefused: true})},
			"1 0", false, 0,
			Inconclusive, "its later waits say nothing about the cluster",
			Verdict{Sent: 1, Acknowledged: 1},
		},
		{
			"it was never calm",
			[]client.Note{acked(0, 0), sent(1), writes(client.Note{Usual: 5 * time.Second})},
			"1 0", false, 0, Inconclusive, "cannot detect waits of less than 15.2 s",
			Verdict{Sent: 1, Acknowledged: 1},
		},
		{"a client was told to stand still", []client.Note{acked(0, 0), sent(1), writes(client.Note{Stood: 2 * time.Second, At: at(12 * time.Second)})}, "1 0", false, 0, Held, "", Verdict{Sent: 1, Acknowledged: 1}},
		{"handed out again", []client.Note{joins, handed(0, 1), acked(0, 2), handed(1, 2), sent(3)}, "1 0,1 1,1 2", false, 0, Held, "", Verdict{Sent: 3, Acknowledged: 3, Redelivered: 1}},
		{"not handed out", []client.Note{joins, handed(0, 1), acked(0, 2), sent(3)}, "1 0,1 1,1 2", false, 0, Inconclusive, "was stopped: 1", Verdict{Sent: 3, Acknowledged: 3, Unread: 1}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			j := newJudge()
			j.strict["client"] = !test.weak
			j.hurt["client"] = []time.Time{at(10 * time.Second)}
			for _, n := range test.notes {
				j.note(map[bool]string{true: "reader", false: "client"}[n.Run == 2], n)
			}
			for offset, record := range strings.Split(test.log, ",") {
				j.found("orders/0", test.start+int64(offset), []byte(record))
			}
			got := j.verdict(map[string]int64{"orders/0": test.start})
			if why := strings.Join(append(got.Reasons, got.Doubts...), "; "); got.Verdict != test.want || !strings.Contains(why, test.why) || test.why == "" && why != "" {
				t.Errorf("%s: %s", got.Verdict, why)
			}
			counts := func(v Verdict) []int64 {
				return []int64{v.Sent, v.Acknowledged, v.Refused, v.Unknown, v.Lost, v.Duplicated, v.Reordered, v.Redelivered, v.Unread}
			}
			if !slices.Equal(counts(got), counts(test.expected)) {
				t.Errorf("got %+v", got)
			}
		})
	}
}

// A group waits from the time at which it could have read a record. It does not wait before all members have their partitions, or while it is
// stopped.
func TestAGroupWaitsForWhatItCouldHaveRead(t *testing.T) {
	j := newJudge()
	j.hurt["reader-02"] = []time.Time{at(4500 * time.Millisecond)}
	written := int64(-1)
	note := func(seconds float64, client string, n client.Note) {
		n.At = at(time.Duration(seconds * float64(time.Second)))
		n.Run = int64(len(client))
		j.note(client, n)
	}
	write := func(seconds float64) {
		written++
		note(seconds, "writer", client.Note{Acked: on(client.Span{First: written, Last: written, Offset: written})})
	}
	read := func(seconds float64, by string, offset int64) {
		note(seconds, by, client.Note{Read: on(client.Span{First: offset, Last: offset})})
	}
	waiting := func(seconds float64) string {
		var all []string
		for group, w := range j.delivery.waiting(at(time.Duration(seconds * float64(time.Second)))) {
			all = append(all, fmt.Sprint(group, " ", w.partition, " ", w.length))
		}
		return strings.Join(all, ", ")
	}
	expect := func(seconds float64, want string) {
		t.Helper()
		if got := waiting(seconds); got != want {
			t.Errorf("after %v s %q waits, want %q", seconds, got, want)
		}
	}
	join := client.Note{Group: "g", Topics: []string{"orders"}}
	note(0, "reader-1", join)
	note(0.1, "reader-02", join)
	write(0.2)
	read(0.3, "reader-1", 0)
	write(0.4)
	read(2.4, "reader-02", 1) // its partitions moved
	note(3, "reader-1", client.Note{Serves: true})
	note(3, "reader-02", client.Note{Serves: true})
	write(4)
	expect(4.5, "")
	expect(6, "g orders/0 2s")
	if !j.delivery.behind(map[string]bool{"g": true}) || j.delivery.behind(map[string]bool{"other": true}) {
		t.Error("g is behind")
	}
	read(7.5, "reader-1", 2) // the other one was killed
	expect(8, "")
	if j.delivery.behind(map[string]bool{"g": true}) {
		t.Error("g has caught up")
	}
	write(9)
	note(9.1, "reader-1", client.Note{Ended: true})
	note(9.1, "reader-02", client.Note{Ended: true})
	expect(20, "")
	note(20, "reader-1", join)
	read(21, "reader-1", 3)
	if v := j.verdict(nil); v.ReadStall != 3500 || len(v.Stalls) != 1 || v.Stalls[0].Client != "g" || *v.Partitions[0].ReadStall != 3500 || v.Partitions[0].ReadCause != "session timeout" {
		t.Errorf("stalls %+v", v.Stalls)
	}
}

// Records that only a former leader had are lost, and no group can wait for them.
func TestAGroupDoesNotWaitForWhatIsLost(t *testing.T) {
	j := newJudge()
	wrote := func(seconds int, first, last int64) {
		j.note("writer", client.Note{Run: 1, At: at(time.Duration(seconds) * time.Second), Acked: on(client.Span{First: first, Last: last, Offset: last % 100})})
	}
	read := func(seconds int, n client.Note) {
		n.Run, n.At = 2, at(time.Duration(seconds)*time.Second)
		j.note("reader", n)
	}
	read(0, client.Note{Group: "g", Topics: []string{"orders"}, Serves: true})
	wrote(1, 0, 9)
	read(1, client.Note{Read: on(client.Span{First: 0, Last: 9})})
	wrote(2, 10, 50)
	wrote(3, 110, 112) // by the new leader, at the offset where it ended
	read(3, client.Note{Read: on(client.Span{First: 10, Last: 12})})
	if j.delivery.behind(map[string]bool{"g": true}) {
		t.Error("g waits for what is lost")
	}
	wrote(9, 113, 115)
	read(9, client.Note{Read: on(client.Span{First: 13, Last: 15})})
	if v := j.verdict(nil); v.ReadStall != 0 {
		t.Errorf("%+v", v.Stalls)
	}
}

func TestAClientThatEndsUntoldIsNotedThoughItWasStartedAgain(t *testing.T) {
	exit := func(client, by, how string) admin.Event {
		return admin.Event{Subject: client, By: by, Detail: admin.Exited{How: how}}
	}
	for name, test := range map[string]struct {
		exits []admin.Event
		run   string
		want  Outcome
	}{
		"a program fails": {
			[]admin.Event{exit("c-1", cluster.Itself, "status 3"), exit("c-1", "", "status 0")}, "a", Broken,
		},
		"a program fails after it was done": {
			[]admin.Event{exit("c-1", cluster.Itself, "status 0"), exit("c-1", cluster.Itself, "status 3")}, "a", Broken,
		},
		"a program is done":                    {[]admin.Event{exit("c-1", cluster.Itself, "status 0")}, "a", Held},
		"a program fails as it is told to end": {[]admin.Event{exit("c-1", "", "status 143")}, "a", Held},
		"it was killed":                        {[]admin.Event{exit("c-1", "", "signal 9")}, "a", Held},
		"a program crashes":                    {[]admin.Event{exit("c-1", cluster.Itself, "signal 11")}, "a", Broken},
		"how a program ended was not seen":     {[]admin.Event{exit("c-1", cluster.Itself, "unseen")}, "a", Inconclusive},
		"another one fails":                    {[]admin.Event{exit("c-2", cluster.Itself, "status 3")}, "a", Held},
		"a writer fails": {
			[]admin.Event{exit("c-1", cluster.Itself, "status 1"), exit("c-1", "", "status 0")}, "", Inconclusive,
		},
		"another program kills a writer": {[]admin.Event{exit("c-1", cluster.Itself, "signal 9")}, "", Inconclusive},
		"a writer ends":                  {[]admin.Event{exit("c-1", cluster.Itself, "status 0")}, "", Inconclusive},
	} {
		j := newJudge()
		node := cluster.NodeStatus{Name: "c-1", State: cluster.Serving}
		j.ended(Running{NodeStatus: node, Settings: map[string]string{"run": test.run}}, test.exits)
		if v := j.verdict(nil); v.Verdict != test.want {
			t.Errorf("%s: %s, %q", name, v.Verdict, append(v.Reasons, v.Doubts...))
		}
	}
}

// A writer with acks=0 gets no offsets, but its probe does.
func TestAGroupWaitsForWhatAProbeHasWritten(t *testing.T) {
	j := newJudge()
	j.careless["writer"] = true
	probed := func(seconds int, offset int64) {
		j.note("writer", client.Note{Run: 1, At: at(time.Duration(seconds) * time.Second), Sent: offset, Probed: on(client.Span{First: offset, Last: offset, Offset: offset})})
	}
	read := func(seconds int, n client.Note) {
		n.Run, n.At = 2, at(time.Duration(seconds)*time.Second)
		j.note("reader", n)
	}
	read(0, client.Note{Group: "g", Topics: []string{"orders"}, Serves: true})
	read(1, client.Note{Read: on(client.Span{First: 0, Last: 9})})
	probed(2, 20)
	probed(3, 30)
	read(7, client.Note{Read: on(client.Span{First: 10, Last: 40})})
	if v := j.verdict(nil); v.ReadStall != 5000 || v.Acknowledged != 0 || v.Lost != 0 {
		t.Errorf("%+v", v)
	}
}

func TestWhatACompactedTopicMissesIsNoLoss(t *testing.T) {
	j := newJudge()
	j.compacted = map[string]bool{"orders": true, "copies": true}
	j.copiers["g"] = &copies{from: "orders", to: "copies", compacted: true, originals: map[string][]int64{}, committed: map[string]int64{"orders/0": 3}}
	j.note("writer", client.Note{Run: 1, Sent: 3, Acked: on(client.Span{Last: 2, Offset: 2})})
	j.found("orders/0", 2, []byte("1 2"))
	if v := j.verdict(nil); v.Verdict != Inconclusive || v.Lost != 0 || len(v.Doubts) != 2 || !strings.Contains(strings.Join(v.Doubts, "; "), "so they may have been deleted: 2") {
		t.Errorf("%+v", v)
	}
}

func TestAWriterThatWaitsForNoAnswerIsPromisedNothing(t *testing.T) {
	j := newJudge()
	j.careless["writer"] = true
	j.note("writer", client.Note{Run: 1, Sent: 3, Ended: true})
	if v := j.verdict(nil); v.Verdict != Held || v.NoWriter || !v.NoGroup {
		t.Errorf("%+v", v)
	}
}

func TestWhatNoClientCouldFeelIsUnknown(t *testing.T) {
	verdict := func(notes ...client.Note) (words, text string) {
		j := newJudge()
		for _, n := range notes {
			j.note(map[bool]string{true: "reader", false: "writer"}[n.Run == 2], n)
		}
		v := j.verdict(nil)
		out, err := json.Marshal(v.Measured())
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(strings.Fields(v.String()), " "), string(out)
	}
	writes := client.Note{Run: 1, Sent: 1, Refused: on(client.Span{}), Stalls: []client.Stall{{Partition: "orders/0", Since: begun, Length: time.Second}}}
	joins := client.Note{Run: 2, Group: "g", Topics: []string{"orders"}}
	if words, text := verdict(writes); strings.Contains(text, "read_stall_ms") || strings.Contains(text, "redelivered") ||
		!strings.Contains(text, `"client_stall_ms":1000`) || !strings.Contains(words, "redelivered to a group unknown") || !strings.Contains(words, "1.0 s unknown") {
		t.Errorf("without a reader: %s\n%s", words, text)
	}
	if words, text := verdict(joins); strings.Contains(text, `"lost"`) || strings.Contains(text, "stall_ms") || !strings.Contains(text, `"redelivered":0`) || !strings.Contains(words, "lost unknown") {
		t.Errorf("without a writer: %s\n%s", words, text)
	}
	if words, text := verdict(writes, joins); strings.Count(text, `"read_stall_ms":0`) != 2 || strings.Contains(words, "unknown,") {
		t.Errorf("with both: %s\n%s", words, text)
	}
}

// A group waits for the end of a session only if one of its members was killed or paused just before.
func TestASessionIsBlamedOnlyForAMemberThatWasLostThen(t *testing.T) {
	for _, c := range []struct {
		lost  time.Duration // after the wait began
		group string
		cause waits.Cause
	}{
		{-3 * time.Second, "billing", ""},
		{-1500 * time.Millisecond, "billing", "session timeout"},
		{0, "billing", "session timeout"},
		{900 * time.Millisecond, "billing", "session timeout"},
		{1500 * time.Millisecond, "billing", ""},
		{0, "search", ""},
	} {
		j := newJudge()
		j.delivery.member["reader-1"] = c.group
		j.hurt["reader-1"] = []time.Time{at(10*time.Second + c.lost)}
		w := wait{group: "billing", partition: "orders/0", since: at(10 * time.Second), length: 5 * time.Second}
		if got := w.ofGroup(j.delivery, j.hurt); got.Cause != c.cause {
			t.Errorf("a member of %s was lost %v after the wait began: %+v, want %q", c.group, c.lost, got, c.cause)
		}
	}
}

func TestOffsetsThatAreHandedOutAgainCountOnce(t *testing.T) {
	span := func(first, last int64) client.Span { return client.Span{First: first, Last: last} }
	for _, c := range []struct {
		name  string
		spans []client.Span
		want  int64
	}{
		{"one after the other", []client.Span{span(0, 4), span(5, 9)}, 0},
		{"all of it", []client.Span{span(0, 4), span(0, 4)}, 5},
		{"the end of the first", []client.Span{span(0, 4), span(3, 9)}, 2},
		{"a part of the first", []client.Span{span(0, 9), span(3, 5)}, 3},
		{"twice again", []client.Span{span(0, 9), span(3, 5), span(4, 12)}, 9},
		{"told in another order", []client.Span{span(3, 9), span(0, 4)}, 2},
	} {
		if got := again(c.spans); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

func TestOnlyAVerdictWithoutCheckedRecordsHasOnlySamples(t *testing.T) {
	for unchecked, want := range map[int64]bool{0: false, 4: false, 10: true} {
		if got := (&Verdict{Acknowledged: 10, Unchecked: unchecked}).HasOnlySamples(); got != want {
			t.Errorf("%d unchecked: got %v", unchecked, got)
		}
	}
}

func TestAGroupStaysLimitedWhenAFastMemberJoins(t *testing.T) {
	d := newDelivery()
	d.joins("consumer-1", client.Note{Group: "slow", Limited: true})
	d.joins("consumer-2", client.Note{Group: "slow"})
	if d.groups["slow"] != nil {
		t.Error("its waits are measured")
	}
}
