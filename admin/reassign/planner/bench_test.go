package planner

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"kdrill/admin"
)

// benchmarkShapes returns 20 clusters to which brokers were added: five sizes, with and without racks, with equal and unequal disks.
func benchmarkShapes() (all []shape) {
	for _, size := range []shape{
		{old: 4, added: 2, racks: 2, topics: 25},
		{old: 6, added: 3, racks: 3, topics: 40},
		{old: 9, added: 3, racks: 3, topics: 100},
		{old: 12, added: 12, racks: 3, topics: 200},
		{old: 36, added: 6, racks: 3, topics: 600},
	} {
		size.partitions = []int{1, 3, 6, 12, 24}
		size.factors = []int{2, 3}
		for _, racks := range []int{0, size.racks} {
			for _, size.unequalDisks = range []bool{false, true} {
				sh := size
				sh.racks = racks
				all = append(all, sh)
			}
		}
	}
	return all
}

func (sh shape) String() string {
	disks := "equal"
	if sh.unequalDisks {
		disks = "unequal"
	}
	return fmt.Sprintf("%d+%dBrokers-%dRacks-%sDisks", sh.old, sh.added, sh.racks, disks)
}

func benchmarkCluster(i int) *admin.Snapshot {
	return generate(rand.New(rand.NewPCG(uint64(i), 0)), benchmarkShapes()[i])
}

// balance plans and carries out a balance. It returns the copied bytes, relative to the least that give each broker its share.
func balance(t testing.TB, s *admin.Snapshot) (copied float64) {
	t.Helper()
	plan, err := New(s, Request{Partitions: allPartitions(s), Balance: true})
	if err != nil {
		t.Fatal(err)
	}
	least := measure(s).deficit
	return float64(carryOut(s, plan.Moves)) / least
}

func TestGeneratedClustersBecomeEvenWithFewCopies(t *testing.T) {
	for i, sh := range benchmarkShapes() {
		s := benchmarkCluster(i)
		copied := balance(t, s)
		e := measure(s)
		if e.replicas > 0.2 { // in one cluster, three partitions fill a broker
			t.Errorf("%s: %+v", sh, e)
		}
		if e.bytes > 0.1 || e.leaders > 0.1 || e.afterLoss > 0.2 || copied > 1.2 {
			t.Errorf("%s: %+v, copied %.2f of the least", sh, e, copied)
		}
	}
}

// BenchmarkEvenness reports the worst broker of each cluster in percent.
//
//	go test ./admin/reassign/planner -run - -bench Evenness -benchtime 1x
func BenchmarkEvenness(b *testing.B) {
	for i, sh := range benchmarkShapes() {
		b.Run(sh.String(), func(b *testing.B) {
			for b.Loop() {
				s := benchmarkCluster(i)
				copied := balance(b, s)
				measure(s).report(b, copied)
			}
		})
	}
}

func (e evenness) report(b *testing.B, copied float64) {
	b.ReportMetric(copied, "copied/least")
	b.ReportMetric(100*e.bytes, "%bytes")
	b.ReportMetric(100*e.replicas, "%replicas")
	b.ReportMetric(100*e.leaders, "%leaders")
	b.ReportMetric(100*e.afterLoss, "%after-loss")
}

// BenchmarkLargeCluster plans for 100 brokers, of which 10 are new, with 100,000 partitions.
//
//	go test ./admin/reassign/planner -run - -bench LargeCluster -benchtime 1x -benchmem
func BenchmarkLargeCluster(b *testing.B) {
	sh := shape{old: 90, added: 10, racks: 3, topics: 2000, partitions: []int{50}, factors: []int{3}}
	s := generate(rand.New(rand.NewPCG(1, 0)), sh)
	var brokers []int32
	for _, broker := range s.Brokers {
		brokers = append(brokers, broker.ID)
	}
	for _, c := range []struct {
		name string
		Request
	}{
		{"balance", Request{Balance: true}},
		{"off", Request{Off: []int32{1}}},
		{"brokers", Request{Brokers: brokers}},
		{"factor", Request{Factor: 4}},
	} {
		c.Partitions = allPartitions(s)
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				plan, err := New(s, c.Request)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(len(plan.Moves)), "moves")
			}
		})
	}
}
