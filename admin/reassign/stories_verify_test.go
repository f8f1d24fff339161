package reassign_test

import (
	"context"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/model"
)

func TestVerifyEndsTheRunningBatchAndOnlyContinueStartsTheNext(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		big := s.topic("big", 1, on(2), on(2), on(2), on(2))
		run := s.move(reassign.Request{Off: on(2), Throttle: 4e6, MovesPerBroker: 1})
		s.untilMoving()
		s.steer(reassign.Steering{Pause: true})
		s.ends(s.verify(), "^error: the plan is paused after 1 of 4 moves.*--continue")
		s.steer(reassign.Steering{Resume: true})
		s.untilMoving()
		s.kill(run)
		s.ends(s.verify(), "^error: the plan is interrupted after 2 of 4 moves, and no replica is moving.*--continue")
		if n := s.countOn(2); n != 2 || len(big.Configs)+len(s.cluster.Broker(1).Configs) > 0 {
			t.Errorf("broker-2 has %d replicas, want 2 and no throttle:%s", n, s.describeCluster())
		}

		s.topic("late", 1, on(2))
		s.ends(s.resume(), "^Replicas of 5 partitions moved.*1 further move, because broker-2 has a replica of late/0")
		if n := s.countOn(2); n > 0 {
			t.Errorf("broker-2 has %d replicas", n)
		}
	})
}

func TestVerifyClosesAPlanWhoseLastBatchRunsButDoesNotExtendIt(t *testing.T) {
	for _, isComplete := range []bool{true, false} {
		tell(t, model.KRaft44, 2, func(s story) {
			s.topic("big", 1, on(2))
			run := s.move(reassign.Request{Off: on(2), Throttle: 4e6})
			s.untilMoving()
			s.kill(run)
			if isComplete {
				s.ends(s.verify(), "^Replicas of 1 partition moved. Done")
				return
			}

			s.topic("late", 1, on(2))
			s.ends(s.verify(), "^error: the plan is interrupted.*--continue.*broker-2 has a replica of late/0")
			if n := s.countOn(2); n != 1 {
				t.Errorf("broker-2 has %d replicas, want that of late", n)
			}
		})
	}
}

func TestVerifyNoticesAPauseWhileItRemovesTheThrottle(t *testing.T) {
	tell(t, model.ZooKeeper39, 3, func(s story) {
		p := s.topic("big", 1, on(1, 2)).Partitions[0]
		request := moveTo("big", 4e6, 2, 3)
		request.AtOnce = true
		s.ends(s.move(request), "^Replicas of 1 partition are moving")
		s.until("the move ends", func() bool { return !p.IsMoving() })

		s.maxDelay = time.Second
		verifying := s.verify()
		s.until("the removal begins", func() bool { return verifying.hasChanged })
		s.maxDelay = time.Millisecond
		s.steer(reassign.Steering{Pause: true})
		s.ends(verifying, "^error: the plan is paused after 1 of 1 move")
	})
}

func TestVerifyChecksMovesThatBeganAtOnce(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		p := s.topic("big", 1, on(2), on(2)).Partitions[0]
		s.ends(s.move(reassign.Request{Off: on(2), AtOnce: true}), "^Replicas of 2 partitions are moving")
		if err := s.cluster.Reassign(p.TopicPartition, nil); err != nil {
			t.Fatal(err)
		}
		s.ends(s.verify(), "^error: big/0 is still in its old place. No replica is moving")
	})
}

func TestVerifyKeepsTheThrottleOfATopicThatDoesNotMove(t *testing.T) {
	tell(t, model.KRaft44, 2, func(s story) {
		theirs := s.topic("theirs", 1, on(1, 2))
		s.setLists("other", theirs, reassign.Configs{model.LeaderReplicas: "0:1", model.FollowerReplicas: "0:2"})
		s.cluster.Broker(2).Configs[model.FollowerRate] = "1000001"
		s.ends(s.verify(), "^Done.*theirs keeps a throttle.*topic alter theirs --delete-config")
		if rates := s.cluster.Broker(2).Configs; len(theirs.Configs) != 2 || len(rates) != 1 {
			t.Errorf("got the lists %v and the rates %v, want them unchanged", theirs.Configs, rates)
		}
	})
}

func TestGoingBackSucceedsOnlyIfNoPartitionIsLeftOut(t *testing.T) {
	back := reassign.Request{Back: true}
	excepting := reassign.Request{Back: true, Except: []admin.TopicPartition{{Topic: "big"}}}
	for _, test := range []struct {
		partitions [][]int32
		request    reassign.Request
		want       string
	}{
		{[][]int32{on(1)}, back, "^error: nothing was moved.*kdrill topic move big/0 --to 1"},
		{[][]int32{on(1), on(1)}, back, "^error: .*only in part.*1 partition moved.*kdrill topic move big/0 --to 1"},
		{[][]int32{on(1), on(1)}, excepting, "^Replicas of 1 partition moved"},
	} {
		tell(t, model.KRaft44, 3, func(s story) {
			s.topic("big", 1, test.partitions...)
			s.ends(s.move(moveTo("big", 0, 2)), "^Replicas of")
			theirs := moveTo("big", 0, 3)
			theirs.Partitions = []int32{0}
			s.wish = &wish{Request: theirs}
			move := func(ctx context.Context, p *process) (string, error) { return p.move(ctx, theirs, 0) }
			s.ends(s.start(s.colleague, move), "^Replicas of")

			s.ends(s.move(test.request), test.want)
		})
	}
}
