package reassign_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
	"kdrill/internal/disk"
	"kdrill/internal/testkit/synctest"
)

// story is a day of the simulation whose cluster and events are given. All its rules apply.
type story struct {
	*world
	t *testing.T
}

// tell starts brokers, each with one directory on a disk of 1 GB.
func tell(t *testing.T, version model.Version, brokers int, play func(story)) {
	t.Helper()
	t.Setenv(disk.NoSync, "1")
	folder := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := story{newWorld(1, folder), t}
		s.cluster = &model.Cluster{Version: version, Session: 3}
		s.maxDelay = time.Millisecond
		s.wish = &wish{}
		for range brokers {
			s.cluster.AddBroker("", &model.Dir{Path: "/data", Disk: &model.Disk{Total: 1e9}})
		}
		s.mu.Lock()
		defer func() {
			for _, p := range s.processes {
				p.stop()
			}
			s.mu.Unlock()
			s.running.Wait()
			if len(s.faults) > 0 || t.Failed() {
				t.Errorf("%v\n%s", s.faults, strings.Join(s.history, "\n"))
			}
		}()
		play(s)
	})
}

// topic creates partitions of 20 MB.
func (s story) topic(name string, minISR int, partitions ...[]int32) *model.Topic {
	t := &model.Topic{Name: name, ID: name, MinISR: minISR}
	s.cluster.AddTopic(t)
	for _, replicas := range partitions {
		s.cluster.AddPartition(t, replicas, 20e6)
	}
	return t
}

// until lets seconds pass until a condition holds.
func (s story) until(what string, holds func() bool) {
	s.t.Helper()
	for range 600 {
		if holds() {
			return
		}
		s.mu.Unlock()
		time.Sleep(time.Second)
		s.tick()
		s.mu.Lock()
	}
	s.t.Fatalf("it never happens that %s", what)
}

// outcome is the end of a command.
type outcome struct {
	*process
	text string // the result, or "error: " and the error
}

func (s story) start(c *computer, run command) *outcome {
	o := &outcome{}
	o.process = s.spawn(c, "a command", run, func(p *process, done string, err error) {
		p.checkError(err)
		o.text = done
		if err != nil {
			o.text = "error: " + err.Error()
		}
	})
	return o
}

func (s story) move(o reassign.Request) *outcome {
	s.wish = &wish{Request: o}
	moving := s.start(s.operator, func(ctx context.Context, p *process) (string, error) { return p.move(ctx, o, 0) })
	moving.isAtOnce = o.AtOnce
	return moving
}

func (s story) cancel(c *computer, o reassign.Cancellation) *outcome {
	cancelling := s.start(c, func(ctx context.Context, p *process) (string, error) { return p.executor().Cancel(ctx, o) })
	cancelling.mayStopWrites = o.Force
	return cancelling
}

func (s story) verify() *outcome {
	return s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
		return p.executor().Verify(ctx, reassign.Verification{}, p.listener())
	})
}

func (s story) resume() *outcome {
	request := reassign.Request{Continue: true}
	return s.start(s.operator, func(ctx context.Context, p *process) (string, error) { return p.move(ctx, request, 0) })
}

func (s story) steer(o reassign.Steering) {
	s.ends(s.start(s.operator, func(ctx context.Context, p *process) (string, error) { return p.executor().Steer(ctx, o) }), "^The ")
}

// ends waits for the end of a command, whose result and warnings must match a pattern.
func (s story) ends(o *outcome, pattern string) {
	s.t.Helper()
	s.until("the command ends", func() bool { return o.hasEnded })
	if all := o.text + "\n" + strings.Join(o.output, "\n"); !regexp.MustCompile("(?s)" + pattern).MatchString(all) {
		s.t.Fatalf("%s\ndoes not match %s", all, pattern)
	}
}

func (s story) waits(o *outcome, reason string) {
	s.t.Helper()
	s.until("the plan waits: "+reason, func() bool { return o.progress != nil && strings.Contains(o.progress.Hold, reason) })
}

func (s story) untilMoving() {
	s.until("a move begins", func() bool { return len(s.cluster.Reassignments()) > 0 })
}

func (s story) kill(o *outcome) {
	o.isKilled = true
	o.stop()
	s.until("the process ends", func() bool { return o.hasEnded })
}

func (s story) countOn(broker int32) (n int) {
	for _, p := range s.cluster.Partitions {
		if slices.Contains(p.Replicas, broker) {
			n++
		}
	}
	return n
}

func on(brokers ...int32) []int32 { return brokers }

func TestACancellationKeepsTheLastCopyAndTheWrites(t *testing.T) {
	for _, version := range []model.Version{model.ZooKeeper39, model.KRaft39} {
		tell(t, version, 4, func(s story) {
			ledger := s.topic("ledger", 2, on(1, 2)).Partitions[0]
			s.topic("other", 1, on(4))
			run := s.move(reassign.Request{File: "plan.json", Throttle: 1e6, Assignments: []reassign.Assignment{
				{TopicPartition: ledger.TopicPartition, Replicas: on(3, 2)},
				{TopicPartition: admin.TopicPartition{Topic: "other"}, Replicas: on(2)},
			}})
			s.untilMoving()
			s.cluster.Kill(2)
			s.until("broker-3 is in sync", func() bool { return slices.Contains(ledger.ISR, 3) })
			s.ends(s.cancel(s.operator, reassign.Cancellation{}),
				`^error: the move of 1 partition continues.*acks=all fail.*--force.*1 partition back`)
			s.ends(run, "^error: the plan was cancelled.*still moving 1 partition.*throttle remains on ledger")
			s.cluster.Kill(1)
			s.ends(s.cancel(s.colleague, reassign.Cancellation{Force: true}), `^error: .*last copy of ledger/0.*on broker-3`)
			s.cluster.Start(1)
			s.until("broker-1 is in sync", func() bool { return slices.Contains(ledger.ISR, 1) })
			s.ends(s.cancel(s.operator, reassign.Cancellation{Force: true}), `^1 partition back.*acks=all fail.*rate remains on broker-2`)
		})
	}
}

func TestAPlanOfFormat5IsFinished(t *testing.T) {
	tell(t, model.ZooKeeper39, 3, func(s story) {
		stored, err := os.ReadFile("testdata/format5/plan.json")
		note, failure := os.ReadFile("testdata/format5/throttle.json")
		name := fmt.Sprintf("%.16x.json", sha256.Sum256([]byte("model")))
		write := func(path string, content []byte) error {
			content = regexp.MustCompile(`127\.0\.0\.1:\d+(9\d)"`).ReplaceAll(content, []byte(`model.invalid:90$1"`))
			return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600))
		}
		folder := s.operator.folder
		err = errors.Join(err, failure, write(filepath.Join(folder, "plans", name), stored), write(filepath.Join(folder, name), note))
		if err != nil {
			t.Fatal(err)
		}
		plan := s.storedPlan()
		big := s.topic("big", 1)
		big.ID = plan.Moves[0].TopicID
		for _, r := range plan.Moves {
			s.cluster.AddPartition(big, r.From, r.Size)
		}
		s.applyNote(note)
		_ = s.reassign("operator", plan.Moves[0].TopicPartition, plan.Moves[0].To) // the partition exists
		s.topic("late", 1, on(2))
		s.wish = &wish{Request: reassign.Request{Off: on(2), Throttle: 1}}
		s.ends(s.resume(), "^Replicas of 8 partitions moved.")
		if after := s.storedPlan(); after.Format <= 5 {
			t.Errorf("the plan still has format %d", after.Format)
		}
		if n := s.countOn(2); n > 0 || len(big.Configs)+len(s.cluster.Broker(1).Configs) > 0 {
			t.Error(s.describeCluster())
		}
	})
}

// applyNote sets the throttle that a note describes.
func (s story) applyNote(note []byte) {
	var parsed struct {
		Changes []struct {
			Topic, Config, After string
			Broker               int32
		}
	}
	if err := json.Unmarshal(note, &parsed); err != nil {
		s.t.Fatal(err)
	}
	for _, change := range parsed.Changes {
		if change.Topic != "" {
			s.cluster.Topic(change.Topic).Configs[change.Config] = change.After
		} else {
			s.cluster.Broker(change.Broker).Configs[change.Config] = change.After
		}
	}
}

func TestHarmThatThePreviewDidNotNameHoldsAMove(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		orders := s.topic("orders", 1, on(1, 2, 3))
		s.wish = &wish{Request: reassign.Request{Topics: []string{"orders"}, Factor: 2}}
		run := s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			return p.move(ctx, s.wish.Request, 5*time.Second)
		})
		s.until("the preview is shown", func() bool { return len(s.operator.previews) > 0 })
		orders.MinISR = 2
		s.waits(run, "will fail if one of its brokers stops: min.insync.replicas is 2. The preview did not name this")
		orders.MinISR = 1
		s.ends(run, "^Replicas of 1 partition moved")
	})
}

func TestNewDirectoriesAreFilledAsFarAsTheirDisksAllow(t *testing.T) {
	for _, isShared := range []bool{false, true} {
		tell(t, model.KRaft44, 1, func(s story) {
			first, second := &model.Disk{Total: 80e6}, &model.Disk{Total: 80e6}
			if isShared {
				second = first
			}
			s.cluster.AddBroker("", &model.Dir{Path: "/a", Disk: first}, &model.Dir{Path: "/b", Disk: second})
			s.topic("scans", 1, on(1), on(1), on(1), on(1), on(1))
			run := s.move(reassign.Request{Off: on(1)})
			if isShared {
				s.waits(run, "no room")
			} else {
				s.ends(run, "^Replicas of 5 partitions moved.*If they share a disk, the plan stops at the disk limit")
			}
		})
	}
}

func TestARetirementOutlastsItsBrokerAndDeletesNoReplica(t *testing.T) {
	retire := func(s story) *outcome {
		s.isLocal = true
		s.wish = &wish{Request: reassign.Request{Off: on(3), Throttle: 4e6, MovesPerBroker: 1}, retires: true}
		return s.start(s.operator, func(ctx context.Context, p *process) (string, error) { return p.retire(ctx, s.wish, 0) })
	}
	tell(t, model.ZooKeeper39, 3, func(s story) {
		s.topic("orders", 1, on(3, 1), on(3, 2), on(1, 3))
		run := retire(s)
		s.untilMoving()
		s.cluster.Kill(3)
		s.ends(run, "^Replicas of 3 partitions moved. broker-3 is retired")
	})
	for _, version := range []model.Version{model.ZooKeeper39, model.KRaft39} {
		tell(t, version, 3, func(s story) {
			s.topic("orders", 1, on(3, 1))
			s.beforeStop = func() { s.topic("late", 1, on(3)) }
			s.ends(retire(s), "^error: broker-3 got 1 new replica while it stopped, so its files stay")
		})
	}
}

func TestTheRatesStayForTheMoveOfAnotherTool(t *testing.T) {
	tell(t, model.KRaft44, 4, func(s story) {
		s.topic("mine", 1, on(1))
		theirs := s.topic("theirs", 1)
		s.cluster.AddPartition(theirs, on(3), 200e6)
		run := s.move(reassign.Request{Topics: []string{"mine"}, To: on(2), Throttle: 4e6})
		s.untilMoving()
		s.setLists("other", theirs, reassign.Configs{model.LeaderReplicas: "0:3", model.FollowerReplicas: "0:4"})
		_ = s.reassign("other", theirs.Partitions[0].TopicPartition, on(4)) // the partition exists
		s.ends(run, "^Replicas of 1 partition moved.*The throttle remains for the move of theirs")
		s.ends(s.verify(), "^Done.*The throttle of theirs is removed")
		if configs := s.cluster.Broker(4).Configs; len(configs) > 0 {
			t.Error(configs)
		}
	})
}

func TestAMoveThatCopiesNothingShowsNoTime(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		s.topic("scans", 1, on(1))
		busy := s.topic("busy", 1, on(1, 2))
		busy.Partitions[0].Writes = 2e6
		s.setLists("other", busy, reassign.Configs{model.LeaderReplicas: "*"})
		run := s.move(reassign.Request{Topics: []string{"scans"}, To: on(1, 2), Throttle: 1e6})
		s.waits(run, "nothing was copied for over 15 s")
		s.kill(run)
		status := s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			progress, err := p.executor().Progress(ctx)
			return fmt.Sprint(progress.Seconds, " ", progress.Hold), err
		})
		s.ends(status, "^-1 nothing was copied in the last 2 s")
		s.ends(run, "may never end")
	})
}

func TestAPlanWorksAroundACordon(t *testing.T) {
	tell(t, model.KRaft44, 4, func(s story) {
		s.topic("parcels", 1, on(2, 3), on(1, 3))
		s.cluster.Broker(3).Configs[reassign.CordonConfig] = "*"
		s.ends(s.move(reassign.Request{Topics: []string{"parcels"}, To: on(3, 1)}), "^error: broker-3 is cordoned, so Kafka rejects")
		s.ends(s.move(reassign.Request{Off: on(2)}), "^Replicas of 1 partition moved")
		if s.countOn(3) != 1 {
			t.Error(s.describeCluster())
		}
	})
}

func TestOtherComputersSeeAndCancelMovesBetweenDirectories(t *testing.T) {
	for version, warning := range map[model.Version]string{model.ZooKeeper39: ".*KAFKA-19458..", model.KRaft44: ""} {
		tell(t, version, 1, func(s story) {
			p := s.topic("scans", 1, on(1)).Partitions[0]
			b := s.cluster.Broker(1)
			b.Dirs = append(b.Dirs, &model.Dir{Path: "/second", Disk: &model.Disk{Total: 1e9}})
			b.Configs[model.DirRate] = "1"
			_ = s.cluster.AlterDir(1, p.TopicPartition, "/second") // the directory exists
			s.ends(s.move(reassign.Request{Balance: true}), "^error: other replicas are still moving, such as scans/0")
			s.ends(s.cancel(s.colleague, reassign.Cancellation{}),
				`^1 partition back on the old replicas\.`+warning+" A throttle .* remains on broker-1")
			if p.Logs[1].Future != nil {
				t.Error("the move continues")
			}
			verify := func(ctx context.Context, p *process) (string, error) {
				return p.executor().Verify(ctx, reassign.Verification{}, p.listener())
			}
			s.ends(s.start(s.colleague, verify), "between directories remains on broker-1.*--all-throttles")
		})
	}
}

func TestADamagedPlanAndADeadBrokerBlockNoCancellation(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		scans := s.topic("scans", 1, on(1))
		s.ends(s.move(reassign.Request{Topics: []string{"scans"}, To: on(2), Throttle: 1e3, AtOnce: true}), "are moving")
		paths, _ := filepath.Glob(filepath.Join(s.operator.folder, "plans", "*.json"))
		if err := os.WriteFile(paths[0], []byte(`{"format":99}`), 0o600); err != nil {
			t.Fatal(err)
		}
		s.cluster.Session = 60
		s.cluster.Kill(3)
		s.ends(s.cancel(s.operator, reassign.Cancellation{}),
			"^The stored plan cannot be read.*1 partition back.*rate remains on broker-3:")
		if len(scans.Configs)+len(s.cluster.Broker(2).Configs) > 0 {
			t.Error(s.describeCluster())
		}
	})
}

func TestTheFirstBatchIsRepeatedAndFitsTheController(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		many := s.topic("many", 1)
		for id := range int32(model.MaxRecords + 200) {
			at := admin.TopicPartition{Topic: "many", Partition: id}
			many.Partitions = append(many.Partitions, &model.Partition{TopicPartition: at, Replicas: on(1, 2), ISR: on(1, 2), Leader: 1})
		}
		run := s.move(reassign.Request{Topics: []string{"many"}, To: on(2, 1), AtOnce: true})
		run.refusesOnce = kerr.NotController
		s.ends(run, "^Replicas of 10200 partitions are moving")
	})
}

func TestACancelledRunNamesTheBrokerThatKeepsItsRate(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		s.topic("scans", 1, on(1))
		moving := s.move(reassign.Request{Topics: []string{"scans"}, To: on(2), Throttle: 1e3})
		s.untilMoving()
		s.cluster.Kill(3)
		s.ends(s.cancel(s.operator, reassign.Cancellation{}), "rate remains on broker-3:")
		s.ends(moving, "^error: the plan was cancelled.*The throttle remains on broker-3:")
	})
}

func TestARepeatedCommandDoesNotSucceedBecauseAnotherKdrillContinues(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		s.topic("scans", 1, on(1))
		request := reassign.Request{Topics: []string{"scans"}, To: on(2), Throttle: 1e3}
		s.move(request)
		s.untilMoving()
		s.ends(s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			if _, err := p.executor().Steer(ctx, reassign.Steering{Pause: true}); err != nil {
				return "", err
			}
			return p.move(ctx, request, time.Second)
		}), "^error: another kdrill is running a plan")
	})
}

func TestADeadBrokerLosesTheRateOfAnotherToolWhenItReturns(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		s.topic("scans", 1, on(1))
		moving := s.start(s.colleague, func(ctx context.Context, p *process) (string, error) {
			return p.move(ctx, reassign.Request{Topics: []string{"scans"}, To: on(2), Throttle: 1e3, AtOnce: true}, 0)
		})
		s.ends(moving, "are moving")
		s.cluster.Kill(2)
		s.until("the cluster gives broker-2 up", func() bool { return !s.cluster.Broker(2).IsMember })
		s.ends(s.cancel(s.operator, reassign.Cancellation{}), "^1 partition back.*rate remains on broker-2:")
		s.cluster.Start(2)
		s.ends(s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			return p.executor().Verify(ctx, reassign.Verification{}, p.listener())
		}), "^Done")
		if configs := s.cluster.Broker(2).Configs; len(configs) > 0 {
			t.Errorf("broker-2 keeps %v", configs)
		}
	})
}
