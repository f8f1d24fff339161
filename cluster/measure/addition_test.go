package measure

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records/samples"
	"kdrill/cluster"
	"kdrill/node/client"
)

// named returns a client with settings such as "produce=orders probe=true".
func named(name, settings string) Running {
	r := Running{NodeStatus: cluster.NodeStatus{Name: name}, Settings: map[string]string{}}
	for setting := range strings.FieldsSeq(settings) {
		key, value, _ := strings.Cut(setting, "=")
		r.Settings[key] = value
	}
	return r
}

// judgeThree judges a writer of three records, and a reader that gets only the last one, after a minute.
func judgeThree(writer, reader string, isLimited bool) Verdict {
	all := []Running{named("writer", "produce=orders "+writer), named("reader", "consume=orders group.id=g "+reader)}
	j := newJudge()
	for _, r := range all {
		j.addSettings(r, all)
	}
	j.note("reader", client.Note{Run: 2, At: at(0), Group: "g", Topics: []string{"orders"}, Serves: true, Limited: isLimited})
	j.note("writer", client.Note{Run: 1, At: at(0), Sent: 3, Acked: on(client.Span{Last: 2, Offset: 2})})
	j.note("reader", client.Note{Run: 2, At: at(time.Minute), Read: on(client.Span{First: 2, Last: 2})})
	for n := range int64(3) {
		if !j.samples["writer"] {
			j.found("orders/0", n, fmt.Appendf(nil, "1 %d", n))
		}
	}
	return j.verdict(nil)
}

func TestAVerdictClaimsOnlyWhatTheAddedClientsCanShow(t *testing.T) {
	const late = `start.offsets={"orders/0":2}`
	for name, test := range map[string]struct {
		writer, reader string
		isLimited      bool
		want           string
	}{
		"a reader misses records":       {"probe=true", "", false, "inconclusive lost 0 unread 2 cluster wait 0"},
		"its group has begun later":     {"probe=true", late, false, "held lost 0 unread 0 cluster wait 0"},
		"it is slow on purpose":         {"probe=true", "", true, "held lost 0 unread unknown cluster wait 0"},
		"no writer sends probes":        {"", late, false, "held lost 0 unread 0 cluster wait unknown"},
		"the records are like a sample": {"sample={}", "", false, "inconclusive lost unknown unread unknown cluster wait unknown"},
	} {
		v := judgeThree(test.writer, test.reader, test.isLimited)
		c := v.Costs()
		got := fmt.Sprintf("%s lost %s unread %s cluster wait %s", v.Verdict, count(c.Lost), count(c.Unread), count(c.ClusterStall))
		if got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestOnlyAWriterWithACountIsFreeOfTheTimeLimit(t *testing.T) {
	until := fmt.Sprint(time.Now().Add(time.Minute).UnixMilli())
	all := []Running{named("writer-1", "produce=a count=5"), named("writer-2", "produce=a until="+until)}
	for settings, want := range map[string]string{"produce=a": until, "consume=a count=5": until, "produce=a count=5": ""} {
		added := named("", settings)
		if err := added.joinMeasurement(all); err != nil || added.Settings["until"] != want {
			t.Errorf("%s: got the limit %q, %v; want %q", settings, added.Settings["until"], err, want)
		}
	}
}

func TestAFurtherWriterTakesNoTrafficFromItsPeer(t *testing.T) {
	peer := named("writer-1", "produce=a command.config=login rate=3 count=5 sample={} probe=true")
	c := Client{Produce: []string{"a"}, Rate: 7, skipsProbes: true}
	got := fmt.Sprint(peer.sharedSettings(c, Running{Settings: c.configuration()}))
	if want := "map[command.config:login produce:a rate:7]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestACountIsAWholeNumber(t *testing.T) {
	for text, want := range map[string]Count{"500": 500, "5,000": 5000, "1,5": 0, "0": 0, "-1": 0, "10000001": 0, "many": 0} {
		var got Count
		if err := got.UnmarshalText([]byte(text)); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %d, %v; want %d", text, got, err, want)
		}
	}
}

func TestAnAdditionBecomesTheSettingsOfItsClient(t *testing.T) {
	for _, test := range []struct {
		addition       Addition
		line, settings string // the settings without the time, and "probes" if the writer also sends probes
	}{
		{Addition{IsWriter: true}, " --writer", "produce=a rate=50 until probes"},
		{Addition{IsWriter: true, Rate: 5}, " --writer --rate 5/s", "produce=a rate=5 until"},
		{Addition{IsWriter: true, Count: 9}, " --writer --count 9", "count=9 produce=a rate=50"},
		{Addition{}, "", "consume=a group.id=a.readers until"},
		{Addition{Rate: 5, Group: "g"}, " --rate 5/s --group g", "consume=a group.id=g max.rate=5 until"},
		{Addition{FromBeginning: true}, " --from-beginning", "consume=a group.id=a.readers until"},
	} {
		test.addition.Topic = "a"
		c, err := ByHand{Limit: time.Hour}.describeClient(t.Context(), test.addition)
		var words []string
		for _, key := range []string{"count", "consume", "group.id", "max.rate", "produce", "rate"} {
			if value := c.configuration()[key]; value != "" {
				words = append(words, key+"="+value)
			}
		}
		if !c.Until.IsZero() {
			words = append(words, "until")
		}
		if c.writesTestRecords() && !c.skipsProbes {
			words = append(words, "probes")
		}

		line, settings := strings.TrimPrefix(test.addition.Line().String(), "kdrill client add a"), strings.Join(words, " ")
		if err != nil || line != test.line || settings != test.settings {
			t.Errorf("got %q with %q, %v; want %q with %q", line, settings, err, test.line, test.settings)
		}
	}
}

func TestOnlyAClientWithKnownWorkCanBeRepeated(t *testing.T) {
	writer := func(rate int, sample string) cluster.NodeStatus {
		n := cluster.NodeStatus{Writes: []string{"a"}}
		n.Traffic.Rate, n.Traffic.Sample = rate, sample
		return n
	}
	for _, test := range []struct {
		client cluster.NodeStatus
		want   string
	}{
		{cluster.NodeStatus{Group: "g", Traffic: cluster.Traffic{Reads: "a,b"}}, "kdrill client add a --group g"},
		{writer(5, ""), "kdrill client add a --writer --rate 5/s"},
		{writer(5, `{"value":"v"}`), "kdrill client add a --writer --rate 5/s --value v"},
		{writer(5, "{"), ""},
		{writer(0, ""), ""},
		{cluster.NodeStatus{Traffic: cluster.Traffic{Rate: 5}}, ""},
	} {
		if a, isKnown := AdditionLike(test.client); isKnown != (test.want != "") || isKnown && a.Line().String() != test.want {
			t.Errorf("got %s, %v; want %q", a.Line(), isKnown, test.want)
		}
	}
}

func TestASampleMustNotLookLikeATestRecord(t *testing.T) {
	if err := (Addition{Sample: &samples.Sample{Value: "test record {{counter}} (run 7)"}}).Check(); err == nil {
		t.Error("got no error")
	}
}

func TestOnlyAnEndedClientWithTheSameWorkIsStartedAgain(t *testing.T) {
	counted := map[string]string{"count": "5"}
	for name, test := range map[string]struct {
		client Client
		state  cluster.State
		peer   string
		want   bool
	}{
		"stopped":             {state: cluster.Stopped, peer: "rate=3 probe=true", want: true},
		"killed":              {state: cluster.Exited, want: true},
		"it runs":             {state: cluster.Serving},
		"the same rate":       {client: Client{Rate: 3}, state: cluster.Stopped, peer: "rate=3", want: true},
		"another rate":        {client: Client{Rate: 4}, state: cluster.Stopped, peer: "rate=3"},
		"that, with probes":   {client: Client{Rate: 3}, state: cluster.Stopped, peer: "rate=3 probe=true"},
		"it has a count":      {state: cluster.Stopped, peer: "count=5"},
		"the new one has one": {client: Client{traffic: counted}, state: cluster.Stopped},
	} {
		peer := named("writer-1", test.peer)
		peer.State = test.state
		if got := test.client.replaces(peer); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}

	if c := (Client{skipsProbes: true}); c.canWriteLike(named("", "acks=0")) || !c.canWriteLike(named("", "count=5")) {
		t.Error("a writer with its own traffic should take any settings but acks=0")
	}
}

func TestAMemberJoinsOnlyWithSettingsThatItsGroupAllows(t *testing.T) {
	limited := map[string]string{"max.rate": "5"}
	for name, test := range map[string]struct {
		isDemo bool
		client Client
		peer   string
		want   string
	}{
		"a slow one":           {client: Client{traffic: limited}, want: "map[consume:a max.rate:5]"},
		"from the beginning":   {client: Client{fromBeginning: true}, want: "offsets"},
		"a slow copier":        {client: Client{traffic: limited}, peer: "to=b", want: "take no rate"},
		"a copier":             {peer: "to=b", want: "map[consume:a to:b]"},
		"a slow one in demo":   {isDemo: true, client: Client{traffic: limited}, want: "take no rate"},
		"the demo has no time": {isDemo: true, peer: "until=1", want: "map[consume:a]"},
		"the time is over":     {peer: "until=1", want: "has reached its time limit"},
	} {
		peer := named("consumer-1", "consume=a "+test.peer)
		added, err := Team{demo: test.isDemo}.newMember(test.client, peer, []Running{peer})
		if got := fmt.Sprint(added.Settings, err); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}

	added := named("", "produce=a")
	if err := added.joinMeasurement([]Running{named("writer-1", "produce=a count=5")}); err != nil {
		t.Errorf("beside a writer with a count: %v", err)
	}
}

func TestTheLimitsOfAClientAreNamed(t *testing.T) {
	for settings, want := range map[string]string{"": "", "max.rate=5 count=1": ", at most 5 records a second, and stops after 1 record"} {
		if got := named("", settings).describeLimits(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := named("", "rate=5").describeWholeRate() + DescribeDefaultRate(0); !strings.HasSuffix(got, "per partition") || got[0] == ':' {
		t.Errorf("without the number of partitions, got %q", got)
	}
}

func TestAClientMayEndAtItsCountOrItsTime(t *testing.T) {
	exit := []admin.Event{{At: at(time.Minute), Subject: "writer", By: cluster.Itself, Detail: admin.Exited{How: "status 0"}}}
	complete := named("writer", "count=5")
	complete.Traffic.IsComplete = true
	for name, test := range map[string]struct {
		client    Running
		isTooSoon bool
	}{
		"at its count":    {complete, false},
		"at its time":     {named("writer", fmt.Sprint("until=", at(time.Minute).UnixMilli())), false},
		"before its time": {named("writer", fmt.Sprint("until=", at(time.Hour).UnixMilli())), true},
	} {
		j := newJudge()
		j.ended(test.client, exit)
		if got := fmt.Sprint(j.verdict(nil)); strings.Contains(got, "exited on its own") != test.isTooSoon {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

func TestAnAdditionKnowsItsDurationOnlyWithARate(t *testing.T) {
	for rate, want := range map[Rate]time.Duration{0: 0, 50: 20 * time.Second} {
		if got := (Addition{Count: 1000, Rate: rate}).Duration(); got != want {
			t.Errorf("rate %d: got %v, want %v", rate, got, want)
		}
	}
}

func TestACountMayHaveCommasBetweenThousands(t *testing.T) {
	for text, want := range map[string]Count{"5000": 5000, "5,000": 5000, "50,00": 0} {
		var got Count
		if err := got.UnmarshalText([]byte(text)); got != want || (err == nil) != (want > 0) {
			t.Errorf("%q: got %d, %v", text, got, err)
		}
	}
}

func TestOnlyAWriterWithoutASampleWritesTestRecords(t *testing.T) {
	for sample, want := range map[string]bool{"": true, `{"value":"v"}`: false} {
		c := Client{Produce: []string{"orders"}, traffic: map[string]string{cluster.SampleSetting: sample}}
		if got := c.writesTestRecords(); got != want {
			t.Errorf("sample %q: got %v", sample, got)
		}
	}
}

func TestAFurtherWriterKeepsItsOwnRateOnlyWithoutProbes(t *testing.T) {
	peer := named("writer-1", "produce=orders rate=50")
	for want, c := range map[string]Client{
		"50": {Produce: []string{"orders"}},
		"7":  {Produce: []string{"orders"}, skipsProbes: true},
	} {
		if got := peer.sharedSettings(c, named("", "rate=7"))["rate"]; got != want {
			t.Errorf("got the rate %s, want %s", got, want)
		}
	}
}

func TestAGroupWithOffsetsCannotStartFromTheBeginning(t *testing.T) {
	peers := []Running{named("consumer-1", "consume=orders group.id=billing")}
	_, err := Team{}.startBeside(t.Context(), Client{Consume: []string{"orders"}, fromBeginning: true}, Running{}, peers)
	if err == nil || !strings.Contains(err.Error(), "billing") {
		t.Errorf("got %v", err)
	}
}
