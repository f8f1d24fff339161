package timelines

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
)

// TestAnyPartMayBeMissing repeats a call in each incident, while the brokers answer random parts of it with errors. The real observer
// thus creates snapshots and pasts with every kind of gap, and the rules and screens get them.
func TestAnyPartMayBeMissing(t *testing.T) {
	skipIfCostly(t)
	chosen := seed.New(t)
	for _, c := range readTimelines(t) {
		if c.twin == "" {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(chosen, c.hash()))
			calls := callWithGaps(t, c, random, need.Rounds(6, 60))
			for _, call := range calls[1:] {
				if lost := findSilentLoss(calls[0].snapshot, call.snapshot); lost != "" {
					t.Errorf("with %v, nothing replaces %s:\n%s", call.gap, lost, describeAll(&call.snapshot.Judgement))
				}
			}
			for _, call := range calls[1:need.Rounds(2, 8)] {
				drawEveryScreen(t, random, call.snapshot)
			}
		})
	}
}

// gap describes the parts of the responses that are errors.
type gap struct {
	request   kmsg.Key
	after     int     // responses that are still whole
	share     float64 // of the partitions, groups or resources in a response
	errorCode int16
}

func (g gap) String() string {
	return fmt.Sprintf("error %d in %.0f%% of %s after %d responses", g.errorCode, 100*g.share, g.request.Name(), g.after)
}

func pick[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

// chooseGap prefers the requests that most findings need. A partition with an error in Metadata is an incident, not a gap.
func chooseGap(random *rand.Rand) gap {
	return gap{
		request: pick(random, kmsg.ListOffsets, kmsg.ListOffsets, kmsg.ListOffsets, kmsg.Fetch, kmsg.Fetch, kmsg.DescribeConfigs,
			kmsg.DescribeConfigs, kmsg.OffsetFetch, kmsg.DescribeGroups, kmsg.ListGroups, kmsg.DescribeLogDirs, kmsg.DescribeProducers,
			kmsg.OffsetForLeaderEpoch, kmsg.ListPartitionReassignments, kmsg.DescribeACLs, kmsg.DescribeClientQuotas,
			kmsg.ListTransactions),
		after:     pick(random, 0, 0, 1, 3, 8),
		share:     pick(random, 1, 1, 0.3),
		errorCode: pick(random, kerr.UnknownServerError, kerr.RequestTimedOut, kerr.LeaderNotAvailable, kerr.OffsetNotAvailable).Code,
	}
}

type gappedCall struct {
	gap      gap
	snapshot *admin.Snapshot // nil if the call has failed
}

// callWithGaps returns calls at one moment of an incident. The first one has no gap. They are first calls, or all continue a history.
func callWithGaps(t *testing.T, c *timeline, random *rand.Rand, count int) []gappedCall {
	w := pick(random, ways[0], ways[2])
	calls := make([]gappedCall, 1+count)
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, c.events, time.Now().Add(-w.from))
		cron := &operator{t: t, way: w, model: m, cfg: m.clientConfig(), decoder: codec.Decoder(codec.Columns())}
		for at := w.from; w.hasHistory && at < w.end(c); at += w.every {
			time.Sleep(time.Until(m.zero.Add(at)))
			if _, err := cron.call(); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Until(m.zero.Add(w.end(c))))
		var running sync.WaitGroup
		for i := range calls {
			o := &operator{t: t, model: m, cfg: cron.cfg, stored: cron.stored}
			if i > 0 {
				calls[i].gap = chooseGap(random)
				o.cfg.Shortcut = calls[i].gap.around(o.cfg.Shortcut, rand.New(rand.NewPCG(random.Uint64(), 0)))
			}
			running.Go(func() { calls[i].snapshot, _ = o.call() })
		}
		running.Wait()
		time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
	})
	if calls[0].snapshot == nil {
		t.Fatal("the call without a gap has failed")
	}
	return calls
}

type shortcut = func(address string, req kmsg.Request) kmsg.Response

func (g gap) around(answer shortcut, random *rand.Rand) shortcut {
	var mu sync.Mutex
	whole := g.after
	return func(address string, req kmsg.Request) kmsg.Response {
		resp := answer(address, req)
		mu.Lock()
		defer mu.Unlock()
		if resp == nil || kmsg.Key(req.Key()) != g.request {
			return resp
		}
		if whole--; whole < 0 {
			g.spoil(reflect.ValueOf(resp).Elem(), random)
		}
		return resp
	}
}

// spoil replaces the innermost parts that can have an error, and reports whether there are any.
func (g gap) spoil(part reflect.Value, random *rand.Rand) (mayFail bool) {
	for _, field := range part.Fields() {
		if field.Kind() != reflect.Slice || field.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for _, inner := range field.Seq2() {
			mayFail = g.spoil(inner, random) || mayFail
		}
	}
	if mayFail || !part.FieldByName("ErrorCode").IsValid() {
		return mayFail
	}
	if random.Float64() < g.share {
		replaceByError(part, g.errorCode)
	}
	return true
}

// replaceByError keeps only the name of a part.
func replaceByError(part reflect.Value, code int16) {
	failed := reflect.New(part.Type())
	failed.MethodByName("Default").Call(nil)
	for _, name := range []string{"Version", "Topic", "Partition", "Group", "ResourceType", "ResourceName", "Dir"} {
		if field := part.FieldByName(name); field.IsValid() {
			failed.Elem().FieldByName(name).Set(field)
		}
	}
	failed.Elem().FieldByName("ErrorCode").SetInt(int64(code))
	part.Set(failed.Elem())
}

// findSilentLoss returns a finding whose subject a call with a gap calls fine, although it names nothing more as unchecked.
func findSilentLoss(whole, gapped *admin.Snapshot) string {
	isNew := func(line string) bool { return !slices.Contains(whole.Judgement.Unjudged, line) }
	if gapped == nil || slices.ContainsFunc(gapped.Judgement.Unjudged, isNew) {
		return ""
	}
	for _, f := range whole.Judgement.Findings {
		isSame := func(other admin.Finding) bool { return other.Subject == f.Subject }
		if !slices.ContainsFunc(gapped.Judgement.Findings, isSame) {
			return f.Key()
		}
	}
	return ""
}

// drawEveryScreen opens the screens that show a snapshot, with the detail of their first row.
func drawEveryScreen(t *testing.T, random *rand.Rand, s *admin.Snapshot) {
	if s == nil {
		return
	}
	commands := []string{"overview", "nodes", "placement", "topics", "groups", "partitions", "zookeeper"}
	for _, g := range s.Groups[:min(len(s.Groups), 2)] {
		commands = append(commands, "group "+g.ID)
	}
	for _, topic := range s.Topics[:min(len(s.Topics), 3)] {
		commands = append(commands, "topic "+topic.Name)
	}
	size := pick(random, tea.WindowSizeMsg{Width: 80, Height: 24}, tea.WindowSizeMsg{Width: 160, Height: 45})
	for _, command := range commands {
		console := tui.New(tui.Config{Cluster: "model", Command: command})
		console.Init()
		for _, msg := range []tea.Msg{size, tui.SnapshotMsg{Snapshot: s}, tea.KeyPressMsg{Code: tea.KeyEnter}} {
			console.Update(msg)
			if frame := console.View().Content; strings.Count(frame, "\n") != size.Height-1 {
				t.Errorf("%s does not fill %d lines:\n%s", command, size.Height, frame)
			}
		}
	}
}
