package recovery

import (
	"log/slog"

	"kdrill/cluster/recording"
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
	err := m.writer.Add(moment)
	if fails := err != nil; fails != m.fails { // log only the first of many errors
		if m.fails = fails; fails {
			m.log.Error("the state of the cluster is not recorded", "err", err)
		} else {
			m.log.Info("the state of the cluster is recorded again")
		}
	}
}
