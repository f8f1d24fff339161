package timelines

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/testkit/synctest"
)

// sight is the group billing as a console shows it at one moment.
type sight struct {
	at time.Duration
	*admin.Group
}

func (s sight) words() string {
	words, _ := predict.OutlookOfGroup(s.Group).Words()
	return words
}

func (s sight) String() string {
	return fmt.Sprintf("at %s: lag %s, %s behind, %.1f/s, %q", s.at, phrases.Behind(s.Group), s.Delay(), s.PerSecond, s.words())
}

// watch opens a console on the group billing at one time, and returns what it shows in each second until another.
func watch(t *testing.T, events string, from, to time.Duration) (sights []sight) {
	t.Helper()
	cases, err := parse("case watch\n" + events)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, cases[0].events, time.Now().Add(-from))
		o := observe.New(m.clientConfig())
		o.SetInterest(interests.Interest{Group: "billing"})
		o.Judge(func() *admin.Snapshot { return nil })
		ctx, stop := context.WithTimeout(t.Context(), to-from)
		defer stop()
		ended := make(chan error)
		go func() { ended <- o.Run(ctx) }()

		for {
			select {
			case s := <-o.Snapshots():
				at := s.At.Sub(m.zero).Truncate(time.Second)
				if g, exists := s.Group("billing"); exists && (len(sights) == 0 || sights[len(sights)-1].at < at) {
					sights = append(sights, sight{at, g})
				}
			case <-o.Events():
			case err := <-ended:
				if err != nil && ctx.Err() == nil {
					t.Error(err)
				}
				time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
				return
			}
		}
	})
	if len(sights) < int((to-from)/time.Second)/2 {
		t.Fatalf("only %d readings", len(sights))
	}
	return sights
}

func TestTheTrendIsTrueInEverySecond(t *testing.T) {
	skipIfCostly(t)
	const (
		orders  = "topic orders rate=1\n"
		job     = "group billing members=none memberless no-epoch commit-every="
		tooSlow = "topic orders rate=3\ngroup billing\n-1m group billing speed=1\n"
		single  = "topic orders rate=0\ngroup billing commit-every=10s\n-299s every 40s topic orders write=1"
		batches = "topic orders rate=0\ngroup billing speed=1\n-2m every 10s topic orders write=30"
		inTurn  = "topic orders partitions=10 rate=0\n-10s topic orders write=500\n-5s group billing in-turn speed=10"
		blocked = "topic orders partitions=1\ngroup billing\n-140s topic orders begin=importer"
	)
	for name, c := range map[string]struct {
		events              string
		opened, from, until time.Duration // in seconds
		want                string        // a pattern for the words
	}{
		"a healthy group":             {orders + "group billing", -60, 0, 60, "keeps up"},
		"single records":              {single, -120, 0, 120, "keeps up|-"},
		"a job with checkpoints":      {orders + job + "1m", -70, 0, 180, "commits rarely"},
		"a job with rare ones":        {orders + job + "5m", -60, 0, 360, "commits rarely"},
		"a new job":                   {orders + "-130s " + job + "1m", -140, -55, 60, "commits rarely"},
		"members that commit rarely":  {orders + "group billing commit-every=30s", -120, 0, 120, "commits rarely"},
		"a job that is too slow":      {"topic orders\n" + job + "1m\n-3m group billing speed=2", -180, 0, 120, "rising"},
		"a job that has stopped":      {orders + job + "1m\n1s group billing stops-in=orders", -120, 130, 180, "no commit for .*"},
		"an open transaction":         {blocked, 0, 0, 40, `open transaction|\?`},
		"writes that have ended":      {tooSlow + "0s topic orders rate=0", -60, 8, 60, "falling.*"},
		"writes in batches":           {batches, -120, 0, 60, "rising"},
		"partitions without a commit": {inTurn, -15, 0, 120, `falling|no first commit|\?`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := regexp.MustCompile("^(" + c.want + ")$")
			for _, s := range watch(t, c.events, c.opened*time.Second, c.until*time.Second) {
				if s.at >= c.from*time.Second && !want.MatchString(s.words()) {
					t.Fatalf("%s, want %s", s, c.want)
				}
			}
		})
	}
}

func TestTheTimeLeftIsAboutRight(t *testing.T) {
	const tooSlow = "topic orders rate=3\ngroup billing\n-1m group billing speed=1\n"
	for name, events := range map[string]string{
		"the writes end":           tooSlow + "0s topic orders rate=0",
		"the group becomes faster": tooSlow + "0s group billing speed=5",
		"a pause": "topic orders partitions=1 rate=0\n-70s topic orders write=300\n-60s group billing speed=3\n" +
			"-19s group billing stops-in=orders\n17s group billing stops-in=none",
		"both": tooSlow + "0s topic orders rate=0\n10s group billing speed=2",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkTimeLeft(t, watch(t, events, -time.Minute, 150*time.Second))
		})
	}
}

func checkTimeLeft(t *testing.T, sights []sight) {
	t.Helper()
	var doneAt time.Duration
	for _, s := range sights {
		if s.Delay() > 10*time.Second {
			doneAt = s.at
		}
	}

	stated := 0
	for _, s := range sights {
		_, text, isStated := strings.Cut(s.words(), "done in ")
		left, _ := human.ParseDuration(text)
		if truth := max(0, doneAt-s.at); isStated && s.at > 15*time.Second {
			stated++
			if left > 2*truth+15*time.Second || left < truth/2-15*time.Second {
				t.Fatalf("%s, but it takes %s", s, truth)
			}
		}
	}
	if stated == 0 {
		t.Error("no time left is ever stated")
	}
}

func TestPartitionsThatAreReadInTurnCountOnceInTheRate(t *testing.T) {
	t.Parallel()
	const events = "topic orders partitions=10 rate=0\n-10s topic orders write=480\n-5s group billing in-turn speed=10\n"
	for _, s := range watch(t, events, -15*time.Second, 3*time.Minute) {
		if s.at > 20*time.Second && (s.PerSecond < 8 || s.PerSecond > 12) {
			t.Fatalf("%s, want 10/s", s)
		}
	}
}
