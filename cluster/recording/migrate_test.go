package recording

import (
	"bytes"
	"os"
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
