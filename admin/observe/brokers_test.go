package observe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/findings"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/listing"
	"kdrill/admin/observe/history"
	"kdrill/admin/phrases"
	"kdrill/admin/values/zkstate"
)

// ledger is the topic of a [shift].
const ledger = "ledger"

// ledgerLog is the state of one partition in the cluster.
type ledgerLog struct {
	leader, epoch int32
	isr           []int32
	end           int64
	hidden        int64   // records that the high watermark does not cover yet
	starts        []int64 // the first offset of each epoch
}

// shift plays three brokers and a topic with three partitions through a world, without a network.
type shift struct {
	w       *world
	now     time.Time
	topicID byte
	logs    [3]ledgerLog
	gone    []int32
	silent  []int32
	commit  *admin.GroupLag // of the group audit, which has no members
	configs map[string]string

	hasNoEpochAPI bool

	last       *admin.Snapshot
	events     []string
	everUrgent []string
}

func newShift() *shift {
	s := &shift{now: time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC), topicID: 1, configs: map[string]string{}}
	for i := range s.logs {
		s.logs[i] = ledgerLog{leader: int32(i + 1), isr: []int32{1, 2, 3}, end: 500, starts: []int64{0}}
	}
	s.reopen(nil)
	s.wait(2)
	return s
}

// reopen replaces the observer by a new one.
func (s *shift) reopen(recorded *admin.Snapshot) {
	s.w = newWorld(kclient.Config{})
	s.w.Observed = s.now
	s.w.recorded = recorded
	s.w.quorum.controller = 1
	s.last = nil
}

// readLater reads the cluster once after a pause, with only the last reading as history.
func (s *shift) readLater(pause time.Duration) {
	s.now = s.now.Add(pause)
	s.reopen(s.last)
	s.wait(1)
}

// elect gives a partition a new leader, whose log has an end.
func (s *shift) elect(partition int, leader int32, end int64, isr ...int32) {
	l := &s.logs[partition]
	for i := range l.starts {
		l.starts[i] = min(l.starts[i], end)
	}
	*l = ledgerLog{leader: leader, epoch: l.epoch + 1, isr: isr, end: end, starts: append(l.starts, end)}
}

func (s *shift) wait(seconds int) {
	for range seconds {
		s.now = s.now.Add(time.Second)
		s.read()
	}
}

func (s *shift) metadata() *kmsg.MetadataResponse {
	resp := kmsg.NewPtrMetadataResponse()
	for id := int32(1); id <= 3; id++ {
		if !slices.Contains(s.gone, id) {
			resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id})
		}
	}
	t := kmsg.MetadataResponseTopic{Topic: new(ledger), TopicID: [16]byte{s.topicID}}
	for i, l := range s.logs {
		first := int32(i)
		t.Partitions = append(t.Partitions, kmsg.MetadataResponseTopicPartition{
			Partition: first, Leader: l.leader, LeaderEpoch: l.epoch, ISR: l.isr,
			Replicas: []int32{first + 1, (first+1)%3 + 1, (first+2)%3 + 1},
		})
	}
	resp.Topics = append(resp.Topics, t)
	return resp
}

func (s *shift) read() {
	w := s.w
	w.applyMetadata(s.metadata(), s.now)
	w.Topic(ledger).MinISR = 2
	for id, b := range w.Brokers {
		b.Error = ""
		if slices.Contains(s.silent, id) {
			b.Error = "did not answer within 900 ms"
			history.NoteFailure(b, s.now)
		} else {
			b.Answered = s.now
		}
	}
	s.readGroup()
	for i, l := range s.logs {
		if w.MayAnswer(l.leader) {
			at := admin.TopicPartition{Topic: ledger, Partition: int32(i)}
			listed := listoffsets.Result{TopicPartition: at, Offset: l.end - l.hidden, LeaderEpoch: l.epoch}
			w.applyListed(listed, latest, s.now.Add(time.Millisecond))
		}
	}
	w.resume(s.now)
	s.readConfigs()
	s.answerEpochs()
	s.answerEpochs()
	s.judge()
}

func (s *shift) readGroup() {
	var groups []admin.Group
	if s.commit != nil {
		groups = append(groups, admin.Group{ID: "audit", Type: admin.Classic, State: "Empty", Partitions: []admin.GroupLag{*s.commit}})
	}
	s.w.groupHistory.Apply(3, groups, true, s.now)
}

func (s *shift) readConfigs() {
	resource := kmsg.DescribeConfigsResponseResource{ResourceName: ledger}
	resource.Configs = []kmsg.DescribeConfigsResponseResourceConfig{{Name: "flush.ms", Source: kmsg.ConfigSourceDefaultConfig}}
	for name, value := range s.configs {
		config := kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDynamicTopicConfig}
		resource.Configs = append(resource.Configs, config)
	}
	s.w.applyTopicConfigs(&kmsg.DescribeConfigsResponse{Resources: []kmsg.DescribeConfigsResponseResource{resource}}, nil, s.now)
}

func (s *shift) answerEpochs() {
	for _, queries := range s.w.checkLosses(s.now) {
		for _, q := range queries {
			l := s.logs[q.Partition]
			end := append(slices.Clone(l.starts), l.end)[q.Epoch+1]
			if s.hasNoEpochAPI {
				end = -1
			}
			q.LeaderEpoch = l.epoch
			s.w.partitionHistory.ApplyEpochEnds([]history.EpochQuery{q}, map[admin.TopicPartition]int64{q.TopicPartition: end}, s.now)
		}
	}
	s.w.checkLosses(s.now)
}

func (s *shift) judge() {
	next := s.w.snapshot(s.now)
	s.w.judgement = findings.Judge(next, s.w.judgement)
	next.Judgement = s.w.judgement
	for _, e := range diff.Between(s.last, next) {
		tag, subject, change, note := phrases.EventColumns(e)
		s.events = append(s.events, strings.TrimSpace(strings.Join([]string{tag, subject, change, note}, " ")))
	}
	for _, f := range next.Judgement.Findings {
		if f.Urgent {
			s.everUrgent = append(s.everUrgent, f.Key())
		}
	}
	s.last = next
}

// found returns the findings about partitions and brokers, the urgent ones with an exclamation mark.
func (s *shift) found() string {
	var lines []string
	for _, f := range listing.Lines(&s.last.Judgement) {
		mark := ""
		if f.Urgent {
			mark = "!"
		}
		if !f.Kind.OfGroup() {
			lines = append(lines, fmt.Sprintf("%s%s %s", mark, f.Key(), f.Summary))
		}
	}
	return strings.Join(lines, "\n")
}

// dropFrom removes a follower from the ISR of the partitions that others lead.
func (s *shift) dropFrom(broker int32) {
	for i := range s.logs {
		if l := &s.logs[i]; l.leader != broker {
			l.isr = slices.DeleteFunc(slices.Clone(l.isr), func(id int32) bool { return id == broker })
		}
	}
}

func (s *shift) cutOff(broker int32) {
	s.dropFrom(broker)
	s.logs[broker-1].isr = []int32{broker}
}

func (s *shift) heal() {
	for i := range s.logs {
		s.logs[i].isr = []int32{1, 2, 3}
	}
}

// restart plays a controlled shutdown, a start, and the election of the preferred leader.
func (s *shift) restart(broker int32) {
	own := int(broker - 1)
	s.elect(own, broker%3+1, s.logs[own].end, 1, 2, 3)
	s.dropFrom(broker)
	s.wait(1)
	s.silent = []int32{broker}
	s.wait(2)
	s.gone = s.silent
	s.wait(40)
	s.gone = nil
	s.silent = nil
	s.wait(20)
	s.heal()
	s.wait(5)
	s.elect(own, broker, s.logs[own].end, 1, 2, 3)
	s.wait(5)
}

func (s *shift) commitAt(offset int64, epoch int32) {
	s.commit = &admin.GroupLag{Topic: ledger, Committed: offset, LeaderEpoch: epoch, End: -1, Lag: -1}
}

func (s *shift) markLate(times int, links ...history.ReplicaLink) {
	for range times {
		s.w.brokerHistory.NoteLate(links, s.now)
		s.wait(3)
	}
}

func replicaLink(leader, follower int32) history.ReplicaLink {
	return history.ReplicaLink{Leader: leader, Follower: follower}
}

func (s *shift) answerIn(broker int32, milliseconds ...time.Duration) {
	for i := range history.MaxResponses {
		for id, b := range s.w.Brokers {
			took := time.Millisecond
			if id == broker {
				took *= milliseconds[i%len(milliseconds)]
			}
			s.w.brokerHistory.NoteResponse(b, took)
		}
	}
	s.wait(1)
}

// fill lets the disk of broker-2, which has 100 GB, change by some GB each minute.
func (s *shift) fill(usedGB float64, minutes int, growth func(minute int) float64) {
	for minute := range minutes {
		usedGB += growth(minute)
		b := s.w.Broker(2)
		b.Volume = admin.Volume{Total: 100e9, Usable: int64((100 - usedGB) * 1e9), Logs: int64(usedGB * 1e9)}
		b.LogBytesAt = s.now
		b.History.Disk = history.AddDiskUsage(b.History.Disk, admin.DiskUsage{At: s.now, Volume: b.Volume})
		s.wait(60)
	}
}

const lost400 = "!truncated:ledger/0 at least 400 acknowledged records are lost"

var brokerIncidents = map[string]struct {
	play func(*shift)
	want string
}{
	"an unclean election": {func(s *shift) { s.elect(0, 2, 100, 2, 3) }, lost400},
	"the log has grown again before the next job": {func(s *shift) {
		s.elect(0, 2, 100, 2, 1, 3)
		s.logs[0].end = 9000
		s.readLater(3 * time.Hour)
	}, lost400},
	"a job in between found the partition offline": {func(s *shift) {
		s.elect(0, -1, 500, 1)
		s.readLater(time.Minute)
		s.elect(0, 2, 100, 1, 2, 3)
		s.readLater(time.Minute)
		s.readLater(time.Minute)
	}, lost400},
	"empty disks": {func(s *shift) {
		s.elect(0, 1, 0, 1, 2, 3)
		s.elect(1, 2, 0, 1, 2, 3)
	}, "!truncated:ledger at least 1,000 acknowledged records are lost, in 2 partitions"},
	"a service without epoch ends": {func(s *shift) {
		s.hasNoEpochAPI = true
		s.elect(0, 2, 100, 1, 2, 3)
		s.wait(35)
	}, lost400},
	"only a commit remembers": {func(s *shift) {
		s.commitAt(500, 0)
		s.elect(0, 2, 100, 1, 2, 3)
		s.reopen(nil)
	}, lost400},
	"a commit without an epoch": {func(s *shift) {
		s.commitAt(500, -1)
		s.elect(0, 2, 100, 1, 2, 3)
		s.reopen(nil)
	}, "truncated:ledger/0 the commit of audit is 400 beyond the log's records"},
	"a commit whose records were overwritten": {func(s *shift) {
		s.commitAt(500, 0)
		s.elect(0, 2, 100, 1, 2, 3)
		s.logs[0].end = 9000
		s.reopen(nil)
	}, "truncated:ledger/0 the commit of audit is 400 beyond the log's records"},
	"a console that was opened while the partition was offline": {func(s *shift) {
		s.elect(0, -1, 500, 1)
		s.reopen(nil)
		s.wait(1)
		s.elect(0, 2, 100, 1, 2, 3)
	}, "truncated:ledger/0 an unclean election may have lost records"},
	"a leader is cut off": {
		func(s *shift) { s.cutOff(2) },
		"!isolated:broker-2 it is cut off from broker-1 and broker-3; 1 partition refuses writes",
	},
	"a follower stays behind": {func(s *shift) {
		s.dropFrom(3)
		s.wait(30)
	}, "slow:broker-3 it runs, but is out of sync in 2 partitions"},
	"a follower keeps dropping out": {func(s *shift) {
		for range 4 {
			s.dropFrom(3)
			s.wait(5)
			s.heal()
			s.wait(10)
		}
	}, "flapping:broker-3 it dropped out of the ISR 4 times in 1 min"},
	"a link keeps failing, seen by jobs": {func(s *shift) {
		for range 3 {
			s.cutOff(3)
			s.readLater(time.Minute)
			s.heal()
			s.readLater(time.Minute)
		}
	}, "!flapping:broker-3 it dropped out of the ISR 3 times in 5 min"},
	"a broker hangs": {func(s *shift) {
		s.silent = []int32{2}
		s.wait(31)
	}, "!down:broker-2 it does not answer; it still leads 1 partition"},
	"a broker is gone": {func(s *shift) {
		s.gone = []int32{1}
		s.dropFrom(1)
		s.elect(0, -1, 500, 1)
	}, "!down:broker-1 it is no longer registered; 1 partition is offline"},
	"replication is late": {
		func(s *shift) { s.markLate(3, replicaLink(1, 2), replicaLink(2, 1), replicaLink(2, 3)) },
		"slow:broker-2 replication is late, and writes with acks=all wait for it",
	},
	"a broker lacks processor time": {
		func(s *shift) { s.answerIn(3, 2, 300, 400) },
		"slow:broker-3 it answers in 305 ms, the others within 5 ms",
	},
	"a disk fills": {
		func(s *shift) { s.fill(50, 10, func(int) float64 { return 1 }) },
		"full:broker-2 its disk is 60 % full, 40 GB are free, 40 min",
	},
	"a full disk fills": {
		func(s *shift) { s.fill(87, 3, func(int) float64 { return 1 }) },
		"!full:broker-2 its disk is 90 % full, 10 GB are free, 10 min",
	},
}

func TestIncidentsOfPartitionsAndBrokersGetOneFinding(t *testing.T) {
	t.Parallel()
	for name, c := range brokerIncidents {
		s := newShift()
		c.play(s)
		s.wait(1)
		if got := s.found(); !strings.HasPrefix(got, c.want) || strings.Contains(got, "\n") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

var healthyBrokers = map[string]func(*shift){
	"two rolling restarts": func(s *shift) {
		for i := range int32(6) {
			s.restart(i%3 + 1)
		}
	},
	"a high watermark that is lower after a clean election": func(s *shift) {
		s.elect(0, 2, 500, 1, 2, 3)
		s.logs[0].hidden = 50
		s.wait(60)
	},
	"the same without epoch ends": func(s *shift) {
		s.hasNoEpochAPI = true
		s.elect(0, 2, 500, 1, 2, 3)
		s.logs[0].hidden = 50
		s.wait(10)
		s.logs[0].hidden = 0
	},
	"a recreated topic": func(s *shift) {
		s.topicID++
		s.logs[0].end = 3
	},
	"a recreated topic, seen by a job": func(s *shift) {
		s.topicID++
		s.elect(0, 2, 3, 1, 2, 3)
		s.readLater(time.Hour)
	},
	"a commit just after the end": func(s *shift) {
		s.commitAt(501, 0)
		s.elect(0, 2, 500, 1, 2, 3)
	},
	"a follower has caught up and was elected between two jobs": func(s *shift) {
		s.dropFrom(2)
		s.wait(1)
		s.elect(0, 2, 500, 2)
		s.heal()
		s.readLater(time.Minute)
	},
	"a far broker":         func(s *shift) { s.answerIn(3, 300, 320, 410) },
	"a computer has slept": func(s *shift) { s.answerIn(3, 1, 1, 1, 1, 60_000) },
	"one late follower":    func(s *shift) { s.markLate(2, replicaLink(1, 2)) },
	"retention frees the disk": func(s *shift) {
		s.fill(50, 30, func(minute int) float64 { return []float64{0.2, 0.2, 0.2, 0.2, -0.8}[minute%5] })
	},
}

func TestHealthyPartitionsAndBrokersStayCalm(t *testing.T) {
	t.Parallel()
	for name, play := range healthyBrokers {
		s := newShift()
		play(s)
		s.wait(40)
		if got := s.found(); got != "" || len(s.everUrgent) > 0 {
			t.Errorf("%s: %q; urgent at some time: %v", name, got, slices.Compact(s.everUrgent))
		}
	}
}

func TestOnlyDropsWithoutAnOrderAreFlapping(t *testing.T) {
	t.Parallel()
	for target, isFlapping := range map[int32]bool{3: false, -1: false, 4: true} {
		s := newShift()
		for range 4 {
			fault := admin.OrderedFault{Broker: target, From: s.now}
			s.dropFrom(3)
			s.wait(5)
			s.heal()
			s.wait(1)
			fault.To = s.now
			s.w.brokerHistory.MarkOrderedDrops([]admin.OrderedFault{fault})
			s.wait(10)
		}
		if got := s.found(); strings.Contains(got, "flapping") != isFlapping {
			t.Errorf("faults of broker %d: %q", target, got)
		}
	}
}

func TestASlowBrokerKeepsTheBlameWhenAnotherOneStops(t *testing.T) {
	t.Parallel()
	s := newShift()
	s.markLate(3, replicaLink(1, 2), replicaLink(2, 1), replicaLink(2, 3), replicaLink(3, 2))
	s.silent = []int32{3}
	s.wait(1)
	if got := s.found(); !strings.Contains(got, "slow:broker-2") || strings.Contains(got, "slow:broker-1") {
		t.Error(got)
	}
}

func TestOneLateResponseIsNotUrgentWhileAnotherBrokerIsCutOff(t *testing.T) {
	t.Parallel()
	s := newShift()
	s.cutOff(2)
	s.silent = []int32{3}
	s.wait(1)
	if got := s.found(); !strings.Contains(got, "down:broker-3") || strings.Contains(got, "!down") {
		t.Error(got)
	}
}

func TestAConsoleBlamesNoFollowerBeforeAllBrokersHaveAnswered(t *testing.T) {
	t.Parallel()
	s := newShift()
	s.logs[1].isr = []int32{2}
	s.reopen(nil)
	s.wait(1)
	first := *s.last
	first.Brokers = slices.Clone(first.Brokers)
	first.Brokers[0].Answered = time.Time{}
	if got := findings.Judge(&first, admin.Judgement{}).Findings; len(got) != 1 || got[0].Key() != "refused:ledger" {
		t.Errorf("before broker-1 has answered: %v", got)
	}
	if got := s.found(); !strings.HasPrefix(got, "!isolated:broker-2") {
		t.Errorf("afterwards: %s", got)
	}
}

func TestALaterElectionDoesNotTurnAStaleCommitIntoALoss(t *testing.T) {
	t.Parallel()
	s := newShift()
	s.commitAt(800, 0)
	s.wait(2)
	s.elect(0, 2, 500, 1, 2, 3)
	s.readLater(time.Minute)
	if got := s.found(); !strings.HasPrefix(got, "truncated:ledger/0 the commit of audit is 300 beyond") || len(s.everUrgent) > 0 {
		t.Errorf("%q; urgent: %v", got, s.everUrgent)
	}
}

func TestTheTimelineNamesALossAndTheChangeBeforeIt(t *testing.T) {
	t.Parallel()
	s := newShift()
	s.logs[0].isr = []int32{1}
	s.wait(1)
	s.events = nil
	s.configs["unclean.leader.election.enable"] = "true"
	s.wait(5)
	s.elect(0, 2, 100, 2)
	s.wait(2)
	s.heal()
	s.wait(1)
	want := []string{
		"config ledger unclean.leader.election.enable: default -> true",
		"lead ledger/0 broker-1 -> broker-2 epoch 0 -> 1",
		"isr ledger/0 1 -> 2 broker-1 is out of sync, broker-2 leads, but was not in the last known ISR; " +
			"the partition has lost records",
		"lost ledger/0 lost at least 400 acknowledged records the end went back from at least 500 to 100 under broker-2",
		"isr ledger/0 2 -> 1,2,3 broker-1, broker-3 are back in sync; the partition has lost records",
	}
	if !slices.Equal(s.events, want) {
		t.Errorf("the timeline has\n%s", strings.Join(s.events, "\n"))
	}
	want = []string{
		"ledger/0: the end went back from at least 500 to 100, when broker-2 became the leader although it was not in sync",
		"unclean.leader.election.enable of ledger was changed from default to true, within the last 8 s.",
	}
	if f := s.last.Judgement.Find(admin.Truncated, "ledger/0"); f == nil || !slices.Equal(f.Evidence, want) {
		t.Errorf("%+v", f)
	}
	s.readLater(2 * admin.TruncationsKept)
	if got := s.found(); got != "" {
		t.Errorf("hours later: %s", got)
	}
}

func TestChangesOfBrokerConfigsContainNoSecrets(t *testing.T) {
	t.Parallel()
	w := newWorld(kclient.Config{})
	h := &w.configHistory
	for round, value := range []string{"first", "hunter2"} {
		var configs []kmsg.DescribeConfigsResponseResourceConfig
		add := func(name, value string, sensitive bool) {
			configs = append(configs, kmsg.DescribeConfigsResponseResourceConfig{
				Name: name, Value: &value, IsSensitive: sensitive, Source: kmsg.ConfigSourceDynamicBrokerConfig,
			})
		}
		add("plugin.credential", value, true)
		add("plugin.password", value, false)
		add("plugin.url", "https://"+value+".example/path", false)
		add("num.io.threads", fmt.Sprint(8-7*round), false)
		resp := &kmsg.DescribeConfigsResponse{Resources: []kmsg.DescribeConfigsResponseResource{{Configs: configs}}}
		w.applyBrokerConfigs(2, false, resp, time.Unix(int64(round), 0))
	}
	var got []string
	var s admin.Snapshot
	h.AddTo(&s)
	for _, c := range s.ConfigChanges {
		before, after := phrases.ChangedValues(c)
		got = append(got, fmt.Sprintf("%s %s: %s, %s", c.Name, c.Config, before, after))
	}
	want := []string{"broker-2 num.io.threads: 8, 1", "broker-2 plugin.url: a value, a new value"}
	if !slices.Equal(got, want) || strings.Contains(fmt.Sprint(h), "hunter2") {
		t.Errorf("%q from %v", got, s.ConfigSets)
	}
}

func TestASilentLeaderIsUrgentAtOnceWithoutZooKeeper(t *testing.T) {
	s := newShift()
	s.w.ofClient.found = zkstate.Found{Address: "zk:2181", State: zkstate.FoundWithoutQuorum}
	s.silent = []int32{2}
	s.wait(5)
	for _, f := range s.last.Judgement.Findings {
		if f.Kind == admin.Down && f.Urgent && !strings.Contains(strings.Join(f.Evidence, " "), "only this computer") {
			return
		}
	}
	t.Errorf("%+v", s.last.Judgement.Findings)
}
