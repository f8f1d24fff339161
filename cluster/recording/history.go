package recording

import (
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
)

// Latest returns the last recorded snapshot of a cluster, given its folder. It reads only the newest file that has one,
// and returns nil if there is none or if it is damaged.
func Latest(dir string) *admin.Snapshot { return LatestMoment(dir).Snapshot }

// LatestMoment is [Latest] with the status of the supervisor.
func LatestMoment(dir string) Moment {
	parts, _ := filesIn(filepath.Join(dir, Folder))
	for _, p := range slices.Backward(parts[max(0, len(parts)-2):]) { // the newest file may have just begun
		f := &file{path: p.path}
		if _, err := f.scan(true); err != nil || len(f.blocks) == 0 {
			continue
		}
		if m, err := f.moment(len(f.blocks) - 1); err == nil {
			return m
		}
	}
	return Moment{}
}

// Source calls a function for the recorded moments between two times, the oldest first.
type Source interface {
	Moments(from, to time.Time, each func(Moment)) error
}

// MaxRebuilt limits the time whose outages are read at once, because that judges every partition in every moment.
const MaxRebuilt = time.Hour

// Moments calls a function for the last moment before a time, and for all further ones until another time. A moment keeps its partitions
// and their comparisons after the call, but its other parts are overwritten.
func (r *Recording) Moments(from, to time.Time, each func(Moment)) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.refresh(); err != nil {
		return err
	}
	if next, _ := slices.BinarySearchFunc(r.moments, from, func(m moment, at time.Time) int { return m.at.Compare(at) }); next > 0 {
		from = r.moments[next-1].at
	}
	return r.replay(from, to, func(_ time.Time, m *Moment) {
		s := *m.Snapshot
		s.Topics = slices.Clone(s.Topics)
		for i, t := range s.Topics {
			s.Topics[i] = new(*t)
			s.Topics[i].Partitions = slices.Clone(t.Partitions)
		}
		s.Comparisons = slices.Clone(s.Comparisons)
		for i := range s.Comparisons {
			s.Comparisons[i].Followers = slices.Clone(s.Comparisons[i].Followers)
		}
		each(Moment{&s, m.Status}.complete())
	})
}

// replay calls a function for the moments between two times. The next moment overwrites the one before.
func (r *Recording) replay(from, to time.Time, each func(time.Time, *Moment)) error {
	within := func(b block) bool { return !b.at.Before(from) && !b.at.After(to) }
	visit := func(b block, m *Moment) {
		if within(b) && m.Snapshot != nil {
			each(b.at, new(b.migrate(*m)))
		}
	}
	for _, f := range r.files {
		for i := 0; i < len(f.blocks); i++ {
			if !within(f.blocks[i]) {
				continue
			}
			for i+1 < len(f.blocks) && f.blocks[i+1].first == f.blocks[i].first && within(f.blocks[i+1]) {
				i++
			}
			if _, err := f.replay(i, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// Lags returns the lag of a group at each recorded moment between two times, the oldest first. A gap has an unknown lag.
func (r *Recording) Lags(group string, from, to time.Time) (points []admin.LagPoint, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.refresh(); err != nil {
		return nil, err
	}
	err = r.replay(from, to, func(at time.Time, m *Moment) {
		point := admin.LagPoint{At: at, Lag: -1}
		if g, ok := m.Snapshot.Group(group); ok {
			point.Lag = g.Lag
		}
		points = append(points, point)
	})
	if err != nil {
		return nil, err
	}
	for _, gap := range r.findGaps(nil) {
		if unknown := gap.From.Add(calm); unknown.After(from) && unknown.Before(to) {
			points = append(points, admin.LagPoint{At: unknown, Lag: -1})
		}
	}
	slices.SortStableFunc(points, func(a, b admin.LagPoint) int { return a.At.Compare(b.At) })
	return points, nil
}
