package recording

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestABeginningWithoutAKindIsOnlyABound(t *testing.T) {
	at := time.Now().Truncate(time.Second)
	s := &admin.Snapshot{At: at, Judgement: admin.Judgement{Findings: []admin.Finding{
		{Kind: admin.Down, Subject: "broker-3", Since: at},
		{Kind: admin.Skewed, Subject: "broker-2", Since: at, SinceKind: admin.Observed},
	}}}
	r := LastReadingOf(t.TempDir(), "shop", "ann", "a:9092")
	if err := r.Save(s); err != nil {
		t.Fatal(err)
	}
	if got := r.Load(at); got.Judgement.Findings[0].SinceKind != "" {
		t.Errorf("today's format was migrated: %+v", got.Judgement)
	}

	data, err := os.ReadFile(r.path)
	if err == nil {
		err = os.WriteFile(r.path, bytes.Replace(data, checkedTitle(), []byte(titleWords+"1\n"), 1), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	got := r.Load(at)
	down, full := got.Judgement.Findings[0], got.Judgement.Findings[1]
	if down.Beginning() != admin.BeganBefore(down.Since) || got.Looks.KindOf(at) != admin.Before {
		t.Errorf("got the beginning %+v, and the looks %v", down.Beginning(), got.Looks)
	}
	if full.Key() != "full:broker-2" || full.SinceKind != admin.Observed {
		t.Errorf("got %+v", full)
	}
}

// loadAsFormat1 returns a snapshot as it is read from a file of the first format.
func loadAsFormat1(t *testing.T, s *admin.Snapshot) *admin.Snapshot {
	t.Helper()
	s.At = time.Now()
	r := LastReadingOf(t.TempDir(), "shop", "ann", "a:9092")
	if err := r.Save(s); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(r.path)
	if err == nil {
		err = os.WriteFile(r.path, bytes.Replace(data, checkedTitle(), []byte(titleWords+"1\n"), 1), 0o600)
	}
	loaded := r.Load(s.At)
	if err != nil || loaded == nil {
		t.Fatalf("could not load the snapshot: %v", err)
	}
	return loaded
}

func TestOnlyASnapshotWithoutLooksGetsItsFirstOne(t *testing.T) {
	later := start.Add(time.Minute)
	for _, test := range []struct {
		stored *admin.Snapshot
		want   admin.Looks
	}{
		{&admin.Snapshot{Observed: start}, admin.Looks{start}},
		{&admin.Snapshot{Observed: start, Looks: admin.Looks{start, later}}, admin.Looks{start, later}},
	} {
		if got := loadAsFormat1(t, test.stored).Looks; !slices.EqualFunc(got, test.want, time.Time.Equal) {
			t.Errorf("got %v, want %v", got, test.want)
		}
	}
}

func TestASnapshotWithoutAHistoryGetsNoLook(t *testing.T) {
	if got := (block{format: 12}).migrate(Moment{Snapshot: &admin.Snapshot{}}).Snapshot.Looks; len(got) > 0 {
		t.Errorf("got %v", got)
	}
}

func TestFormat12GetsTheBeginningOfItsHistoryAsALook(t *testing.T) {
	got := block{format: 12}.migrate(Moment{Snapshot: &admin.Snapshot{Observed: start}}).Snapshot.Looks
	if !slices.Equal(got, admin.Looks{start}) {
		t.Errorf("got %v, want %v", got, start)
	}
}

func TestOnlyASkewedBrokerBecomesAFullDisk(t *testing.T) {
	for _, test := range []struct{ stored, want admin.Finding }{
		{admin.Finding{Kind: admin.Skewed, Subject: "broker-1"}, admin.Finding{Kind: admin.Full}},
		{admin.Finding{Kind: admin.Skewed, Subject: "orders"}, admin.Finding{Kind: admin.Skewed}},
		{admin.Finding{Kind: admin.Unreachable, Subject: "broker-1"}, admin.Finding{Kind: admin.Unreachable}},
		{admin.Finding{CausedBy: "skewed:broker-1"}, admin.Finding{CausedBy: "full:broker-1"}},
	} {
		s := loadAsFormat1(t, &admin.Snapshot{Judgement: admin.Judgement{Findings: []admin.Finding{test.stored}}})
		if got := s.Judgement.Findings[0]; got.Kind != test.want.Kind || got.CausedBy != test.want.CausedBy {
			t.Errorf("got %+v, want %+v", got, test.want)
		}
	}
}

func TestAFileWithoutATitleIsNoRecording(t *testing.T) {
	for _, line := range []string{"1\n", titleWords + "0\n", titleWords + "of a talk\n"} {
		if _, err := parseTitle(line); !errors.Is(err, ErrNoRecording) {
			t.Errorf("%q: got %v", line, err)
		}
	}
}
