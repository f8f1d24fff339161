package recording

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestGapsAreFoundInTheFolderAndInItsExport(t *testing.T) {
	dir := t.TempDir()
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	for _, seconds := range [][]int{
		{0, 10, 20},     // then the recorder is killed, and returns at once
		{25, 35, 635},   // the computer sleeps
		{645, 655, 665}, // the next file begins without a gap
	} {
		w := NewWriter(filepath.Join(dir, Folder))
		for _, second := range seconds {
			if err := w.Add(Moment{Snapshot: &admin.Snapshot{At: at(second), Groups: []admin.Group{{ID: "g", Lag: 7}}}}); err != nil {
				t.Fatal(err)
			}
		}
		w.Close()
	}
	timeline(t, dir, admin.Event{At: at(24), Subject: admin.RecordingInterrupted, Detail: admin.ReachChanged{}})
	file, err := os.Create(filepath.Join(dir, "export"))
	if err != nil {
		t.Fatal(err)
	}
	if err := Of(dir).Export(file); err != nil || file.Close() != nil {
		t.Fatal(err)
	}
	exported, err := Open(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	want := []Gap{{at(20), at(25)}, {at(35), at(635)}}
	for _, r := range []*Recording{Of(dir), exported} {
		p, err := r.Look(at(300), 0)
		same := slices.EqualFunc(p.Gaps, want, func(a, b Gap) bool { return a.From.Equal(b.From) && a.To.Equal(b.To) })
		if err != nil || !same || p.Ended != (r != exported) {
			t.Errorf("gaps %v, ended %t: %v", p.Gaps, p.Ended, err)
		}
		lags, err := r.Lags("g", at(30), at(640))
		if err != nil || len(lags) != 3 || lags[1].Lag != -1 {
			t.Errorf("the lag is known during the gap: %v, %v", lags, err)
		}
	}
}
