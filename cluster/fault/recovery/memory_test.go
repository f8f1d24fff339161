package recovery

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cluster/recording"
)

func TestARecordingThatFailsIsLoggedOnceAndContinues(t *testing.T) {
	dir := t.TempDir()
	folder := filepath.Join(dir, recording.Folder)
	if err := os.WriteFile(folder, nil, 0o600); err != nil { // a file is in the way
		t.Fatal(err)
	}
	var log strings.Builder
	s := newStage(t, "")
	s.tracker.memory = memory{log: slog.New(slog.NewTextHandler(&log, nil)), writer: recording.NewWriter(folder)}
	defer s.tracker.memory.writer.Close()

	s.read(after(60))
	s.read(after(120))
	if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "is not recorded") {
		t.Errorf("after two errors, the log has %q", got)
	}

	if err := os.Remove(folder); err != nil {
		t.Fatal(err)
	}
	log.Reset()
	s.read(after(180))
	s.read(after(240))
	if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "is recorded again") || recording.Latest(dir) == nil {
		t.Errorf("after the repair, the log has %q", got)
	}
}

func TestEachReturnOfAControllerIsLogged(t *testing.T) {
	var log strings.Builder
	s := newStage(t, "")
	s.tracker.log = slog.New(slog.NewTextHandler(&log, nil))
	for i, controller := range []int32{-1, -1, 2, 2} {
		s.state.Controller = controller
		s.read(after(float64(i)))
	}
	if got := log.String(); strings.Count(got, "controller seen") != 1 || !strings.Contains(got, "broker-2") {
		t.Errorf("the log has %q, want one line about broker-2", got)
	}
}
