package feed

import (
	"math"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/tui/contract"
)

var firstReading = time.Unix(1000, 0)

// readingOf returns a topic whose six partitions share some records unevenly. Its rates are those of an observer that is far off.
func readingOf(second float64, records int64) *admin.Snapshot {
	at := firstReading.Add(time.Duration(second * float64(time.Second)))
	t := &admin.Topic{Name: "orders", MinISR: 1}
	for id := range int32(6) {
		t.Partitions = append(t.Partitions, admin.Partition{ID: id, Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, PerSecond: 100})
	}
	for n := range records {
		t.Partitions[n*n/7%6].End++
	}
	s := &admin.Snapshot{
		At: at, EndsRead: admin.EndsRead{All: true}, Topics: []*admin.Topic{t},
		Brokers: []admin.Broker{{ID: 1, Registered: true, EndsAt: at}},
	}
	s.Count()
	return s
}

func TestOnlyASteadyRateIsAveraged(t *testing.T) {
	const change, unchanged = 20.0, 600
	for name, test := range map[string]struct {
		rateAfter     float64
		hasFault      bool
		end           float64
		chart, figure float64
	}{
		"a steady writer":          {5, false, 30, 5, 5},
		"a writer that stops":      {0, false, change + 2.5, 0, unchanged},
		"a burst":                  {500, false, change + 1.5, 500, unchanged},
		"a faster writer":          {50, false, change + 5, 50, 50},
		"a slower one, at a fault": {3, true, change + 11, 3, 3},
	} {
		var m meters
		var d contract.Data
		for second := 0.0; second < test.end; second += 1.07 {
			if test.hasFault && second > change {
				began := admin.Event{At: firstReading.Add(change * time.Second)}
				d.Failures = []failure.Failure{{Faults: []failure.Fault{{Targets: []failure.Target{{Event: began}}}}}}
			}
			m.addRates(&d, readingOf(second, int64(5*min(second, change)+test.rateAfter*max(second-change, 0))))
			if rates := d.Rates["orders"]; second > 5 && second < change && math.Abs(rates[len(rates)-1]-5) > 0.25 {
				t.Errorf("%s: the chart has %.1f", name, rates)
			}
		}

		checkRates(t, name, &d, test.chart, test.figure)
	}
}

func checkRates(t *testing.T, name string, d *contract.Data, chart, figure float64) {
	t.Helper()
	for _, key := range []string{"orders", "", contract.RatesOf(1)} {
		if got := d.Rates[key][len(d.Rates[key])-1]; math.Abs(got-chart) > chart/20 {
			t.Errorf("%s: the chart %q ends with %.2f, want %v", name, key, got, chart)
		}
	}
	for _, got := range []float64{d.Snapshot.Topics[0].PerSecond, d.Snapshot.Loads()[1].PerSecond} {
		if math.Abs(got-figure) > figure/20 {
			t.Errorf("%s: the figure is %.2f, want %v", name, got, figure)
		}
	}
}
