package recording

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"kdrill/admin"
)

func savedReading(t *testing.T, dir, clusterID string) (LastReading, time.Time) {
	t.Helper()
	at := time.Now().Truncate(time.Second)
	r := LastReadingOf(dir, clusterID, "ann", "a:9092")
	if err := r.Save(&admin.Snapshot{At: at, ClusterID: clusterID}); err != nil {
		t.Error(err)
	}
	return r, at
}

func TestAReadingBeginsAHistory(t *testing.T) {
	dir := t.TempDir()
	r, at := savedReading(t, dir, "../one")
	if s := r.Load(at.Add(24 * time.Hour)); s == nil || s.ClusterID != "../one" || !s.Observed.Equal(at) {
		t.Errorf("a day later: %+v", s)
	}
	for name, s := range map[string]*admin.Snapshot{
		"another cluster":        LastReadingOf(dir, "two", "ann", "a:9092").Load(at),
		"another login":          LastReadingOf(dir, "../one", "bob", "a:9092").Load(at),
		"another address":        LastReadingOf(dir, "../one", "ann", "b:9092").Load(at),
		"a month later":          r.Load(at.Add(30 * 24 * time.Hour)),
		"the clock was set back": r.Load(at.Add(-time.Hour)),
	} {
		if s != nil {
			t.Errorf("%s gets the reading", name)
		}
	}
}

func TestADamagedReadingIsReplaced(t *testing.T) {
	for name, damage := range map[string]func(path string) error{
		"empty":        func(path string) error { return os.Truncate(path, 0) },
		"cut":          func(path string) error { return os.Truncate(path, 200) },
		"huge":         func(path string) error { return os.Truncate(path, 1<<30) },
		"newer format": func(path string) error { return os.WriteFile(path, []byte(titleWords+"99\n"), 0o600) },
		"a pipe": func(path string) error {
			_ = os.Remove(path)
			return syscall.Mkfifo(path, 0o600)
		},
	} {
		dir := t.TempDir()
		r, at := savedReading(t, dir, "one")
		if err := damage(r.path); err != nil {
			t.Fatal(err)
		}
		if r.Load(at) != nil {
			t.Errorf("%s: it is loaded", name)
		}
		if r, at = savedReading(t, dir, "one"); r.Load(at) == nil {
			t.Errorf("%s: it is not replaced", name)
		}
	}
}

func TestJobsShareAReading(t *testing.T) {
	dir := t.TempDir()
	var jobs sync.WaitGroup
	for range 4 {
		jobs.Go(func() {
			for range 5 {
				if r, _ := savedReading(t, dir, "one"); r.Load(time.Now()) == nil {
					t.Error("a job finds no reading")
				}
			}
		})
	}
	jobs.Wait()
}

func TestReadingsAreLimited(t *testing.T) {
	dir := t.TempDir()
	for i := range mostReadings + 5 {
		savedReading(t, dir, fmt.Sprint(i))
	}
	if files, _ := filepath.Glob(filepath.Join(dir, ".readings", "*")); len(files) != mostReadings {
		t.Errorf("%d files", len(files))
	}
}

func TestRootLeavesTheHomeOfAUserAlone(t *testing.T) {
	home := t.TempDir()
	if err := os.Chown(home, 4711, 4711); err != nil {
		t.Skip("only root can give a folder away")
	}
	err := LastReadingOf(filepath.Join(home, "state"), "one", "", "a:9092").Save(&admin.Snapshot{At: time.Now()})
	if left, _ := os.ReadDir(home); err == nil || len(left) > 0 {
		t.Errorf("%v, and the home has %v", err, left)
	}
}

func TestTheReadingOfAnEarlierReleaseIsANamesake(t *testing.T) {
	dir := t.TempDir()
	r, at := savedReading(t, dir, "one")
	savedReading(t, dir, "two")
	if err := os.Rename(r.path, filepath.Join(dir, ".readings", "a1b7654478a29ee6e234aab344df4146"+suffix)); err != nil {
		t.Fatal(err)
	}
	if all := r.Namesakes(); len(all) != 1 || all[0].Load(at).ClusterID != "one" {
		t.Errorf("namesakes: %v", all)
	}
}
