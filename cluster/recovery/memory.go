package recovery

import (
	"log/slog"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// memory records the cluster. A disk that is full does not stop the tracker.
type memory struct {
	log    *slog.Logger
	writer *recording.Writer // nil before the tracker runs
	fails  bool
}

func (m *memory) add(moment recording.Moment) {
	if m.writer == nil {
		return
	}
	var err error
	if bug := background.Contain("the recording of a moment", func() { err = m.writer.Add(moment) }); bug != nil {
		err = bug
		m.writer.Close() // the next moment begins a file
	}
	if fails := err != nil; fails != m.fails { // log only the first of many errors
		if m.fails = fails; fails {
			m.log.Error("the state of the cluster is not recorded", "err", err)
		} else {
			m.log.Info("the state of the cluster is recorded again")
		}
	}
}

// interruption returns the event for the time without a supervisor. last is the last snapshot before it, nil if there is none.
func interruption(last *admin.Snapshot, now time.Time) cluster.Event {
	note := "was interrupted"
	if last != nil && last.At.Before(now) {
		note += " for up to " + human.Age(now.Sub(last.At))
	}
	return cluster.Event{At: now, Kind: admin.KindObserver, Subject: admin.RecordingInterrupted, Note: note + ": its process had ended"}
}
