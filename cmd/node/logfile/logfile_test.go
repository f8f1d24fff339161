package logfile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func TestFullLogIsRenamed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.log")
	if err := os.WriteFile(path, []byte("before\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const lines, most = 100, 1000 // lines of 7 bytes: one rename
	l, err := open(path, most)
	if err != nil {
		t.Fatal(err)
	}
	var writers sync.WaitGroup
	for w := range 2 {
		writers.Go(func() {
			for i := range lines {
				fmt.Fprintf(l, "%d %04d\n", w, i)
			}
		})
	}
	writers.Wait()
	var all string
	for _, p := range []string{path + suffix, path} {
		text, err := os.ReadFile(p)
		if err != nil || len(text) > most || len(text) == 0 {
			t.Errorf("%s: %d bytes, %v", p, len(text), err)
		}
		all += string(text)
	}
	if !strings.HasPrefix(all, "before\n") || strings.Count(all, "\n") != 1+2*lines {
		t.Errorf("%d lines, want %d, the first %.10q", strings.Count(all, "\n"), 1+2*lines, all)
	}
	for w := range 2 {
		for i := range lines {
			if line := fmt.Sprintf("\n%d %04d\n", w, i); !strings.Contains(all, line) {
				t.Errorf("missing: %q", line)
			}
		}
	}
}

func TestLogContinuesIfItCannotBeRenamed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.log")
	if err := os.MkdirAll(filepath.Join(path+suffix, "in the way"), 0o700); err != nil {
		t.Fatal(err)
	}
	l, err := open(path, 10)
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if _, err := l.Write([]byte("12345678\n")); err != nil {
			t.Error(err)
		}
	}
	if text, err := os.ReadFile(path); err != nil || len(text) != 27 {
		t.Errorf("%q %v", text, err)
	}
}
