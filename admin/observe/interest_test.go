package observe

import (
	"strconv"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/internal/testkit/synctest"
)

func TestAHeldKeyCausesFewRefreshes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := New(kclient.Config{})
		var refreshed []string
		for row := range 100 {
			if row < 50 {
				o.SetInterest(interests.Interest{Configs: strconv.Itoa(row)})
			}
			time.Sleep(19 * time.Millisecond)
			select {
			case <-o.nudge:
				refreshed = append(refreshed, o.wanted().Configs)
			default:
			}
		}
		if len(refreshed) != 5 || refreshed[0] != "0" || refreshed[4] != "49" {
			t.Errorf("refreshes for the rows %v, want five from the first row to the last", refreshed)
		}
	})
}

func TestTheTimingOfAFaultNeverWaitsForItsRefresh(t *testing.T) {
	o := New(kclient.Config{})
	o.SetInterest(interests.Interest{})
	<-o.nudge
	o.SetInterest(interests.Interest{ExactTimes: true})
	if len(o.nudge) == 0 {
		t.Error("no refresh was requested")
	}
}

func TestAChangeOfTheScreenReadsManyGroupsAgainOnlyAfterAnError(t *testing.T) {
	o := &observation{Observer: New(kclient.Config{}), world: newWorld(kclient.Config{}), due: map[string]time.Time{}}
	o.world.Groups["large"] = &history.KnownGroup{Group: admin.Group{Partitions: make([]admin.GroupLag, 6000)}}
	now := time.Now()
	opensGroups := func() bool {
		o.noteInterest(interests.Interest{})
		o.noteInterest(interests.Interest{Groups: true})
		return o.paced(interests.Interest{Groups: true}, now).Groups
	}
	if first, second := opensGroups(), opensGroups(); !first || second {
		t.Errorf("the first visit reads the groups: %v, the second: %v", first, second)
	}
	o.world.unread["groups of broker-1"] = "denied"
	if !opensGroups() {
		t.Error("the error is forgotten, and the groups are not read again")
	}
}

func TestALargeClusterIsJudgedAfterItsFirstRows(t *testing.T) {
	for _, c := range []struct {
		partitions int32
		leader     int32
		age        time.Duration
		isJudged   bool
	}{
		{10, 1, 0, true},
		{3000, 1, 0, false},
		{3000, 1, time.Second, true},
		{3000, -1, 0, true},
	} {
		o := &observation{Observer: New(kclient.Config{}), world: newWorld(kclient.Config{}), started: time.Now()}
		o.Judge(func() *admin.Snapshot { return nil })
		o.world.TopicsAt = o.started
		o.world.Broker(1).Registered = true
		for id := range c.partitions {
			*partitionOf(o.world.Topic("orders"), id) = admin.Partition{ID: id, Leader: c.leader, Replicas: []int32{1}, ISR: []int32{1}}
		}
		s := o.world.snapshot(o.started.Add(c.age))
		o.judge(s)
		if s.Judgement.At.IsZero() == c.isJudged {
			t.Errorf("%+v: judged at %v", c, s.Judgement.At)
		}
	}
}
