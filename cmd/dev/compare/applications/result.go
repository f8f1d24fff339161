package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// result is what one library did during a fault.
type result struct {
	fault, client string
	direct        bool // without the proxy
	write, read   waited
	cluster       waited // the wait of the feeder
	errors        int    // that the application got
	mostly        string // the most frequent one
	lost          int    // records that were acknowledged and are not stored
	stored        int    // additional copies of records
	skipped       int    // records that the group did not read
	again         int    // records that the group read more than once, counted without the first time
}

// waited is the longest wait for a partition, as the application and the proxy saw it.
type waited struct {
	application, proxy time.Duration
	forever            bool // it did not end
}

func judge(f fault, a application, feeder *process, stored map[record]int, reports []clientReport, from, to time.Time) result {
	reader := join(a.readers...)
	r := result{fault: f.name, client: a.library.name, direct: a.direct, write: a.writer.longest(from, to), read: reader.longest(from, to), cluster: feeder.longest(from, to)}
	for _, c := range reports {
		for _, s := range append(c.Stalls, c.Waits...) {
			if s.From.After(to) || s.From.Add(time.Duration(s.Seconds*float64(time.Second))).Before(from) {
				continue
			}
			longest := time.Duration(s.Seconds * float64(time.Second))
			if s.Does == "write" && s.Topic == a.topic() {
				r.write.proxy = max(r.write.proxy, longest)
			}
			if s.Does == "read" && slices.Contains(c.Groups, a.group) {
				r.read.proxy = max(r.read.proxy, longest)
			}
		}
	}
	texts := map[string]int{}
	for _, e := range slices.Concat(a.writer.errors, reader.errors) {
		if e.at.After(from) {
			r.errors++
			texts[e.text]++
			if texts[e.text] > texts[r.mostly] {
				r.mostly = e.text
			}
		}
	}
	for written := range a.writer.records {
		if stored[written] == 0 {
			r.lost++
		}
	}
	for _, copies := range stored {
		r.stored += copies - 1
	}
	r.skipped = feeder.missing(reader)
	for _, times := range reader.records {
		r.again += times - 1
	}
	return r
}

// longest returns the longest time without a record of one partition that began between from and to, or was not over at
// from.
func (p *process) longest(from, to time.Time) (w waited) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, times := range p.moved {
		times = slices.SortedFunc(slices.Values(times), time.Time.Compare)
		for i, at := range times {
			next, last := time.Now(), i == len(times)-1
			if !last {
				next = times[i+1]
			}
			if at.Before(to) && next.After(from) && next.Sub(at) > w.application {
				w.application, w.forever = next.Sub(at), last
			}
		}
	}
	return w
}

// missing returns the number of records that a reader has not read, between the first and the last one that it read.
func (p *process) missing(reader *process) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var first, last [partitions]int64
	for r := range reader.records {
		if last[r.partition] == 0 {
			first[r.partition] = r.number
		}
		first[r.partition], last[r.partition] = min(first[r.partition], r.number), max(last[r.partition], r.number)
	}
	for r := range p.records {
		if r.number > first[r.partition] && r.number < last[r.partition] && reader.records[r] == 0 {
			n++
		}
	}
	return n
}

func printDetails(f fault, results []result) {
	fmt.Printf("\n## %s\n\nA client with short timeouts could not write for %s s.\n\n", f.name, results[0].cluster.short())
	fmt.Println("| client | writes wait | proxy | difference | reads wait | proxy | difference | errors | lost | stored twice | skipped | read again | most frequent error |")
	fmt.Println("| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |")
	for _, r := range results {
		if r.direct {
			r.client += ", direct"
		}
		fmt.Printf("| %s | %s | %s | %d | %d | %d | %d | %d | %s |\n", r.client, r.write.beside(r.direct), r.read.beside(r.direct), r.errors, r.lost, r.stored, r.skipped, r.again, brief(r.mostly))
	}
}

func brief(text string) string {
	const most = 80
	return strings.ToValidUTF8(strings.ReplaceAll(text, "|", "/")[:min(len(text), most)], "")
}

// noticeable is the shortest wait that the proxy reports.
const noticeable = 500 * time.Millisecond

// beside returns the cells for the wait, the proxy's report and their difference.
func (w waited) beside(direct bool) string {
	if direct {
		return w.short() + " | | "
	}
	if w.proxy == 0 && w.application < noticeable {
		return "- | - | -"
	}
	return fmt.Sprintf("%s | %.1f | %+.1f", w.short(), w.proxy.Seconds(), (w.proxy - w.application).Seconds())
}

func (w waited) short() string {
	if w.forever {
		return fmt.Sprintf("> %.1f", w.application.Seconds())
	}
	return fmt.Sprintf("%.1f", w.application.Seconds())
}

// spread is the range of the waits in several runs.
type spread []time.Duration

// add adds a wait. One that lasted until the fault was healed counts as the longest.
func (s *spread) add(w waited) {
	if w.forever {
		w.application = longest
	}
	*s = append(*s, min(w.application, longest))
}

func (s spread) String() string {
	text := func(d time.Duration) string {
		switch {
		case d < time.Second:
			return "<1"
		case d == longest:
			return fmt.Sprintf("%.0f+", d.Seconds())
		}
		return fmt.Sprintf("%.0f", d.Seconds())
	}
	if low, high := text(slices.Min(s)), text(slices.Max(s)); low != high {
		return low + "-" + high
	}
	return text(s[0])
}

// compare returns 1 if all waits are more than a second longer than all others, -1 if they are that much shorter, and otherwise 0.
func (s spread) compare(others spread) int {
	switch {
	case slices.Min(s) > slices.Max(others)+time.Second:
		return 1
	case slices.Max(s) < slices.Min(others)-time.Second:
		return -1
	}
	return 0
}

// waitTable returns the table of docs/figures.md: for each library and fault, the longest wait of all runs without the proxy.
func waitTable(faults []fault, clients []library, all []result) string {
	faults = measuredDirectly(faults, all)
	head := []string{"library"}
	for _, f := range faults {
		head = append(head, f.name)
	}
	table := tableRow(head) + tableRow(slices.Repeat([]string{"---"}, len(head)))
	for _, l := range clients {
		cells := []string{l.name}
		for _, f := range faults {
			writes, _ := spreads(all, f.name, l.name, "write")
			reads, _ := spreads(all, f.name, l.name, "read")
			cells = append(cells, spread{slices.Max(slices.Concat(writes, reads))}.String())
		}
		table += tableRow(cells)
	}
	return table
}

func tableRow(cells []string) string {
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// measuredDirectly returns the faults that also have results without the proxy. Those of kdrill fail have none.
func measuredDirectly(faults []fault, all []result) []fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f fault) bool {
		return !slices.ContainsFunc(all, func(r result) bool { return r.fault == f.name && r.direct })
	})
}

// proxyEffects returns a line for each wait that differs with the proxy, and the number of equal waits.
func proxyEffects(faults []fault, clients []library, all []result) string {
	var lines strings.Builder
	equal := 0
	for _, f := range measuredDirectly(faults, all) {
		for _, l := range clients {
			for _, does := range []string{"write", "read"} {
				direct, proxied := spreads(all, f.name, l.name, does)
				if proxied.compare(direct) == 0 {
					equal++
					continue
				}
				fmt.Fprintf(&lines, "- %s: %s waits %s s to %s, instead of %s s\n", f.name, l.name, proxied, does, direct)
			}
		}
	}
	return fmt.Sprintf("%s- equal waits: %d\n", lines.String(), equal)
}

func spreads(all []result, fault, client, does string) (direct, proxied spread) {
	for _, r := range all {
		if r.fault != fault || r.client != client {
			continue
		}
		w, to := r.write, &proxied
		if does == "read" {
			w = r.read
		}
		if r.direct {
			to = &direct
		}
		to.add(w)
	}
	return direct, proxied
}
