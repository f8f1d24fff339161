package recovery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func shortSetup(written ...string) *admin.Setup {
	return &admin.Setup{Mode: "zookeeper", Timing: "brisk", Session: 2 * time.Second, ReplicaLag: 3 * time.Second, Written: written}
}

// stopping returns a fault of broker-1 that has stopped some of nine partitions of orders for 2 s, and has lasted 15 s.
func stopping(verb cluster.Verb, partitions ...int32) Record {
	span := outage.Span{Condition: admin.AwaitsFollower, From: start, To: after(2)}
	for _, id := range partitions {
		span.Partitions = append(span.Partitions, admin.TopicPartition{Topic: "orders", Partition: id})
	}
	return faultAt(0, verb, "broker-1", func(a *Record) {
		a.Fault.Setup, a.Resumed, a.OverAt = shortSetup(), 15*time.Second, after(16)
		a.Outages = outage.History{From: after(-60), To: after(20), Spans: []outage.Span{span}}
		a.Answer.Total = 9
		a.Answer.Worst = outage.Share{Partitions: len(partitions), Shortest: 2 * time.Second, Longest: 2 * time.Second}
	})
}

func waitFor(partition int32, seconds float64) waits.Wait {
	at := waits.Partition{Topic: "orders", Number: partition}
	return waits.Wait{Client: "writer-1", Does: waits.Write, Partition: at, From: start, Seconds: seconds}
}

func changed[T any](value T, change func(*T)) T {
	change(&value)
	return value
}

func TestAClientLeadsTheAnswerIfItWaitedLongerOrForMore(t *testing.T) {
	const outage, ofTwo = "1 of 9 partitions took no writes for 2.0 s", "2 of 9 partitions took no writes for 2.0 s"
	const only = "only 1 of 9 partitions failed, for 2.0 s"
	type all = []waits.Wait
	pause, follower := stopping(cluster.Pause, 0), stopping(cluster.PauseReplication, 0)
	follower.Fault.Extent = "orders/0"
	long, neighbours := waitFor(0, 15), all{waitFor(0, 2.1), waitFor(3, 2)}
	for name, test := range map[string]struct {
		fault Record
		waits all
		want  string
	}{
		"no client":       {pause, nil, outage},
		"a paused leader": {pause, all{waitFor(0, 3.5), long}, "writer-1 could not write for 15.0 s; " + outage},
		"about as long":   {pause, all{waitFor(0, 2.9)}, outage},
		"a cut leader":    {stopping(cluster.Cut, 0), all{long}, "writer-1 could not write for 15.0 s; " + outage},
		"a killed leader": {stopping(cluster.Kill, 0), all{long}, outage},
		"a reader": {
			pause, all{changed(long, func(w *waits.Wait) { w.Does = waits.Read })}, "writer-1 could not read for 15.0 s; " + outage,
		},
		"an open wait": {
			pause, all{changed(long, func(w *waits.Wait) { w.Open = true })}, "writer-1 has been unable to write for 15.0 s; " + outage,
		},
		"an unfinished wait": {
			pause,
			all{changed(long, func(w *waits.Wait) { w.Unfinished = true })},
			"writer-1 could not write for at least 15.0 s; " + outage,
		},
		"a ZooKeeper node": {changed(stopping(cluster.Cut, 0), func(a *Record) { a.Broker = -1 }), all{long}, outage},
		"a silent broker": {
			changed(pause, func(a *Record) { a.Fault.New, a.Fault.By, a.Fault.Note = "mark", byRecording, silentNote }),
			all{long},
			"writer-1 could not write for 15.0 s; " + outage,
		},
		"a broker that has left": {changed(pause, func(a *Record) { a.Fault.New, a.Fault.By = "mark", byRecording }), all{long}, outage},
		"a user's mark":          {changed(pause, func(a *Record) { a.Fault.New, a.Fault.Note = "mark", silentNote }), all{long}, outage},
		"lost records": {
			changed(pause, func(a *Record) { a.Losses = map[string]admin.LostRecords{"orders/0": {Records: 3, IsCommitted: true}} }),
			all{long},
			"3 records are lost; writer-1 could not write for 15.0 s; " + outage,
		},

		"a neighbour": {follower, neighbours, "for writer-1, 2 partitions took no writes for 2.1 s; " + only},
		"a late neighbour": {
			follower, all{waitFor(0, 2.1), waitFor(3, 1)}, "for writer-1, 2 partitions took no writes for at most 2.1 s; " + only,
		},
		"a brief neighbour": {follower, all{waitFor(0, 2.1), waitFor(3, 0.4)}, outage},
		"another's wait":    {follower, all{waitFor(0, 2.1), changed(waitFor(3, 2), func(w *waits.Wait) { w.Client = "shop" })}, outage},
		"its wait to read":  {follower, all{waitFor(0, 2.1), changed(waitFor(3, 2), func(w *waits.Wait) { w.Does = waits.Read })}, outage},
		"no partition":      {follower, all{waitFor(0, 2.1), changed(waitFor(3, 2), func(w *waits.Wait) { w.Topic = "" })}, outage},
		"a longer read":     {follower, append(all{changed(long, func(w *waits.Wait) { w.Does = waits.Read })}, neighbours...), outage},
		"unseen spans":      {changed(follower, func(a *Record) { a.Outages.From = after(1) }), neighbours, outage},
		"no outage":         {stopping(cluster.PauseReplication), neighbours, "all 9 partitions stayed writable"},
		"fewer than failed": {stopping(cluster.PauseReplication, 0, 1), neighbours, ofTwo + "; writer-1 also waited for orders/3"},
		"two others": {
			stopping(cluster.PauseReplication, 0, 1),
			all{waitFor(3, 2), waitFor(6, 2)},
			ofTwo + "; writer-1 also waited for 2 more partitions",
		},
	} {
		e := evidenceOf(20, test.fault)
		e.Faults[0].Waits = test.waits
		if got := Conclude(e).Faults[0].Answer.String(); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

func TestATailCountsAllItsPartitionsThatWaited(t *testing.T) {
	var all []admin.Partition
	for id := range int32(4) {
		all = append(all, admin.Partition{ID: id, Replicas: []int32{1, 2}})
	}
	for want, test := range map[string]struct {
		shown []admin.Partition
		waits []waits.Wait
	}{
		"writes stopped for 2.0 s on 3 of 4 partitions": {all, nil},
		"writes stopped for 2.0 s on orders/1":          {all[1:2], []waits.Wait{waitFor(0, 15)}},
		"writes stopped for 2.0 s on orders/0": {
			all[:1], []waits.Wait{changed(waitFor(0, 15), func(w *waits.Wait) { w.Topic = "pay" })},
		},
		"writer-1 could not write for 15.0 s": {all, []waits.Wait{waitFor(0, 15)}},
	} {
		e := evidenceOf(20, stopping(cluster.Pause, 0, 1, 2))
		e.Faults[0].Waits = test.waits
		if got := new(Conclude(e)).OfWorst("orders", test.shown, 0).Answer.Main.Long(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAResultNamesTheTimeoutThatItDependsOn(t *testing.T) {
	const session, lag = "session timeout 2 s; Apache's default is 18 s", "replica.lag.time.max.ms 3 s; Apache's default is 30 s"
	const consumer, try = "consumer's session timeout 2 s; Apache's default is 45 s", " --timing apache"
	const zooKeeper = "ZooKeeper's tickTime and syncLimit are shorter than Apache's defaults"
	of := func(verb cluster.Verb, node string, change func(*Record)) Record {
		a := stopping(verb, 0)
		a.Fault.Subject, a.Broker = node, admin.ParseBroker(node)
		if change != nil {
			change(&a)
		}
		return a
	}
	inKRaft := func(a *Record) { a.Fault.Setup.Mode = "kraft" }
	withApaches := func(a *Record) { a.Fault.Setup.Timing, a.Fault.Setup.Session = "apache", 18*time.Second }
	for name, test := range map[string]struct {
		fault Record
		want  string
	}{
		"a kill":           {of(cluster.Kill, "broker-1", nil), session + try},
		"KRaft":            {of(cluster.Kill, "broker-1", inKRaft), "session timeout 2 s; Apache's default is 9 s" + try},
		"Apache's timing":  {of(cluster.Kill, "broker-1", withApaches), "session timeout 18 s, Apache's default"},
		"a user's setting": {of(cluster.Kill, "broker-1", func(a *Record) { a.Fault.Setup.Timing = "apache" }), session},
		"a longer setting": {
			of(cluster.Kill, "broker-1", func(a *Record) { a.Fault.Setup.Session = 18 * time.Second }),
			"session timeout 18 s, Apache's default",
		},
		"an unknown timeout": {of(cluster.Kill, "broker-1", func(a *Record) { a.Fault.Setup.Session = 0 }), ""},
		"a clean stop":       {of(cluster.Stop, "broker-1", nil), ""},
		"a short pause":      {of(cluster.Pause, "broker-1", func(a *Record) { a.Unnoticed = true }), ""},
		"a second fault":     {of(cluster.Kill, "broker-1", func(a *Record) { a.WasAway = true }), ""},
		"a follower":         {of(cluster.PauseReplication, "broker-1", nil), lag + try},
		"an idle follower":   {stopping(cluster.PauseReplication), ""},
		"a lost session":     {of(cluster.Slow, "broker-1", func(a *Record) { a.Gone = time.Second }), session + try},
		"a consumer":         {of(cluster.Kill, "consumer-1", nil), consumer + " --like java"},
		"applications":       {of(cluster.Hang, admin.Applications, nil), ""},
		"a paused ZooKeeper": {of(cluster.Pause, "coordinator-1", nil), zooKeeper + try},
		"a cut ZooKeeper":    {of(cluster.Cut, "coordinator-1", nil), zooKeeper + try},
		"a killed ZooKeeper": {of(cluster.Kill, "coordinator-1", nil), ""},
		"Apache's ZooKeeper": {of(cluster.Pause, "coordinator-1", withApaches), ""},
		"a controller":       {of(cluster.Pause, "controller-1", inKRaft), ""},
		"a paused broker":    {of(cluster.Pause, "broker-1", nil), session + try},
	} {
		e := evidenceOf(20, test.fault)
		e.Status = &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "broker-1", Session: 5 * time.Second}}}
		f := Conclude(e).Faults[0]
		got := f.Timeout.Long()
		if advice := f.Try.Long(); advice != "" {
			got += advice[strings.LastIndex(advice, " --"):]
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAResultWarnsOfTheClientsOfAPausedBroker(t *testing.T) {
	const warning = "Connected clients can wait until their request timeout"
	pause := stopping(cluster.Pause, 0)
	for name, test := range map[string]struct {
		fault Record
		want  string
	}{
		"resumed":      {pause, warning + ", up to 15.0 s here."},
		"still paused": {faultAt(0, cluster.Pause, "broker-1", nil), warning + "."},
		"then killed": {
			changed(pause, func(a *Record) { a.Resumed, a.IsReplaced, a.OverAt = 0, true, after(16).Add(atOnce) }),
			warning + ", up to 16.0 s here.",
		},
		"no failover":      {changed(pause, func(a *Record) { a.Unnoticed = true }), ""},
		"killed":           {stopping(cluster.Kill, 0), ""},
		"a ZooKeeper node": {faultAt(0, cluster.Pause, "coordinator-1", nil), ""},
	} {
		if got := concludeFrom(test.fault).Faults[0].Hang.Long(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAResultSaysWhatWasNotMeasured(t *testing.T) {
	with := func(a Record, setup *admin.Setup) Record {
		a.Fault.Setup = setup
		return a
	}
	kill, calm := stopping(cluster.Kill, 0), stopping(cluster.Stop)
	for name, test := range map[string]struct {
		fault Record
		waits []waits.Wait
		want  string
	}{
		"no client":            {kill, nil, "not measured"},
		"another topic":        {with(kill, shortSetup("pay")), nil, "not measured"},
		"its topic":            {with(kill, shortSetup("orders")), nil, "none seen"},
		"an open fault":        {changed(with(kill, shortSetup("orders")), func(a *Record) { a.OverAt = time.Time{} }), nil, ""},
		"open, without client": {changed(kill, func(a *Record) { a.OverAt = time.Time{} }), nil, "not measured"},
		"no outage":            {with(calm, shortSetup("pay")), nil, "none seen"},
		"no outage, no client": {calm, nil, "not measured"},
		"a proxy":              {with(kill, &admin.Setup{HasProxy: true}), nil, "none by proxy"},
		"a wait":               {kill, []waits.Wait{waitFor(0, 0.5)}, ""},
		"an earlier release":   {with(kill, nil), nil, ""},
		"a consumer":           {with(faultAt(0, cluster.Kill, "consumer-1", nil), shortSetup()), nil, ""},
	} {
		e := evidenceOf(20, test.fault)
		e.Faults[0].Waits = test.waits
		if got := Conclude(e).Faults[0].Coverage.Label(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAPausedFollowerCanHoldUpPartitionsThatNoClientMeasures(t *testing.T) {
	one := stopping(cluster.PauseReplication, 0)
	for name, test := range map[string]struct {
		fault Record
		waits []waits.Wait
	}{
		"":               {one, nil},
		"a client":       {one, []waits.Wait{waitFor(0, 2)}},
		"a kill":         {stopping(cluster.Kill, 0), nil},
		"no outage":      {stopping(cluster.PauseReplication), nil},
		"all partitions": {changed(one, func(a *Record) { a.Answer.Total = 1 }), nil},
	} {
		e := evidenceOf(20, test.fault)
		e.Faults[0].Waits = test.waits
		remarks := strings.Join(Conclude(e).Faults[0].Remarks(), " ")
		if strings.Contains(remarks, "can also wait for the leader's other partitions") != (name == "") {
			t.Errorf("%q: %s", name, remarks)
		}
	}
}

func TestSeveralFaultsShareTheirCaveats(t *testing.T) {
	pause, stop, follower := stopping(cluster.Pause, 0), stopping(cluster.Stop), stopping(cluster.PauseReplication, 0)
	if got := concludeFrom(pause, stop).Caveats(); got.Hang.IsZero() || !strings.HasPrefix(got.Timeout.Long(), "session timeout") {
		t.Errorf("a clean stop hides the caveats of a pause: %+v", got)
	}
	got := concludeFrom(stopping(cluster.Kill, 0), follower, pause).Caveats()
	if got.Hang.IsZero() || got.Timeout.Duration.Default != 18*time.Second {
		t.Errorf("the latest fault has lost its caveats: %+v", got)
	}
	if got := strings.Join(got.Clauses(), "|"); !strings.HasPrefix(got, "connected clients can wait until their request timeout|session") {
		t.Error(got)
	}
	if got := concludeFrom(stop).Faults[0].GroupsAnswer(); !got.Main.IsZero() {
		t.Errorf("no group is known, but %s", got)
	}
	if got := DescribeTimeouts(concludeFrom(pause, stop, follower, pause).Faults); len(got) != 2 {
		t.Errorf("got %q, want each timeout once", got)
	}
}

func TestAnyStoppedTopicThatATestClientWritesCountsAsMeasured(t *testing.T) {
	kill := stopping(cluster.Kill, 0)
	kill.Fault.Setup = shortSetup("orders")
	kill.Outages.Spans[0].Partitions = []admin.TopicPartition{{Topic: "clicks"}, {Topic: "orders"}, {Topic: "pay"}}
	if got := kill.coverage().Long(); got != "No test client waited." {
		t.Error(got)
	}
}

func TestTheCountOfPartitionsIsMarkedBesideTheGreaterOneOfAClient(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Record)
		want   string
	}{
		"one share":  {func(*Record) {}, "; only 1 of 9 partitions failed, for 2.0 s"},
		"two shares": {func(a *Record) { a.Answer.Others.Partitions = 1 }, "; 1 of 9 partitions took no"},
	} {
		e := evidenceOf(20, changed(stopping(cluster.Kill, 0), test.change))
		e.Faults[0].Waits = []waits.Wait{waitFor(0, 2), waitFor(1, 2), waitFor(2, 2)}
		got := Conclude(e).Faults[0].Answer.String()
		if !strings.HasPrefix(got, "for writer-1, 3 partitions took no writes") || !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func stoodStill(partition int32, seconds float64) Standstill {
	return Standstill{Partition: admin.TopicPartition{Topic: "orders", Partition: partition}, From: start, To: after(seconds)}
}

func TestAStandstillLeadsTheAnswerOnlyWithoutBetterEvidence(t *testing.T) {
	for want, change := range map[string]func(*Record){
		"2 partitions got no records for 9.0 s":                func(*Record) {},
		"2 partitions have got no records for 9.0 s":           func(a *Record) { a.Standstills[0].IsOpen = true },
		"2 partitions got no records for 5.0 s to 9.0 s":       func(a *Record) { a.Standstills[0].To = after(5) },
		"writer-1 could not write for 15.0 s":                  func(a *Record) { a.Waits = []waits.Wait{waitFor(0, 15)} },
		"writes stopped for 1.0 s so far on 1 of 9 partitions": func(a *Record) { a.Answer.Since = after(19) },
	} {
		pause := stopping(cluster.Pause, 0)
		pause.Standstills = []Standstill{stoodStill(1, 9), stoodStill(2, 9)}
		change(&pause)
		if got := Conclude(evidenceOf(20, pause)).Faults[0].Answer.Main.Long(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAPartitionDoesNotGetTheStandstillOfAnother(t *testing.T) {
	pause := stopping(cluster.Pause, 0)
	pause.Standstills = []Standstill{stoodStill(1, 9)}
	const want = "writes stopped for 2.0 s on orders/0"
	if got := concludeFrom(pause).OfPartition("orders", firstPartition).Answer.Main.Long(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAClientThatWaitsBothWaysHasAStatementForEach(t *testing.T) {
	write := changed(waitFor(0, 1), func(w *waits.Wait) { w.Open = true })
	read := changed(waitFor(1, 1), func(w *waits.Wait) { w.Open, w.Does = true, waits.Read })
	other := changed(read, func(w *waits.Wait) { w.Client = "writer-2" })
	kill := faultAt(0, cluster.Kill, "broker-1", func(a *Record) { a.Waits = []waits.Wait{read, other, write} })

	var got []string
	for _, s := range Conclude(View{Step: after(5), Faults: []Record{kill}}).Waiting { // after their last report
		got = append(got, s.Long())
	}
	if want := []string{"writer-1 cannot write to orders/0", "writer-1 cannot read", "writer-2 cannot read"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
