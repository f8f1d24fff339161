package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/document"
)

func rowsOf(table *document.Table) (text string) {
	for _, row := range table.Rows {
		text += strings.Join(row.Cells, "|") + "\n"
	}
	return text
}

func impactOf(i *Incident, hasDetails bool) string {
	table := i.impactTable(hasDetails)
	return rowsOf(table.Table) + strings.Join(table.rest, " ")
}

func TestOnlyDetailsListAllThatHasSuffered(t *testing.T) {
	var pauses failure.Spans
	for n := range maxRows + 2 {
		pauses = append(pauses, noCommit(fmt.Sprint("mail-", n)))
	}
	i := incidentOf(killed(nil, pauses...))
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
	other := killed(func(t *failure.Target) { t.Event.Subject = "broker-3" })
	for name, test := range map[string]struct {
		change func(*admin.Snapshot)
		story  failure.Failure
		want   string
	}{
		"a reader": {
			func(s *admin.Snapshot) { s.Groups[0].Partitions[0].Partition = 2 },
			failure.Failure{},
			offline + "group billing|reads 1 failing partition; 0 members, lag 7\n" + working,
		},
		"a silent leader": {func(s *admin.Snapshot) { s.Brokers[0].Error = "timeout" }, failure.Failure{}, offline},
		"no groups":       {func(s *admin.Snapshot) { s.Groups, s.GroupsAt = nil, s.At }, failure.Failure{}, offline + working},
		"none has left": {
			func(s *admin.Snapshot) { s.Groups, s.Brokers[1].Registered = nil, true },
			failure.Failure{},
			offline + working,
		},
		"two departures": {
			func(s *admin.Snapshot) {
				s.Brokers, s.Topics[1].Partitions[2].Replicas = append(s.Brokers, admin.Broker{ID: 3}), []int32{2, 3}
			},
			failure.Failure{},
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

func incidentOf(f failure.Failure) *Incident { return &Incident{failure: f, impacts: impact.All(f)} }

func noCommit(group string) failure.Span {
	s := span(failure.NoCommit, 0, 5, 0)
	s.Name, s.Nodes = group, []string{"broker-2"}
	return s
}

func TestTheImpactOfAFaultListsWhatHasSuffered(t *testing.T) {
	waiting := func(w waits.Wait) failure.Span {
		w.Client, w.Does, w.From, w.Seconds = "shop", waits.Write, start, 3
		return failure.OfWait(w)
	}
	first, second := waits.Wait{Partition: waits.PartitionNamed("orders/0")}, waits.Wait{Partition: waits.PartitionNamed("orders/1")}
	const waited = "shop|could not write for 3.0 s"
	for name, test := range map[string]struct {
		spans failure.Spans
		want  string
	}{
		"no outage": {nil, ""},
		"some partitions": {
			failure.Spans{span(failure.AwaitsElection, 0, 2, 2)},
			"topic orders|writes stopped for 2.0 s on 2 partitions|waited for a leader\nThe other 7 partitions kept working.",
		},
		"a partition's wait": {failure.Spans{waiting(first)}, waited + " on orders/0\n"},
		"two partitions":     {failure.Spans{waiting(first), waiting(second)}, waited + " on orders/0, the longest of 2 partitions\n"},
		"an unfinished wait": {failure.Spans{waiting(waits.Wait{Unfinished: true})}, waited + " or more\n"},
		"a group":            {failure.Spans{noCommit("pay")}, "group pay|no commit for 5.0 s|it lost its coordinator\n"},
	} {
		if got := impactOf(incidentOf(killed(nil, test.spans...)), true); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}
