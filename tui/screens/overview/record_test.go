package overview

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTheEvidenceShowsTheRecordOfAStuckGroup(t *testing.T) {
	d := uitest.Troubled()
	s := New()
	s.Update(d)
	s.move(1)
	if first, second := s.Update(d), s.Update(d); len(first) != 1 || second != nil {
		t.Fatalf("requests %v, and then %v", first, second)
	}
	s.Update(contract.Batch{Name: recordTail, Batch: records.Batch{Records: []records.Record{{Offset: 42, Value: []byte("NaN")}}}})
	f := contract.Frame{Data: d, Theme: themes.New(themes.Plain), Width: 80, Height: 8}
	if got := s.drawEvidence(f); !strings.Contains(got, "NaN") {
		t.Error(got)
	}
	s.finding().Remedy = admin.RemedySkip
	s.choose(nodesPane)
	if repair, _ := ui.Find(s.Keys(), "N"); repair.Not != "" {
		t.Errorf("N with the cursor on a node: %s", repair.Not)
	}
	s.attention.table.Move(1)
	if got := s.drawEvidence(f); strings.Contains(got, "NaN") {
		t.Errorf("another finding shows the record:\n%s", got)
	}
}

func TestNoRecordIsReadIfFindingsReadNone(t *testing.T) {
	d := uitest.Troubled()
	g, _ := d.Snapshot.Group("fulfilment")
	for i := range g.Partitions {
		g.Partitions[i].Next = admin.GroupLag{}.Next
	}
	s := New()
	s.Update(d)
	s.move(1)
	if requests := s.Update(d); requests != nil {
		t.Error(requests)
	}
}
