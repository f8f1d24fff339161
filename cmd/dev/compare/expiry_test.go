package compare

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/testkit/need"
)

// expiringGroups each commit once in the topic rare. A minute later, the first three end, and that topic gets records again. The members
// of the fourth only subscribe to the topic steady.
var expiringGroups = []string{"classic", "kip-848", "job", "narrowed"}

var expiresIn = regexp.MustCompile(`(?:Its offsets expire|The offset of rare/0 expires) in (\d+ (?:min|s)\b(?: \d+ s\b)?)`)

func TestOffsetsExpireWhenKdrillSays(t *testing.T) {
	t.Parallel()
	c := startApache(t, need.Kafka4, "--engine", "apache", "--brokers", "1", "--coordinators", "0",
		"--set", "broker.offsets.retention.minutes=3", "--set", "broker.offsets.retention.check.interval.ms=1000")
	story := startExpiryStory(t, c)

	named := map[string][]time.Time{}
	texts := map[string]string{}
	ticks := time.NewTicker(5 * time.Second)
	defer ticks.Stop()
	eventually(t, "all offsets expire, and the groups are reported as gone", func() bool {
		<-ticks.C
		asked := time.Now()
		for group, text := range c.findingsBySubject() {
			texts[group] += text
			for _, match := range expiresIn.FindAllStringSubmatch(text, -1) {
				left, _ := human.ParseDuration(match[1])
				named[group] = append(named[group], asked.Add(left))
			}
		}
		isMissed := func(group string) bool { return !strings.Contains(texts[group], "is gone with its offsets") }
		isKept := func(group string) bool { return story.expiredAt(group).IsZero() }
		return !slices.ContainsFunc(expiringGroups, isKept) && !slices.ContainsFunc(expiringGroups[:3], isMissed)
	})

	for _, group := range expiringGroups {
		if len(named[group]) == 0 {
			t.Errorf("%s: no finding names a time:\n%s", group, texts[group])
			continue
		}
		// A call takes some seconds, and its times count from its end.
		early := story.expiredAt(group).Sub(slices.MaxFunc(named[group], time.Time.Compare))
		t.Logf("%s: Kafka deleted the offset %s after the latest time that kdrill named", group, early)
		if early < 0 || early > 30*time.Second {
			t.Errorf("%s: want 0 to 30 s:\n%s", group, texts[group])
		}
	}
	if !strings.Contains(texts["mixed"], "its session timeout of 10 min") {
		t.Errorf("the classic member of a KIP-848 group lacks its own session timeout:\n%s", texts["mixed"])
	}
}

func (c *local) findingsBySubject() map[string]string {
	var status struct{ Findings []admin.Finding }
	out, errText, _ := c.Try("status", "-o", "json")
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		c.T.Fatal(err, errText)
	}

	texts := map[string]string{}
	for _, f := range status.Findings {
		texts[f.Subject] += f.Summary + "\n" + strings.Join(f.Evidence, "\n") + "\n"
	}
	return texts
}

// expiryStory plays the applications, and notes when Kafka deletes their offsets.
type expiryStory struct {
	t       *testing.T
	brokers []string
	client  *kgo.Client
	expired sync.Map // times by group
}

func startExpiryStory(t *testing.T, c *local) *expiryStory {
	s := &expiryStory{t: t, brokers: c.Status().Bootstrap}
	s.client = s.connect()
	for _, topic := range []string{"rare", "steady"} {
		c.Run("topic", "create", topic, "--partitions", "1")
		eventually(t, "a record is written", func() bool { return s.write(topic) == nil })
	}
	for _, group := range slices.Concat(expiringGroups, []string{"mixed"}) {
		eventually(t, group+" commits", func() bool { return s.commit(group, "rare", 1) == nil })
	}

	kip848 := []kgo.Opt{kgo.ServerSideBalancer(), kgo.Balancers(kgo.StickyBalancer())}
	leaving := []*kgo.Client{s.join("classic", "rare"), s.join("kip-848", "rare", kip848...)}
	s.join("narrowed", "steady")
	s.join("mixed", "steady", kip848...)
	s.join("mixed", "rare", kgo.InstanceID("old-client"), kgo.SessionTimeout(10*time.Minute), kgo.DisableAutoCommit(),
		kgo.Balancers(kgo.RangeBalancer()))

	var playing sync.WaitGroup
	playing.Go(func() { s.play(t.Context(), leaving) })
	t.Cleanup(playing.Wait)
	return s
}

// play ignores failed writes and commits, because the next second repeats them.
func (s *expiryStory) play(ctx context.Context, leaving []*kgo.Client) {
	leaveAt := time.Now().Add(time.Minute)
	ticks := time.NewTicker(time.Second)
	defer ticks.Stop()
	for written := int64(1); ctx.Err() == nil; <-ticks.C {
		if s.write("steady") == nil {
			written++
		}
		if time.Now().Before(leaveAt) {
			_ = s.commit("job", "steady", written)
			continue
		}

		for _, member := range leaving {
			member.Close()
		}
		leaving = nil
		_ = s.write("rare")
		s.noteExpiries(ctx)
	}
}

func (s *expiryStory) noteExpiries(ctx context.Context) {
	for _, group := range expiringGroups {
		offsets, err := kadm.NewClient(s.client).FetchOffsets(ctx, group)
		if _, exists := offsets.Lookup("rare", 0); !exists && (err == nil || errors.Is(err, kerr.GroupIDNotFound)) {
			s.expired.LoadOrStore(group, time.Now())
		}
	}
}

func (s *expiryStory) expiredAt(group string) time.Time {
	stored, _ := s.expired.Load(group)
	at, _ := stored.(time.Time)
	return at
}

func (s *expiryStory) connect(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(s.brokers...))...)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(client.Close)
	return client
}

// join returns a member once it has its partition. It only commits offsets that have changed.
func (s *expiryStory) join(group, topic string, opts ...kgo.Opt) *kgo.Client {
	var isAssigned atomic.Bool
	note := func(_ context.Context, _ *kgo.Client, added map[string][]int32) {
		if len(added) > 0 {
			isAssigned.Store(true)
		}
	}
	member := s.connect(append(opts, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.OnPartitionsAssigned(note))...)
	go func() {
		for !member.PollFetches(context.Background()).IsClientClosed() {
		}
	}()
	eventually(s.t, group+" reads "+topic, isAssigned.Load)
	return member
}

func (s *expiryStory) write(topic string) error {
	return s.client.ProduceSync(s.t.Context(), &kgo.Record{Topic: topic, Value: []byte("v")}).FirstErr()
}

func (s *expiryStory) commit(group, topic string, offset int64) error {
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, offset, -1)
	return kadm.NewClient(s.client).CommitAllOffsets(s.t.Context(), group, offsets)
}
