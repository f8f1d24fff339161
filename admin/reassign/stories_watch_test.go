package reassign_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

// These stories are about what happens to a move after its start.

var allVersions = []model.Version{model.ZooKeeper39, model.KRaft39, model.KRaft44}

func moveTo(topic string, throttle int64, brokers ...int32) reassign.Request {
	return reassign.Request{Topics: []string{topic}, To: brokers, Throttle: throttle}
}

func (s story) status() *outcome {
	return s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
		progress, err := p.executor().Progress(ctx)
		return fmt.Sprint(progress.State, " at ", progress.ThrottleInForce, ". ", progress.Notice), err
	})
}

func (s story) untilCopied(p *model.Partition, broker int32, bytes int64) {
	s.until("a part is copied", func() bool { return p.Logs[broker].Size >= bytes })
}

func TestACancellationTrustsNoReplicaOnAFailedDisk(t *testing.T) {
	for _, version := range allVersions {
		tell(t, version, 3, func(s story) {
			b := s.cluster.Broker(1)
			b.Dirs = append(b.Dirs, &model.Dir{Path: "/second", Disk: &model.Disk{Total: 1e9}})
			topic := s.topic("ledger", 2, on(1))
			topic.AllowsUnclean = true
			ledger := topic.Partitions[0]
			s.move(moveTo("ledger", 4e6, 1, 2, 3))
			s.untilMoving()
			s.cluster.Kill(3)
			s.until("broker-2 is in sync", func() bool { return slices.Equal(ledger.ISR, on(1, 2)) })
			s.cluster.FailDir(1, ledger.Logs[1].Dir)
			s.until("broker-2 leads", func() bool { return ledger.Leader == 2 })
			if isEligible := slices.Contains(ledger.Eligible, 1); isEligible != (version == model.KRaft44) {
				t.Errorf("eligible: %v", ledger.Eligible)
			}
			s.ends(s.cancel(s.colleague, reassign.Cancellation{Force: true}), `^error: .*last copy of ledger/0.*on broker-2`)
		})
	}
}

func TestAMoveThatOutgrowsItsDiskIsCancelledAndBeginsAgain(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		disk := s.cluster.Broker(2).Dirs[0].Disk
		disk.Total = 50e6
		parcels := s.topic("parcels", 1, on(1)).Partitions[0]
		parcels.Writes = 2e6
		run := s.move(moveTo("parcels", 3e6, 2))
		s.untilMoving()
		s.until("the move is cancelled", func() bool {
			if used := s.cluster.Used(disk); used > disk.Total*85/100 {
				t.Fatalf("the disk has %d bytes", used)
			}
			return !parcels.IsMoving()
		})
		s.waits(run, "broker-2 has no room for parcels/0")
		parcels.Writes = 0
		disk.Total = 1e9
		s.ends(run, "^Replicas of 1 partition moved.*New records fill a disk of broker-2 beyond.*has cancelled the move of 1 partition")
	})
}

func TestAMoveThatFillsADiskKeepsTheLastCopy(t *testing.T) {
	tell(t, model.KRaft39, 2, func(s story) {
		parcels := s.topic("parcels", 1, on(1)).Partitions[0]
		run := s.move(moveTo("parcels", 1e6, 2))
		s.untilCopied(parcels, 2, 5e6)
		s.cluster.Kill(1)
		s.cluster.Broker(2).Dirs[0].Disk.OtherFiles = 846e6
		s.waits(run, "cannot be cancelled safely")
		s.cluster.Start(1)
		s.until("the move is cancelled", func() bool { return slices.Equal(parcels.Replicas, on(1)) })
	})
}

func TestThePeakOfADiskHasTheWritesDuringTheMove(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		s.cluster.Broker(2).Dirs[0].Disk.Total = 100e6
		s.topic("parcels", 1, on(1)).Partitions[0].Writes = 2e6
		s.ends(s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			preview, err := p.executor().Preview(ctx, moveTo("parcels", 3e6, 2))
			if err != nil {
				return "", err
			}
			return fmt.Sprint(preview.Brokers[1].PeakDisk, preview.IsHarmless()), nil
		}), `^6\d true`)
	})
}

func TestTheElectionOfAnIncompleteReplicaIsReported(t *testing.T) {
	const loss = `^error: ledger/0 has lost at least [\d,]+ acknowledged records.*incomplete replica on broker-2`
	for _, version := range allVersions {
		for _, how := range []string{"followed", "killed", "at once"} {
			tell(t, version, 2, func(s story) {
				topic := s.topic("ledger", 1, on(1))
				topic.AllowsUnclean = true
				request := moveTo("ledger", 1e6, 2)
				request.AtOnce = how == "at once"
				run := s.move(request)
				s.untilCopied(topic.Partitions[0], 2, 3e6)
				if warnings := strings.Join(run.output, " "); !strings.Contains(warnings, "ledger/0 allows unclean elections") {
					t.Error(warnings)
				}
				if how == "killed" {
					s.kill(run)
				}
				s.cluster.Kill(1)
				s.until("the new replica leads", func() bool { return topic.Partitions[0].Leader == 2 })
				s.cluster.Start(1)
				if how != "followed" {
					s.until("the move ends", func() bool { return !topic.Partitions[0].IsMoving() })
					run = s.verify()
				}
				s.ends(run, loss)
				s.ends(s.status(), "has lost at least")
			})
		}
	}
}

func TestNewRecordsHideNoLossFromAnyCommand(t *testing.T) {
	const loss = `^error: .*ledger/0 has lost at least [\d,]+ acknowledged records`
	for _, isAtOnce := range []bool{false, true} {
		for _, next := range []func(story) *outcome{
			story.verify,
			func(s story) *outcome { return s.cancel(s.operator, reassign.Cancellation{}) },
			func(s story) *outcome { return s.move(moveTo("ledger", 0, 1)) },
		} {
			tell(t, model.KRaft44, 2, func(s story) {
				topic := s.topic("ledger", 1, on(1))
				topic.AllowsUnclean = true
				ledger := topic.Partitions[0]
				request := moveTo("ledger", 1e6, 2)
				request.AtOnce = isAtOnce
				run := s.move(request)
				s.untilCopied(ledger, 2, 3e6)
				if !isAtOnce {
					s.kill(run)
				}
				s.cluster.Kill(1)
				ledger.Writes = 5e6
				s.until("the log is longer than before", func() bool { return ledger.Leader == 2 && ledger.End > 30e6 })
				ledger.Writes = 0
				s.cluster.Start(1)
				s.until("the move ends", func() bool { return !ledger.IsMoving() })
				s.ends(next(s), loss)
			})
		}
	}
}

func TestTheLossOfRecordsThatAreYoungerThanTheMoveIsReportedWithoutAWarning(t *testing.T) {
	tell(t, model.ZooKeeper39, 2, func(s story) {
		topic := s.topic("ledger", 1, on(1))
		ledger := topic.Partitions[0]
		ledger.Writes = 2e6
		run := s.move(moveTo("ledger", 2e6, 2))
		s.untilCopied(ledger, 2, 50e6)
		topic.AllowsUnclean = true
		s.cluster.Kill(1)
		s.until("the new replica leads", func() bool { return ledger.Leader == 2 })
		s.cluster.Start(1)
		s.ends(run, "^error: ledger/0 has lost at least")
	})
}

func TestAnElectionAfterAnUnreadEndIsAPossibleLoss(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		topic := s.topic("ledger", 1, on(1))
		topic.AllowsUnclean = true
		s.beforeEach = func() {
			if topic.Partitions[0].IsMoving() {
				s.cluster.Kill(1)
			}
		}
		run := s.move(moveTo("ledger", 1e6, 2))
		s.until("the new replica leads", func() bool { return topic.Partitions[0].Leader == 2 })
		s.beforeEach = nil
		s.cluster.Start(1)
		s.ends(run, "^error: ledger/0 may have lost records: its leader failed before kdrill could read its end")
	})
}

func TestNoReplicaMovesToABrokerThatWouldDeleteItsRecords(t *testing.T) {
	type configs = map[string]string
	const moved = "^Replicas of 1 partition moved"
	forever := configs{"log.retention.hours": "-1"}
	week := configs{"log.retention.hours": "168"}
	for _, test := range []struct {
		from, to, topic configs
		want            string
	}{
		{forever, week, nil, "^error: broker-2 would delete records of archive/0 .*retention.ms is 604800000 instead of -1"},
		{week, configs{"log.retention.hours": "168", "log.retention.minutes": "5"}, nil, "^error: .*retention.ms is 300000"},
		{nil, configs{"log.retention.bytes": "1000"}, nil, "^error: .*retention.bytes is 1000"},
		{nil, configs{"log.cleanup.policy": "compact"}, nil, "^error: .*cleanup.policy is compact instead of delete"},
		{week, forever, nil, moved},
		{week, configs{"log.retention.ms": "604800000"}, nil, moved},
		{forever, week, configs{"retention.ms": "-1"}, moved},
		{forever, week, configs{"cleanup.policy": "compact"}, moved},
	} {
		tell(t, model.KRaft44, 2, func(s story) {
			maps.Copy(s.topic("archive", 1, on(1)).Configs, test.topic)
			maps.Copy(s.cluster.Broker(1).Configs, test.from)
			maps.Copy(s.cluster.Broker(2).Configs, test.to)
			s.ends(s.move(moveTo("archive", 0, 2)), test.want)
		})
	}
}

func TestAnUnknownRetentionIsNamed(t *testing.T) {
	type configs = map[string]string
	type hidden = map[int32]string
	const warned = "^Replicas of 1 partition moved.*broker-3 may delete records of archive/0 that broker-1 keeps: .* retention of "
	const silent = "^Replicas of 1 partition moved[^\n]*\n$"
	for _, test := range []struct {
		hidden    hidden
		to, topic configs
		want      string
	}{
		{hidden{1: "", 2: "", 3: ""}, nil, nil, warned + "broker-1.* broker-3"},
		{hidden{1: ""}, nil, nil, warned + `broker-1\.`},
		{hidden{3: ""}, nil, nil, warned + `broker-3\.`},
		{hidden{3: "log.retention.bytes"}, nil, nil, warned + `broker-3\.`},
		{hidden{3: ""}, nil, configs{"retention.ms": "-1"}, warned},
		{hidden{3: "log.retention.bytes"}, configs{"log.retention.hours": "1"}, nil, "^error: broker-3 would delete"},
		{hidden{2: ""}, nil, nil, silent},
		{hidden{1: "", 3: ""}, nil, configs{"cleanup.policy": "compact"}, silent},
		{hidden{1: "", 3: ""}, nil, configs{"cleanup.policy": "delete", "retention.ms": "1000", "retention.bytes": "-1"}, silent},
	} {
		tell(t, model.KRaft44, 3, func(s story) {
			s.hiddenConfigs = test.hidden
			maps.Copy(s.topic("archive", 1, on(1, 2)).Configs, test.topic)
			maps.Copy(s.cluster.Broker(3).Configs, test.to)
			s.ends(s.move(moveTo("archive", 0, 3, 2)), test.want)
		})
	}
}

func TestABatchWaitsForAnUnknownRetentionUntilItIsReadOrNamed(t *testing.T) {
	const unknown = "could not read the default retention of broker-2"
	for _, isContinued := range []bool{false, true} {
		tell(t, model.KRaft44, 2, func(s story) {
			s.topic("archive", 1, on(1), on(1), on(1))
			run := s.move(reassign.Request{Off: on(1), MovesPerBroker: 1})
			s.untilMoving()
			s.hiddenConfigs = map[int32]string{2: ""}
			s.waits(run, unknown)
			s.topic("late", 1, on(1))
			if isContinued {
				s.kill(run)
				s.ends(s.resume(), "^Replicas of 4 partitions moved.*"+unknown)
				return
			}
			s.hiddenConfigs = nil
			s.ends(run, "^Replicas of 4 partitions moved")
		})
	}
}

func TestACleanElectionIsNoLoss(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		topic := s.topic("ledger", 1, on(1, 2))
		topic.AllowsUnclean = true
		run := s.move(moveTo("ledger", 1e6, 3, 2))
		s.untilCopied(topic.Partitions[0], 3, 3e6)
		s.cluster.Kill(1)
		s.ends(run, "^Replicas of 1 partition moved")
	})
}

func TestAThrottleThatAnotherToolRemovesOrRaisesIsSetAgain(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		scans := s.topic("scans", 1)
		s.cluster.AddPartition(scans, on(1), 500e6)
		rates := s.cluster.Broker(2).Configs
		run := s.move(moveTo("scans", 1e6, 2))
		s.untilMoving()
		clear(scans.Configs)
		s.until("the lists are set again", func() bool { return len(scans.Configs) == 2 })
		rates[model.FollowerRate] = "9000000"
		s.until("the rate is set again", func() bool { return rates[model.FollowerRate] == "1000000" })
		rates[model.FollowerRate] = "500000"
		s.until("the lower rate is adopted", func() bool { return s.cluster.Broker(1).Configs[model.LeaderRate] == "500000" })
		s.kill(run)
		s.ends(run, "throttle of scans is missing.*throttle of broker-2 is 9.0 MB a second instead of 1.0 MB.*to 500 kB a second")
		s.ends(s.status(), "^interrupted at 500000")
		clear(scans.Configs)
		s.ends(s.status(), "^interrupted at 0. The throttle of scans is missing")
	})
}

func TestAColleaguesCancellationNamesTheThrottleThatItLeaves(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		labels := s.cluster.AddPartition(s.topic("labels", 1), on(1), 1e3)
		s.topic("parcels", 1, on(1))
		run := s.move(reassign.Request{Off: on(1), Throttle: 1e6})
		s.untilMoving()
		s.kill(run)
		s.until("the small topic arrives", func() bool { return !labels.IsMoving() })
		const want = "^1 partition back.*The throttle of labels remains.*topic alter labels --delete-config"
		s.ends(s.cancel(s.colleague, reassign.Cancellation{}), want)
	})
}

func TestOnlyContinueRepeatsAMoveThatAColleagueHasCancelled(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		tell(t, model.KRaft44, 2, func(s story) {
			parcels := s.topic("parcels", 1, on(1)).Partitions[0]
			run := s.move(moveTo("parcels", 1e6, 2))
			s.untilCopied(parcels, 2, 2e6)
			if isKilled {
				s.kill(run)
			}
			s.ends(s.cancel(s.colleague, reassign.Cancellation{}), "^1 partition back")
			if !isKilled {
				s.ends(run, "^error: .*was cancelled or replaced.*--continue repeats")
			}
			s.ends(s.status(), "^cancelled")
			for range 2 {
				s.ends(s.verify(), "^error: .*cancelled.*--continue repeats")
			}
			if n := s.moves[parcels.TopicPartition].number; n != 1 {
				t.Fatalf("the move has begun %d times", n)
			}
			s.ends(s.move(reassign.Request{Continue: true}), "^Replicas of 1 partition moved")
		})
	}
}

func TestACancellationOutlastsTheElectionOfAController(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		s.topic("parcels", 1, on(1))
		request := moveTo("parcels", 1e3, 2)
		request.AtOnce = true
		s.ends(s.move(request), "are moving")
		s.controllerBackAt = time.Now().Add(20 * time.Second)
		s.ends(s.cancel(s.operator, reassign.Cancellation{}), "^1 partition back")
	})
}

// The events of the next stories are too rare for the seeds of the usual run. Each story checks that its event has happened.

func TestAReceiverThatReturnsBetweenTheThrottleAndTheRequestGetsARate(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		scans := s.topic("scans", 1, on(1))
		run := s.move(moveTo("scans", 4e6, 2))
		receiver := s.cluster.Broker(2)
		s.beforeEach = func() {
			if run.seen != nil && s.restartedAt.IsZero() && s.storedPlan().State != "" && !run.throttledAt.Before(s.storedPlan().Began) {
				s.cluster.Kill(2)
				s.cluster.Drop(2)
			}
			if len(scans.Configs)+len(s.cluster.Broker(1).Configs) > 0 && !receiver.IsUp {
				s.cluster.Start(2)
				s.restartedAt = time.Now()
			}
		}
		s.ends(run, "^Replicas of 1 partition moved.*broker-2 was away when the throttle was set")
	})
}

func TestAHiddenRateIsRemovedWhenNoTopicIsThrottled(t *testing.T) {
	tell(t, model.KRaft39, 2, func(s story) {
		s.cluster.HidesRates = true
		scans := s.topic("scans", 1, on(1))
		theirs := s.topic("theirs", 1, on(1))
		request := moveTo("scans", 4e6, 2)
		request.AtOnce = true
		s.ends(s.move(request), "are moving")
		clear(scans.Configs)
		s.setLists("other", theirs, reassign.Configs{model.LeaderReplicas: "*"})
		s.ends(s.verify(), "^Done")
		if len(s.cluster.Broker(2).Configs) == 0 {
			t.Fatal("the rate is removed, although it may belong to the other topic")
		}
		clear(theirs.Configs)
		s.ends(s.verify(), "^Done")
		if configs := s.cluster.Broker(2).Configs; len(configs) > 0 {
			t.Error(configs)
		}
	})
}

func TestAPlanIsFoundWhenOnlyBrokersRunThatWereDownAtItsStart(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		s.cluster.Kill(3)
		s.cluster.Drop(3)
		scans := s.topic("scans", 1, on(1)).Partitions[0]
		s.move(moveTo("scans", 1e6, 2))
		s.untilMoving()
		s.cluster.Start(3)
		s.untilCopied(scans, 2, 10e6)
		s.cluster.Kill(1)
		s.cluster.Kill(2)
		s.until("only broker-3 is a member", func() bool { return len(s.cluster.Metadata(nil).Brokers) == 1 })
		s.ends(s.status(), "^running")
	})
}

func TestADeadBrokerKeepsItsFilesIfTopicsAreHidden(t *testing.T) {
	tell(t, model.ZooKeeper39, 3, func(s story) {
		s.topic("orders", 1, on(3, 1))
		s.isLocal = true
		s.wish = &wish{Request: reassign.Request{Off: on(3), Throttle: 4e6}, retires: true}
		run := s.start(s.operator, func(ctx context.Context, p *process) (string, error) { return p.retire(ctx, s.wish, 0) })
		s.untilMoving()
		s.topic("secret", 1, on(3)).IsHidden = true
		s.cluster.Kill(3)
		s.ends(run, "^error: broker-3 is down, and may have replicas of topics that you may not see")
	})
}

func TestVerifyThrottlesTheMoveOfAnotherToolBesideAnInterruptedPlan(t *testing.T) {
	tell(t, model.KRaft44, 3, func(s story) {
		scans, parcels := s.topic("scans", 1), s.topic("parcels", 1)
		s.cluster.AddPartition(scans, on(1), 50e6)
		s.cluster.AddPartition(parcels, on(1), 1e9)
		run := s.move(moveTo("scans", 1e6, 2))
		s.untilMoving()
		s.kill(run)
		if err := s.cluster.Reassign(parcels.Partitions[0].TopicPartition, on(3)); err != nil {
			t.Fatal(err)
		}

		verify := s.start(s.operator, func(ctx context.Context, p *process) (string, error) {
			return p.executor().Verify(ctx, reassign.Verification{Throttle: 50e6}, p.listener())
		})
		isThrottled := func() bool {
			return len(parcels.Configs) == 2 && s.cluster.Broker(3).Configs[model.FollowerRate] == "50000000"
		}
		s.until("the other move is throttled", isThrottled)
		s.untilCopied(parcels.Partitions[0], 3, 300e6)
		if !isThrottled() {
			t.Errorf("the end of the plan has removed the throttle of the other move: %v", parcels.Configs)
		}
		s.ends(verify, "Done")
		if len(parcels.Configs) > 0 {
			t.Errorf("the throttle stays: %v", parcels.Configs)
		}
	})
}
