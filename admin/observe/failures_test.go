package observe

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// judging starts an observer that contains panics. It continues the result of recorded.
func judging(t *testing.T, cfg kclient.Config, recorded func() *admin.Snapshot) *Observer {
	t.Setenv(background.ModeVariable, "contain")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	cfg.Interval = 50 * time.Millisecond
	o := New(cfg)
	o.Judge(recorded)
	var running background.Tasks
	running.Go(func() { _ = o.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return o
}

func TestAQueryThatPanicsIsUnknownAndIsTriedAgain(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(1, "orders"))
	var isBuggy atomic.Bool
	isBuggy.Store(true)
	cfg := kclient.Config{Bootstrap: f.addrs, Shortcut: func(_ string, req kmsg.Request) kmsg.Response {
		if req.Key() == int16(kmsg.DescribeLogDirs) && isBuggy.Load() {
			panic("in the sizes")
		}
		return nil
	}}
	o := judging(t, cfg, func() *admin.Snapshot { return nil })
	s := await(t, o, "the bug in the judgement", func(s *admin.Snapshot) bool { return len(s.Judgement.Bugs) > 0 })
	if _, isListed := s.Topic("orders"); !isListed || !strings.Contains(strings.Join(s.Judgement.Unjudged, "\n"), "(in the sizes)") {
		t.Errorf("topics %v, not judged: %q", s.Topics, s.Judgement.Unjudged)
	}
	isBuggy.Store(false)
	await(t, o, "the sizes", func(s *admin.Snapshot) bool { return len(s.Bugs) == 0 && !s.Brokers[0].LogBytesAt.IsZero() })
}

func TestARecordedFindingEndsWithItsCause(t *testing.T) {
	f := newFake(t, 2, kfake.SeedTopics(1, "orders"))
	cfg := kclient.Config{Bootstrap: f.addrs}
	isJudged := func(s *admin.Snapshot) bool { return !s.Judgement.At.IsZero() }
	recorded := *await(t, judging(t, cfg, func() *admin.Snapshot { return nil }), "a judgement", isJudged)
	recorded.Problem = "no broker answers"
	recorded.Judgement.Findings = []admin.Finding{{Kind: admin.Unreachable, Subject: "cluster", Urgent: true}}
	o := judging(t, cfg, func() *admin.Snapshot { return &recorded })
	s := await(t, o, "a judgement", isJudged)
	if s.Judgement.Find(admin.Unreachable, "cluster") != nil {
		t.Errorf("the brokers have answered, but the judgement is %+v", s.Judgement)
	}
}
