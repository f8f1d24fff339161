package wording

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/predict"
)

func TestALagThatDoesNotChangeIsNotCalledSteady(t *testing.T) {
	for lag, want := range map[int64]string{5: "keeps up", 5000: "stays behind"} {
		o := predict.Outlook{Trend: admin.Trend{Over: time.Minute, Least: lag}, Lag: lag, PerSecond: 10}
		if got := ShortTrend(o).Text; got != want {
			t.Errorf("a lag of %d: %q, want %q", lag, got, want)
		}
	}
}

func TestAGroupNeverKeepsUpBesideALongDelay(t *testing.T) {
	o := predict.Outlook{Trend: admin.Trend{Over: time.Minute}, Lag: 429, Delay: 141 * time.Second}
	if got := Trend(o).Text; got != "stays behind" {
		t.Errorf("got %q, want stays behind", got)
	}
}

func TestATrendThatNeedsMoreTimeSaysSo(t *testing.T) {
	for lag, want := range map[int64]string{429: "measuring", -1: "?"} {
		if got := Trend(predict.Outlook{Lag: lag, Delay: 32 * time.Second}).Text; got != want {
			t.Errorf("a lag of %d: %q, want %q", lag, got, want)
		}
	}
}
