package records

import (
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// withProbes returns a batch in which only every tenth record is no probe.
func withProbes(n int) contract.Batch {
	b := batch(0, n)
	for i := range b.Records {
		if i%10 != 0 {
			b.Records[i].Key, b.Records[i].Value = []byte(records.ProbeKey), []byte(records.ProbeValue)
		}
	}
	return b
}

func TestProbesAreNeitherLoadedNorLost(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(withProbes(30))
	expect := func(texts ...string) {
		t.Helper()
		got := see(s, 100, 24)
		for _, text := range texts {
			if !strings.Contains(got, text) || strings.Contains(got, records.ProbeValue) {
				t.Errorf("want %q, and no probe:\n%s", text, got)
			}
		}
	}
	expect("3 listed", "27 probes hidden")

	loss := batch(15, 0)
	loss.Losses = []records.Loss{{Topic: "orders", From: 15, To: 30, Epoch: 3, At: noon}}
	s.Update(loss)
	expect("1 lost row ", "13 probes hidden")

	s.SetFilter("probe")
	if len(s.list.rows) != 13 || s.list.hiddenProbes != 0 {
		t.Errorf("a search for probes lists %d rows, and hides %d", len(s.list.rows), s.list.hiddenProbes)
	}
}

func TestATailOfMostlyProbesReadsMoreOnce(t *testing.T) {
	s := New("orders")
	s.Enter()
	b := withProbes(100)
	b.Begins = false
	for _, want := range []int{1, 0} {
		if requests := s.add(b); len(requests) != want {
			t.Errorf("got the requests %+v, want %d", requests, want)
		}
	}
}

func TestMarkedRecordsCanBeCopiedToAnotherTopic(t *testing.T) {
	c := newSceneWithLoss()
	c.mark()
	key := c.copyToTopicKey()
	if key.Not != "" {
		t.Fatal(key.Not)
	}
	only := key.Act()[0].(ui.Ask).Overlay.(*form.Form).Values().Get("only")
	if want := "$partition == 0 and ($offset | IN(1))"; only != want {
		t.Errorf("it copies %q, want %q", only, want)
	}

	c.choose(1)
	c.mark()
	if c.copyToTopicKey().Not == "" {
		t.Error("for a lost record, it would copy the one that has its offset now")
	}
}

func TestAListOfMostlyProbesReadsMoreRecordsOnce(t *testing.T) {
	for name, test := range map[string]struct {
		batch contract.Batch
		start records.Start
		want  bool
	}{
		"mostly probes":        {withProbes(30), session.LastOnes(30), true},
		"no probes":            {batch(0, 3), session.LastOnes(30), false},
		"enough other records": {withProbes(300), session.LastOnes(30), false},
		"it has read a page":   {withProbes(30), session.LastOnes(session.Pageful), false},
		"another start":        {withProbes(30), records.Start{Kind: records.StartOffset}, false},
	} {
		test.batch.Begins = false
		s := opened(test.batch)
		s.session.Start, s.list.page, s.session.Window.Begins = test.start, 20, false
		s.session.Window.Records = test.batch.Records
		s.list.show(s.session, &s.filter)
		if got := len(s.fillList()) > 0; got != test.want {
			t.Errorf("%s: reads more: %v, want %v", name, got, test.want)
		}
	}
}
