package records

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// surveyedLog returns orders/1 with the offsets 40 to 99. Its first record after a time is at 70.
func surveyedLog() *surveyed {
	return &surveyed{
		partitionName: partitionName{"orders", 1}, topicID: [16]byte{1}, leader: 1, leaderEpoch: 5,
		start: 40, end: 100, endEpoch: 5, since: 70, until: 100,
	}
}

func readingOf(spec Spec, cursors ...*cursor) *reading {
	spec.Topic = "orders"
	r := &reading{spec: spec, tell: func(string) {}, byName: map[partitionName]*cursor{}, deletedIDs: map[[16]byte]bool{}}
	for _, c := range cursors {
		r.cursors, r.open = append(r.cursors, c), append(r.open, c)
		r.byName[c.partitionName] = c
	}
	return r
}

func TestATailBeginsWithinALogThatDoesNotStartAtZero(t *testing.T) {
	const refused = -1
	offset := func(at int64) Start { return Start{Kind: StartOffset, Offset: at} }
	place := func(at int64) Start { return Start{Kind: StartPlace, Place: Place{1: at}} }
	strict := func(s Start) Start { s.Strict = true; return s }
	inTopic := func(id byte, s Start) Start {
		s.Epochs = Epochs{topicID: [16]byte{id}, partitions: map[int32]epochHistory{1: {{4, 50}}}}
		return s
	}
	for name, tt := range map[string]struct {
		spec        Spec
		want        int64
		reportsLoss bool
	}{
		"the beginning":              {Spec{Start: Start{Kind: StartBeginning}}, 40, false},
		"a time":                     {Spec{Start: Start{Kind: StartTime}}, 70, false},
		"the first offset":           {Spec{Start: offset(40)}, 40, false},
		"a deleted offset":           {Spec{Start: offset(39)}, refused, false},
		"the next offset":            {Spec{Start: offset(100)}, 100, false},
		"a later offset":             {Spec{Start: offset(101)}, refused, false},
		"following from the end":     {Spec{Start: offset(100), Follow: true}, 100, false},
		"following beyond the end":   {Spec{Start: offset(101), Follow: true}, refused, false},
		"the nearest earlier offset": {Spec{Start: offset(500), Partial: true}, 99, false},
		"the nearest later offset":   {Spec{Start: offset(3), Partial: true}, 40, false},
		"a place":                    {Spec{Start: place(60)}, 60, false},
		"a deleted place":            {Spec{Start: place(10)}, 40, true},
		"a place beyond the end":     {Spec{Start: place(101)}, 100, true},
		"a strict one at the end":    {Spec{Start: strict(place(100))}, 100, false},
		"a strict one beyond it":     {Spec{Start: strict(place(101))}, refused, false},
		"a new partition":            {Spec{Start: Start{Kind: StartPlace, Place: Place{0: 60}}}, 40, false},
		"a topic that is new":        {Spec{Start: inTopic(2, place(60))}, 40, true},
		"epochs will find the loss":  {Spec{Start: inTopic(1, place(120))}, 120, false},
	} {
		p := surveyedLog()
		c := newCursor(p, false)
		r := readingOf(tt.spec, c)
		if err := r.position(c, p); err != nil {
			c.next = refused
		}
		if c.next != tt.want || (r.gone != "") != tt.reportsLoss {
			t.Errorf("%s: begins at %d and reports %q, want %d", name, c.next, r.gone, tt.want)
		}
	}
}

func TestAnOffsetOutOfRangeSkipsOnlyRecordsThatAreGone(t *testing.T) {
	for name, tt := range map[string]struct {
		next, until         int64
		err                 error
		wantNext, wantUntil int64
		isRetried           bool
	}{
		"deleted records":         {next: 10, until: 90, wantNext: 40, wantUntil: 90},
		"beyond the end":          {next: 110, until: 120, wantNext: 100, wantUntil: 100},
		"a shorter log":           {next: 60, until: 120, wantNext: 60, wantUntil: 100},
		"the offset exists again": {next: 60, until: 100, wantNext: 60, wantUntil: 100, isRetried: true},
		"unknown ends":            {next: 10, until: 120, err: kerr.NotLeaderForPartition, wantNext: 10, wantUntil: 120, isRetried: true},
	} {
		p := surveyedLog()
		p.err = tt.err
		c := newCursor(p, false)
		c.isLocated, c.end = true, tt.until
		c.setRange(tt.next, tt.until)
		r := readingOf(Spec{}, c)
		r.relocate(c, p)
		if c.next != tt.wantNext || c.until != tt.wantUntil || c.isMissing() != tt.isRetried || (r.gone == "") != tt.isRetried {
			t.Errorf("%s: reads from %d to %d, is missing: %v, and reports %q", name, c.next, c.until, c.isMissing(), r.gone)
		}
	}
}

func TestOnlyALaterEpochReplacesALeaderThatAnswers(t *testing.T) {
	for epoch, want := range map[int32]int32{4: 1, 5: 1, 6: 2} {
		p := surveyedLog()
		c := newCursor(p, false)
		r := readingOf(Spec{Start: Start{Kind: StartBeginning}}, c)
		later := *p
		later.leader, later.leaderEpoch, later.start = 2, epoch, 50
		for _, found := range []*surveyed{p, &later} {
			if err := r.learnPartition(c, found); err != nil {
				t.Fatal(err)
			}
		}
		if c.leader != want || c.next != 40 || (c.checksLeft > 0) != (want == 2) {
			t.Errorf("epoch %d: reads broker %d at %d, with %d checks left", epoch, c.leader, c.next, c.checksLeft)
		}
	}
}

func TestATailFollowsATopicThatIsCreatedAgainWithFewerPartitions(t *testing.T) {
	topic := func(id byte, partitions int) survey {
		v := survey{counts: map[string]int{"orders": partitions}}
		for partition := range int32(partitions) {
			p := surveyedLog()
			p.partition, p.topicID, p.start = partition, [16]byte{id}, 0
			v.partitions = append(v.partitions, p)
		}
		return v
	}
	r := readingOf(Spec{Follow: true})
	r.phase = following
	if err := r.learn(topic(1, 2)); err != nil || len(r.open) != 2 {
		t.Fatalf("got %d partitions and the error %v", len(r.open), err)
	}
	r.advance(r.open[0], 100)

	for _, v := range []survey{topic(2, 1), topic(1, 2)} { // a broker still lists the deleted topic
		if err := r.learn(v); err != nil || len(r.open) != 1 || r.open[0].next != 0 || r.open[0].topicID[0] != 2 || r.gone == "" {
			t.Fatalf("got %d partitions, the cursor %+v, the report %q and the error %v", len(r.open), r.open[0], r.gone, err)
		}
	}
}

func TestAReadOfExistingRecordsGivesUpATopicThatIsCreatedAgain(t *testing.T) {
	p, again := surveyedLog(), surveyedLog()
	again.topicID = [16]byte{2}
	c := newCursor(p, false)
	r := readingOf(Spec{Start: Start{Kind: StartBeginning}}, c)
	for _, found := range []*surveyed{p, again} {
		if err := r.learnPartition(c, found); err != nil {
			t.Fatal(err)
		}
	}
	if !c.isAbandoned || !c.isMissing() || !r.hasAbandoned {
		t.Errorf("got %+v", c)
	}
}

func TestASilentBrokerGetsOneRequestForMetadataAtATime(t *testing.T) {
	r := readingOf(Spec{Topic: "orders"})
	r.phase = following
	if interval, isNeeded := r.surveyInterval(); interval != 2*time.Second || !isNeeded {
		t.Errorf("every %v, needed: %v", interval, isNeeded)
	}

	r.asked = map[source]bool{{leader: unknown}: true}
	r.answers = make(chan answer, 1)
	r.askForLeaders(t.Context())
	r.underWay.Wait()
	if len(r.answers) > 0 {
		t.Error("a second survey began")
	}
}
