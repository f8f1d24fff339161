package compare

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"kdrill/admin"
)

// run contains the outcomes of one drill by engine, apache or embedded, in the order of the steps.
type run map[string][]outcome

// outcome is the result of one step.
type outcome struct {
	Step    string
	Events  []eventTime
	Clients observations
}

// eventTime is an event without details that differ between runs.
type eventTime struct {
	What  string
	After time.Duration // time since the fault
}

// normalise removes events that do not belong to the step, replaces brokers by their roles and sorts sets. Repeated
// events are numbered. Some elections take two writes: first without a leader and then with one. They count as one,
// because it depends on a few milliseconds whether an observer sees the first write. The epoch shows both.
func normalise(events []admin.Event, p parts, topic, node string) (list []eventTime) {
	var began time.Time
	var left *admin.EventJSON // the previous leader, while there is none
	times := map[string]int{}
	for _, event := range events {
		e := event.JSON()
		if began.IsZero() {
			began = e.At
		}
		what := ""
		switch {
		case e.Kind == admin.KindFault && e.Subject == node:
			began = e.At
		case e.Kind == "session" || e.Kind == "joined":
			what = fmt.Sprintf("%s %s", map[string]string{"session": "session ends:", "joined": "registered:"}[e.Kind], p.names(e.Subject))
		case e.Kind == "controller":
			what = fmt.Sprintf("controller moves, epoch +%d", e.NewEpoch-e.OldEpoch)
		case e.Kind == "coordinator":
			what = "ZooKeeper has another leader"
		case e.Subject == topic+"/0" && e.Kind == "offline":
			left = &e
			continue
		case e.Subject == topic+"/0" && e.Kind == "leader":
			if left != nil {
				e.Old, e.OldEpoch, left = left.Old, left.OldEpoch, nil
			}
			what = fmt.Sprintf("leader %s -> %s, epoch +%d", p.names(e.Old), p.names(e.New), e.NewEpoch-e.OldEpoch)
		case e.Subject == topic+"/0" && e.Kind == "isr":
			what = fmt.Sprintf("isr %s -> %s", p.names(e.Old), p.names(e.New))
		case e.Subject == topic && strings.HasPrefix(e.Kind, "topic-"):
			what = e.Kind
		case e.Kind == admin.KindExit && e.Subject == node:
			what = "the process has ended"
		}
		if what == "" {
			continue
		}
		if times[what]++; times[what] > 1 {
			what = fmt.Sprintf("%s (%d)", what, times[what])
		}
		list = append(list, eventTime{what, e.At.Sub(began)})
	}
	if left != nil {
		list = append(list, eventTime{"no leader", left.At.Sub(began)})
	}
	return list
}

// names replaces the brokers in a text with their parts.
func (p parts) names(text string) string {
	ids := strings.Split(strings.TrimPrefix(text, "broker-"), ",")
	for i, id := range ids {
		var n int32
		if _, err := fmt.Sscan(id, &n); err == nil {
			ids[i] = p.name(n)
		}
	}
	slices.Sort(ids)
	return strings.Join(ids, ",")
}

// measures contains the times of one event in all runs of one engine.
type measures []time.Duration

func (m measures) median() time.Duration {
	sorted := slices.Sorted(slices.Values(m))
	return sorted[len(sorted)/2]
}

// table compares the events in all runs of a folder: the number of runs of each engine with the event, the median of
// its time, and the ratio of the medians.
func table(b *testing.B, folder string) string {
	var runs []run
	paths, _ := filepath.Glob(filepath.Join(folder, "*.json"))
	for _, path := range paths {
		var r run
		data, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(data, &r)
		}
		if err != nil {
			b.Fatal(err)
		}
		runs = append(runs, r)
	}
	var text strings.Builder
	out := tabwriter.NewWriter(&text, 0, 8, 2, ' ', 0)
	fmt.Fprintf(out, "%d runs on each\tapache\t\tembedded\t\tratio\n", len(runs))
	for i := range runs[0]["apache"] {
		fmt.Fprintf(out, "%s\t\t\t\t\t\n", runs[0]["apache"][i].Step)
		events, clients := map[string]map[string]measures{}, map[string]map[string]measures{}
		for _, r := range runs {
			for engine, outcomes := range r {
				for _, h := range outcomes[i].Events {
					note(events, h.What, engine, h.After)
				}
				for what, d := range outcomes[i].Clients.gaps() {
					note(clients, what, engine, d)
				}
			}
		}
		rows(out, events, len(runs))
		rows(out, clients, len(runs))
		for _, engine := range []string{"apache", "embedded"} {
			var all observations
			for _, r := range runs {
				all.add(r[engine][i].Clients)
			}
			if all.Acked > 0 {
				fmt.Fprintf(out, "  clients of %s: %s\t\t\t\t\t\n", engine, all)
			}
		}
	}
	_ = out.Flush()
	return text.String()
}

func note(all map[string]map[string]measures, what, engine string, d time.Duration) {
	if all[what] == nil {
		all[what] = map[string]measures{}
	}
	all[what][engine] = append(all[what][engine], d)
}

// rows writes one row for each event, ordered by time.
func rows(out *tabwriter.Writer, all map[string]map[string]measures, runs int) {
	earliest := func(what string) time.Duration {
		for _, engine := range []string{"apache", "embedded"} {
			if m := all[what][engine]; len(m) > 0 {
				return m.median()
			}
		}
		return 0
	}
	for _, what := range slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return int(earliest(a) - earliest(b))
	}) {
		cell := func(engine string) string {
			m := all[what][engine]
			if len(m) == 0 {
				return fmt.Sprintf("0/%d\t-", runs)
			}
			return fmt.Sprintf("%d/%d\t%.2f s", len(m), runs, m.median().Seconds())
		}
		ratio := ""
		if a, e := all[what]["apache"], all[what]["embedded"]; len(a) > 0 && len(e) > 0 {
			ratio = fmt.Sprintf("%.2f", e.median().Seconds()/max(a.median().Seconds(), 0.001))
		}
		fmt.Fprintf(out, "  %s\t%s\t%s\t%s\n", what, cell("apache"), cell("embedded"), ratio)
	}
}
