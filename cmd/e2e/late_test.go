package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// TestALateObserverAgreesWithTheRecording plays random faults and planned changes. Commands without a recording then look back, and the
// timeline of the supervisor is their witness. LATE_SCENES sets the number of scenes, and STATE_ENGINE works as for
// [TestStatesAgreeWithAClient].
func TestALateObserverAgreesWithTheRecording(t *testing.T) {
	need.Long(t, "a series of faults")
	scenes, _ := strconv.Atoi(os.Getenv("LATE_SCENES"))
	for i, mode := range []string{"zookeeper", "kraft"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			chance := rand.New(rand.NewPCG(seed.New(t), uint64(i)))
			trial := newLateTrial(t, mode)
			for range max(scenes, 4) {
				trial.playScene(chance)
			}
			trial.checkAbsences()
		})
	}
}

// latePartitions gives each of the four brokers two partitions of a topic.
const latePartitions = 8

// lateWriters returns the timestamp of a record in each topic, given its time and its number. A zero time writes none.
var lateWriters = map[string]func(now time.Time, n int) time.Time{
	"steady":   func(now time.Time, _ int) time.Time { return now },
	"appended": func(now time.Time, _ int) time.Time { return now }, // with LogAppendTime
	"behind":   func(now time.Time, _ int) time.Time { return now.Add(-40 * time.Second) },
	"ahead":    func(now time.Time, _ int) time.Time { return now.Add(time.Minute) },
	"replayed": func(now time.Time, n int) time.Time { return now.Add(-48*time.Hour + time.Duration(n)*time.Second) },
	"bursty":   func(now time.Time, n int) time.Time { return map[bool]time.Time{true: now}[n%60 < 8] },
	"idle":     func(now time.Time, n int) time.Time { return map[bool]time.Time{true: now}[n == 0] },
}

type lateTrial struct {
	*localCluster
	bootstrap string
	began     time.Time
	dated     int // brokers that were down, and got an exact time
	asked     int
}

func newLateTrial(t *testing.T, mode string) *lateTrial {
	r := &lateTrial{localCluster: &localCluster{prepare(t)}, began: time.Now()}
	engine := cmp.Or(os.Getenv("STATE_ENGINE"), "embedded")
	if engine == "apache" {
		r.Run("engine", "add", need.Kafka(t, map[string]string{"zookeeper": need.Kafka3, "kraft": need.Kafka4}[mode]))
	}
	r.Run("up", "--wait", "--mode", mode, "--engine", engine, "--brokers", "4", "--coordinators", "1")
	r.bootstrap = strings.Join(r.Status().Bootstrap, ",")
	for topic := range lateWriters {
		timestamps := map[bool]string{true: "LogAppendTime", false: "CreateTime"}[topic == "appended"]
		r.Run("topic", "create", topic, "--partitions", strconv.Itoa(latePartitions), "--replication-factor", "3",
			"--config", "message.timestamp.type="+timestamps)
	}

	ctx, cancel := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	client := dial(t, r.Status().Bootstrap, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(time.Second/4))
	writing.Go(func() { writeLate(ctx, client) })
	t.Cleanup(func() {
		cancel()
		writing.Wait()
	})
	r.pass(20 * time.Second)
	return r
}

func writeLate(ctx context.Context, client *kgo.Client) {
	ticks := time.NewTicker(time.Second / 4)
	defer ticks.Stop()
	for n := 0; ctx.Err() == nil; n++ {
		now := <-ticks.C
		for topic, timeOf := range lateWriters {
			for partition := range int32(latePartitions) {
				if at := timeOf(now, n); !at.IsZero() {
					client.TryProduce(ctx, &kgo.Record{Topic: topic, Partition: partition, Timestamp: at, Value: []byte("v")}, nil)
				}
			}
		}
	}
}

// pass lets the writers fill the logs for some time.
func (r *lateTrial) pass(d time.Duration) {
	select {
	case <-time.After(d):
	case <-r.T.Context().Done():
	}
}

// ask runs a command on a computer that knows nothing of the cluster.
func (r *lateTrial) ask(result any, args ...string) {
	out, errText, _ := prepare(r.T).Try(append(args, "--bootstrap-server", r.bootstrap, "-o", "json")...)
	if err := json.Unmarshal([]byte(out), result); err != nil {
		r.T.Fatalf("%v: %v: %s%s", args, err, out, errText)
	}
}

func (r *lateTrial) playScene(chance *rand.Rand) {
	broker := admin.NodeName(1 + chance.Int32N(4))
	verb := []string{"kill", "kill", "pause", "stop", "move"}[chance.IntN(5)]
	r.T.Log(time.Now().Format(time.TimeOnly), verb, broker)
	if verb == "move" {
		r.Run("topic", "move", "steady", "--off", strings.TrimPrefix(broker, "broker-"), "--yes")
		r.pass(10 * time.Second)
		return
	}

	failed := time.Now()
	r.Run(verb, broker, "--yes")
	r.checkDown(broker, failed, time.Now())
	r.Run("heal")
	eventually(r.T, "the cluster has recovered", func() bool { return !strings.Contains(r.Run("faults", "-o", "json"), `"state":"open"`) })
	r.pass(6 * time.Second)
	if chance.IntN(4) > 0 {
		_, _, _ = r.Try("elect", "--yes") // the controller may have been quicker
	}
	r.pass(10 * time.Second)
}

// checkDown requires that a first call of status gives no wrong time for a broker that failed between two times.
func (r *lateTrial) checkDown(broker string, from, to time.Time) {
	hasLeft := func(e admin.Event) bool { return e.Kind() == admin.KindSession && e.Subject == broker }
	eventually(r.T, "the broker has left the cluster", func() bool { return slices.ContainsFunc(r.Events(from), hasLeft) })
	r.pass(10 * time.Second)
	var status struct{ Findings []admin.Finding }
	r.ask(&status, "status")
	i := slices.IndexFunc(status.Findings, func(f admin.Finding) bool { return f.Kind == admin.Down && f.Subject == broker })
	if i < 0 {
		r.T.Fatalf("%s is not down: %+v", broker, status.Findings)
	}

	began := status.Findings[i].Beginning()
	r.T.Logf("%s failed at %s; status has %+v, %q", broker, from.Format("15:04:05.0"), began, status.Findings[i].Evidence)
	if !fits(began, from, to) {
		r.T.Errorf("%s failed at %s, but status has %+v", broker, from, began)
	}
	r.asked++
	if began.IsExact() {
		r.dated++
	}
}

// fits reports whether a beginning allows for a true time in a range.
func fits(b admin.Beginning, from, to time.Time) bool {
	if b.IsExact() {
		return b.At().After(from.Add(-admin.ExactWithin)) && b.At().Before(to.Add(admin.ExactWithin))
	}
	return !b.Earliest.After(to) && !b.Latest.Before(from)
}

func (r *lateTrial) checkAbsences() {
	var listed []history.Entry
	r.ask(&listed, "faults", "--since", "1h")
	events := r.Events(r.began)
	found := 0
	for _, f := range slices.Backward(listed) {
		i := f.Inferred
		r.T.Logf("%s to %s: %s; %s", i.Began.Earliest.Format("15:04:05.0"), i.Began.Latest.Format("15:04:05.0"), f.What, f.Answer)
		found += len(i.Brokers)
		r.checkAbsence(i, events)
	}
	r.T.Logf("%d of %d faults were found; %d were dated while their broker was down", found, r.asked, r.dated)
	if found == 0 || r.dated == 0 {
		r.T.Error("too little was compared")
	}
}

// checkAbsence requires a fault of each named broker, or of one suspect.
func (r *lateTrial) checkAbsence(a *history.Inferred, events []admin.Event) {
	const stopTakes = 3 * time.Second
	hadFault := func(id int32) bool {
		return slices.ContainsFunc(events, func(e admin.Event) bool {
			return e.Kind() == admin.KindFault && e.Subject == admin.NodeName(id) && fits(a.Began, e.At, e.At.Add(stopTakes))
		})
	}
	for _, id := range a.Brokers {
		if !hadFault(id) {
			r.T.Errorf("%s had no fault at %+v", admin.NodeName(id), a.Began)
		}
	}
	if len(a.Suspects) > 0 && !slices.ContainsFunc(a.Suspects, hadFault) {
		r.T.Errorf("none of the brokers %v had a fault at %+v", a.Suspects, a.Began)
	}
}
