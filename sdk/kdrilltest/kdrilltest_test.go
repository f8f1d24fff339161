package kdrilltest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestLaunchReportsTheReason(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "text"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"text": "noexec", "missing": "set KDRILL_PROGRAM to the path"} {
		t.Setenv("KDRILL_PROGRAM", filepath.Join(folder, name))
		if _, err := Launch(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// failed is a test that has failed, and keeps its log and its last error.
type failed struct {
	testing.TB
	log, problem *string
}

func (failed) Failed() bool                        { return true }
func (f failed) Errorf(format string, args ...any) { *f.problem = fmt.Sprintf(format, args...) }
func (f failed) Logf(format string, args ...any)   { *f.log = fmt.Sprintf(format, args...) }

func TestAFaultWithoutAHitFailsItsTest(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"warnings": ["kdrill fail produce: hit no request"]}`)
	}))
	defer api.Close()
	var problem string
	t.Run("idle", func(t *testing.T) { (&Server{API: api.URL}).For(failed{t, new(string), &problem}) })
	if !strings.Contains(problem, "hit no request") {
		t.Errorf("the test failed with %q", problem)
	}
}

func TestASharedClusterIsHealedAfterAFailure(t *testing.T) {
	if os.Getenv("KDRILL_PROGRAM") == "" {
		t.Skip("it needs a program in KDRILL_PROGRAM, as in .ci/sdk")
	}
	if _, err := Launch("--brokers=0"); err == nil || !strings.Contains(err.Error(), "0 brokers") {
		t.Errorf("a cluster without brokers: %v", err)
	}
	kafka := Start(t)
	var log, problem string
	t.Run("fails", func(t *testing.T) {
		got := kafka.For(failed{t, &log, &problem}).Pause("broker-1", "registry-1")
		if !slices.Equal(got, []string{"broker-1", "registry-1"}) {
			t.Errorf("paused %v", got)
		}
	})
	if !strings.Contains(log, "registry-1 paused") {
		t.Errorf("the failed test logged %q", log)
	}
	kafka.WaitUntilHealthy(2 * time.Minute)
	t.Run("hits nothing", func(t *testing.T) {
		idle := kafka.For(failed{t, new(string), &problem})
		idle.Fail("end-txn", "--silent")
		if hits := idle.Hits(); !slices.Equal(hits, []int{0}) {
			t.Errorf("a fault without requests has the hits %v", hits)
		}
	})
	if !strings.Contains(problem, "hit no request") {
		t.Errorf("a test whose fault hit nothing failed with %q", problem)
	}
	kafka.CreateTopic(Topic{Name: "orders", Partitions: 1})
	kafka.Clean()
	kafka.CreateTopic(Topic{Name: "orders", Partitions: 2})
}

// BenchmarkLaunch measures the time until a cluster is ready. It needs a program, as in KDRILL_PROGRAM.
func BenchmarkLaunch(b *testing.B) {
	for b.Loop() {
		s, err := Launch()
		if err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		if err := s.Close(); err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
	}
}
