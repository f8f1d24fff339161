package main

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"
)

const (
	sampleEvery = 2 * time.Second
	minSamples  = 48
)

// resource is something of which a process may hold too much.
type resource struct {
	name string
	// minStep is the least growth from one quarter of a process's life to the next that counts. Histories and caches grow less.
	minStep int64
}

var (
	goroutines     = resource{"goroutines", 10}
	liveHeap       = resource{"MB of live heap", 10}
	residentMemory = resource{"MB of resident memory", 30}
)

type series struct {
	process string // with its id
	resource
}

// growth has the samples of the resources of all processes.
type growth struct {
	mu      sync.Mutex
	samples map[series][]int64
}

func newGrowth() *growth { return &growth{samples: map[series][]int64{}} }

func (g *growth) add(name string, pid int, r resource, value int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := series{fmt.Sprintf("%s (pid %d)", name, pid), r}
	g.samples[s] = append(g.samples[s], value)
}

// check returns an error if a resource keeps growing. Faults and screens add peaks, and a start adds one step. A leak also raises the
// floor, and does so all the time. So the minimum of each quarter of the samples must exceed the previous one.
func (g *growth) check() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	for s, samples := range g.samples {
		if len(samples) < minSamples {
			continue
		}
		var floors []int64
		rises := 0
		for i := range 4 {
			floors = append(floors, slices.Min(samples[i*len(samples)/4:(i+1)*len(samples)/4]))
			if i > 0 && floors[i]-floors[i-1] >= s.minStep {
				rises++
			}
		}
		if rises == 3 {
			return fmt.Errorf("%s keeps growing: in the quarters of its life, it had at least %v %s", s.process, floors, s.name)
		}
	}
	return nil
}

func (g *growth) summary() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	judged := map[string]int{}
	for s, samples := range g.samples {
		if len(samples) >= minSamples {
			judged[s.name]++
		}
	}
	text := "growth, by number of processes that lived long enough:"
	for _, name := range slices.Sorted(maps.Keys(judged)) {
		text += fmt.Sprintf(" %s %d;", name, judged[name])
	}
	return text
}

var goroutineTotal = regexp.MustCompile(`^goroutine profile: total (\d+)`)

// sampleNodes samples the nodes and the supervisor. The console reports its resources in its debug log.
func (d *day) sampleNodes() {
	status, err := readSupervisor()
	if err != nil {
		return
	}
	for _, n := range status.Nodes {
		if n.RSS > 0 {
			d.growth.add(n.Name, n.PID, residentMemory, n.RSS/1e6)
		}
	}
	if size, err := readResidentMemory(status.PID); err == nil {
		d.growth.add("the supervisor", status.PID, residentMemory, size/1e6)
	}
	profile, err := askSupervisor("/debug/pprof/goroutine?debug=1")
	if m := goroutineTotal.FindSubmatch(profile); err == nil && m != nil {
		d.growth.add("the supervisor", status.PID, goroutines, number(string(m[1])))
	}
}

func readResidentMemory(pid int) (int64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, err
	}
	var all, resident int64
	_, err = fmt.Sscan(string(text), &all, &resident)
	return resident * int64(os.Getpagesize()), err
}

// number converts the digits that a regular expression has matched.
func number(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}
