package history

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/document"
)

func incidentOf(records ...recovery.Record) *Incident {
	return &Incident{story: storyOf(records...), results: recovery.Conclude(recovery.View{Now: at(30), Faults: records}).Faults}
}

func rowsOf(table *document.Table) (text string) {
	for _, row := range table.Rows {
		text += strings.Join(row.Cells, "|") + "\n"
	}
	return text
}

func impactOf(i *Incident, hasDetails bool) string {
	table, rest := i.impact(hasDetails)
	return rowsOf(table) + strings.Join(rest, " ")
}

func TestTheImpactOfAFaultListsWhatHasSuffered(t *testing.T) {
	waiting := func(all ...waits.Wait) func(*recovery.Record) {
		return func(r *recovery.Record) {
			for _, w := range all {
				w.Client, w.Does, w.From, w.Seconds = "shop", waits.Write, start, 3
				r.Waits = append(r.Waits, w)
			}
		}
	}
	stopping := func(partitions int) func(*recovery.Record) {
		return func(r *recovery.Record) { r.Answer.Total, r.Answer.Worst.Partitions = 9, partitions }
	}
	first, second := waits.Wait{Partition: waits.PartitionNamed("orders/0")}, waits.Wait{Partition: waits.PartitionNamed("orders/1")}
	const waited, lost = "shop|could not write for 3.0 s", "|it lost its coordinator\n"
	for name, test := range map[string]struct {
		change func(*recovery.Record)
		want   string
	}{
		"no outage":          {stopping(0), ""},
		"some partitions":    {stopping(2), "7 other partitions had no outage by f1."},
		"all partitions":     {stopping(9), ""},
		"a partition's wait": {waiting(first), waited + " on orders/0\n"},
		"two partitions":     {waiting(first, second), waited + " on orders/0, the longest of 2 partitions\n"},
		"an open wait":       {waiting(waits.Wait{Open: true}), waited + " or more\n"},
		"an unfinished wait": {waiting(waits.Wait{Unfinished: true}), waited + " or more\n"},
		"groups": {
			func(r *recovery.Record) {
				r.Groups = []recovery.GroupCost{
					{Name: "idle"}, {Name: "mail", HasRebalanced: true}, {Name: "pay", From: start, CommittedAt: at(5)},
				}
			},
			"group pay|next commit within 5.0 s" + lost + "group mail|rebalanced" + lost + "1 idle group also lost the coordinator.",
		},
	} {
		if got := impactOf(incidentOf(killed(test.change)), false); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

func TestOnlyDetailsListAllThatHasSuffered(t *testing.T) {
	i := incidentOf(killed(func(r *recovery.Record) {
		r.Groups = slices.Repeat([]recovery.GroupCost{{Name: "mail", HasRebalanced: true}}, maxRows+2)
	}))
	i.run.Sections = []play.Section{{Title: "Evidence", Lines: slices.Repeat([]string{"an epoch"}, maxRows+2)}}
	for hasDetails, want := range map[bool]int{false: maxRows, true: maxRows + 2} {
		got := i.Report(nil, hasDetails).Document.Text(0)
		isCounted := strings.Contains(got, "2 more groups suffered, which --details lists.")
		if strings.Count(got, "it lost its coordinator") != want || strings.Count(got, "an epoch") != want || isCounted == hasDetails {
			t.Errorf("with details %v, want %d of each:\n%s", hasDetails, want, got)
		}
	}
}

func TestTheImpactOfThePresent(t *testing.T) {
	const offline = "topic orders|1 of 3 partitions offline\n"
	const working = "Under-replicated, but writable: 2 partitions, counting internal topics."
	other := storyOf(killed(func(r *recovery.Record) { r.Nodes = []string{"broker-3"} }))
	for name, test := range map[string]struct {
		change func(*admin.Snapshot)
		story  recovery.Story
		want   string
	}{
		"a reader": {
			func(s *admin.Snapshot) { s.Groups[0].Partitions[0].Partition = 2 },
			recovery.Story{},
			offline + "group billing|reads 1 failing partition; 0 members, lag 7\n" + working,
		},
		"a silent leader": {func(s *admin.Snapshot) { s.Brokers[0].Error = "timeout" }, recovery.Story{}, offline},
		"no groups":       {func(s *admin.Snapshot) { s.Groups, s.GroupsAt = nil, s.At }, recovery.Story{}, offline + working},
		"no departure":    {func(s *admin.Snapshot) { s.Groups, s.Brokers[1].Registered = nil, true }, recovery.Story{}, offline + working},
		"two departures": {
			func(s *admin.Snapshot) {
				s.Brokers, s.Topics[1].Partitions[2].Replicas = append(s.Brokers, admin.Broker{ID: 3}), []int32{2, 3}
			},
			recovery.Story{},
			offline + working,
		},
		"beside a fault": {func(*admin.Snapshot) {}, other, "now|" + offline + working},
	} {
		s := withDeadBroker()
		test.change(s)
		if got := impactOf(Present("shop", s, s.At, test.story, nil), false); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}
