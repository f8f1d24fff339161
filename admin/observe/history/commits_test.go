package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
)

type trendCase struct {
	name     string
	consumes float64
	commits  int // seconds between commits
	behind   int64
	want     string
}

// Records are written at 1,000 a second, and looked at every second.
func TestTheTrendOfALag(t *testing.T) {
	const written = 1000
	for _, c := range []trendCase{
		{"commits every second", written, 1, 0, "keeps up"},
		{"commits every five seconds", written, 5, 0, "keeps up"},
		{"commits every twelve seconds", written, 12, 0, "keeps up"},
		{"is a little too slow", 0.85 * written, 5, 100_000, "rising"},
		{"catches up", 3 * written, 5, 400_000, "falling, done in "},
		{"stays behind", written, 5, 100_000, "steady"},
		{"stands still", 0, 5, 100, "no commit for 1 min"},
	} {
		checkTrend(t, c, written)
	}
}

func checkTrend(t *testing.T, c trendCase, written int) {
	hasSteadySpeed := c.consumes > 0 && c.behind < 400_000
	var l commitHistory
	start := time.Date(2026, 5, 4, 12, 0, 7, 0, time.UTC)
	begin, committed, lag := c.behind, int64(0), int64(0)
	for s := range 90 {
		end := begin + int64(s*written)
		if s%c.commits == 0 {
			committed = min(end, int64(float64(s)*c.consumes))
		}
		lag = end - committed
		now := start.Add(time.Duration(s) * time.Second)
		l.note(now, lag, committed)
		// The speed is known after two commits, and does not jump with those that follow.
		if speed := l.pace.perSecond(now); s > 2*c.commits && hasSteadySpeed && isFarFrom(speed, c.consumes) {
			t.Errorf("a consumer that %s, after %d s: %.0f/s, want %.0f", c.name, s, speed, c.consumes)
		}
		if s == 20 {
			if trend := l.trend(start.Add(20 * time.Second)); trend.Over != 0 {
				t.Errorf("%s: after 20 s: %+v", c.name, trend)
			}
		}
	}
	trend, perSecond := l.trend(start.Add(90*time.Second)), l.pace.perSecond(start.Add(89*time.Second))
	words, worse := wordsOf(trend, lag, perSecond)
	if !strings.HasPrefix(words, c.want) || worse != (c.want == "rising" || strings.HasPrefix(c.want, "no")) {
		t.Errorf("a consumer that %s: %s, want %s (%+v, lag %d, %.0f/s)", c.name, words, c.want, trend, lag, perSecond)
	}
	if hasSteadySpeed && isFarFrom(perSecond, c.consumes) {
		t.Errorf("a consumer that %s: %.0f/s, want %.0f", c.name, perSecond, c.consumes)
	}
	if left := float64(trend.Least) / float64(2*written); c.want == "falling, done in " && isFarFrom(trend.Done().Seconds(), left) {
		t.Errorf("done in %s, and %.0f s are left", trend.Done(), left)
	}
}

func wordsOf(t admin.Trend, lag int64, perSecond float64) (words string, worse bool) {
	return predict.Outlook{Trend: t, Lag: lag, PerSecond: perSecond, IsOverdue: t.Still >= time.Minute}.Words()
}

func isFarFrom(got, want float64) bool { return got < 0.8*want || got > 1.2*want }

// The user looks at other screens for two minutes. Afterwards, the trend is known again after one commit.
func TestTheTrendSurvivesAPause(t *testing.T) {
	for want, consumes := range map[string]int64{"keeps up": 1000, "rising": 500} {
		var l commitHistory
		start := time.Date(2026, 5, 4, 12, 0, 7, 0, time.UTC)
		for s := range int64(190) {
			now := start.Add(time.Duration(s) * time.Second)
			if s > 60 && s < 180 {
				continue
			}
			committed := s / 5 * 5 * consumes
			lag := s*1000 + 10 - committed
			l.note(now, lag, committed)
			words, _ := wordsOf(l.trend(now), lag, l.pace.perSecond(now))
			if known := s >= 30 && s <= 60 || s >= 185; known && words != want || !known && words != human.Unknown {
				t.Errorf("after %d s: %s, want %s", s, words, want)
			}
		}
	}
}

func TestAGroupThatStopsWithItsCoordinatorDoesNotKeepUp(t *testing.T) {
	const perSecond, lastCommit = 20, 60
	start := time.Date(2026, 5, 4, 12, 0, 7, 0, time.UTC)
	for _, failover := range []int64{3, 9} {
		var l commitHistory
		words := ""
		for s := range lastCommit + max(9, failover+2) + 1 {
			if s >= lastCommit && s < lastCommit+failover { // no broker returns the offsets
				continue
			}
			now, committed := start.Add(time.Duration(s)*time.Second), min(s, lastCommit)*perSecond
			lag := s*perSecond + 1 - committed
			delay := time.Duration(lag) * time.Second / perSecond
			l.note(now, lag, committed)
			l.waits.note(waitReading{at: now, committed: committed, unread: lag, delay: delay, condition: readable})

			o := predict.Outlook{Trend: l.trend(now), Lag: lag, PerSecond: l.perSecond(now), Delay: delay}
			o.Longest, o.Span = l.waits.longest, l.waits.span
			if words, _ = o.Word(); s == lastCommit-1 && !o.KeepsUp() {
				t.Errorf("before the failure: %s", words)
			}
		}
		if words != "no commit" {
			t.Errorf("after a failover of %d s: %s", failover, words)
		}
	}
}

// After a pause, the time of the first commit is unknown. It must not begin the period of a speed.
func TestTheSpeedAfterAPause(t *testing.T) {
	t.Parallel()
	for resume := 100; resume < 105; resume++ {
		var p pace
		start := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
		for s := range 200 {
			if s > 60 && s < resume {
				continue
			}
			now := start.Add(time.Duration(s) * time.Second)
			p.note(now, 1, int64(s/5*500), s == 0)
			if speed := p.perSecond(now); s >= resume && (speed < 80 || speed > 120) {
				t.Errorf("%d s after a pause: %.0f/s, want 100", s-resume, speed)
			}
		}
	}
}

// Records are written at 1,000 a second. The pace is quick for two minutes, quiet for ten, and then quick again.
func TestTrendsSurviveTheQuietPace(t *testing.T) {
	for _, c := range []struct {
		reads, behind int64
		want          []string
	}{
		{1000, 0, []string{"keeps up", "steady"}},
		{1000, 100_000, []string{"steady"}},
		{700, 100_000, []string{"rising"}},
		{1500, 900_000, []string{"falling"}},
	} {
		for _, commitsEvery := range []int64{1, 5, 10} {
			for phase := range int64(45) {
				if wrong := firstWrongTrend(c.reads, c.behind, commitsEvery, phase, c.want); wrong != "" {
					t.Errorf("%+v, commits every %d s, phase %d: %s", c, commitsEvery, phase, wrong)
					break
				}
			}
		}
	}
}

func firstWrongTrend(reads, behind, commitsEvery, phase int64, want []string) string {
	var history commitHistory
	start := time.Date(2026, 5, 4, 12, 0, int(phase), 0, time.UTC)
	for second := range int64(840) {
		if isQuiet := second > 120 && second < 720; isQuiet && (second+phase)%12 != 0 {
			continue
		}
		now := start.Add(time.Duration(second) * time.Second)
		committed := second / commitsEvery * commitsEvery * reads
		lag := behind + 10 + second*1000 - committed
		history.note(now, lag, committed)
		speed := history.perSecond(now)
		words, _ := wordsOf(history.trend(now), lag, speed)
		word, _, _ := strings.Cut(words, ",")
		isRight := strings.Contains(strings.Join(want, ","), word) && speed > 0.8*float64(reads) && speed < 1.25*float64(reads)
		if second >= 60 && !isRight {
			return fmt.Sprintf("after %d s: %s, %.0f/s", second, words, speed)
		}
	}
	return ""
}
