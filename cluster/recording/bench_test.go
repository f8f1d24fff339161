package recording

import (
	"path/filepath"
	"testing"
	"time"
)

// BenchmarkDay records a day of a cluster with 1,000 partitions and 50 groups that read them, with a snapshot each second and a fault each hour. It reports
// the size of the files and the slowest jump.
func BenchmarkDay(b *testing.B) {
	for name, busy := range map[string]bool{"busy": true, "idle": false} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				day(b, busy)
			}
		})
	}
}

const aDay = 24 * 60 * 60 // seconds

func day(b *testing.B, busy bool) {
	dir := b.TempDir()
	s := simulate(1, 100, 10, 50)
	s.busy = busy
	w := NewWriter(filepath.Join(dir, Folder))
	var took time.Duration
	moments := 0
	for second := 0; second < aDay; {
		step := 1
		switch at := second % 3600; {
		case at == 1800:
			s.stop(int32(second/3600)%3 + 1)
		case at == 1830:
			s.stop(0)
		case at < 1800 || at > 1900: // nothing happens, so the writer would ignore most of the snapshots
			step = 5
		}
		second += step
		s.pass(time.Duration(step) * time.Second)
		m := s.moment()
		begun := time.Now()
		if err := w.Add(m); err != nil {
			b.Fatal(err)
		}
		took += time.Since(begun)
		if w.last == m {
			moments++
		}
	}
	w.Close()
	files, err := filesIn(w.dir)
	if err != nil {
		b.Fatal(err)
	}
	if len(files) < 24 {
		b.Errorf("only %d files of a day are left", len(files))
	}
	size := int64(0)
	for _, f := range files {
		size += f.size
	}
	r := Of(dir)
	begun := time.Now()
	if _, err := r.Look(start, 0); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(time.Since(begun).Seconds()*1000, "ms/open")
	slowest := time.Duration(0)
	for second := 0; second < aDay; second += 601 {
		begun := time.Now()
		if _, err := r.Look(start.Add(time.Duration(second)*time.Second), 0); err != nil {
			b.Fatal(err)
		}
		slowest = max(slowest, time.Since(begun))
	}
	b.ReportMetric(float64(size)/1e6, "MB")
	b.ReportMetric(float64(moments), "moments")
	b.ReportMetric(took.Seconds(), "s/day")
	b.ReportMetric(slowest.Seconds()*1000, "ms/jump")
	b.ReportMetric(0, "ns/op")
}
