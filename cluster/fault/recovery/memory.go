package recovery

import (
	"log/slog"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/stored"
)

// memory records the cluster. A disk that is full does not stop the tracker.
type memory struct {
	log    *slog.Logger
	dir    string            // of the cluster, empty before the tracker runs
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

func (m *memory) save(f failure.Failure) error {
	if m.dir == "" {
		return nil
	}
	contents, err := stored.EncodeJSON(fault.Stored{Failure: f})
	if err != nil {
		return err
	}
	return recording.SaveFailure(m.dir, f.Faults[0].ID(), contents)
}

func (m *memory) noteChange(at time.Time) {
	if m.writer != nil {
		m.writer.NoteChange(at)
	}
}

// recordGap adds a time in which the supervisor did not run to the timeline.
func (t *Tracker) recordGap(gap admin.Gap, why string) {
	t.gap = gap
	note := "was interrupted"
	if !gap.From.IsZero() && gap.From.Before(gap.To) {
		note += " for up to " + human.Age(max(gap.To.Sub(gap.From), time.Second))
	}
	t.supervisor.Record(admin.Event{At: gap.To, Subject: admin.RecordingInterrupted, Detail: admin.ReachChanged{Text: note + ": " + why}})
}

// withGap records a new gap of the observer, or else gives a snapshot the gap before the observer began.
func (t *Tracker) withGap(s *admin.Snapshot) *admin.Snapshot {
	switch {
	case s.Gap.To.After(t.gap.To):
		t.recordGap(s.Gap, "its process was held up")
	case s.Gap.To.Before(t.gap.To):
		s = new(*s)
		s.Gap = t.gap
	}
	return s
}
