package apps

import (
	"testing"
	"time"

	"kdrill/admin/apps/waits"
)

// A console asks a proxy every second. Each report repeats the waits of the last seconds, and leaves out the older ones.
func TestViewCompletesReports(t *testing.T) {
	start := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	billing := Identity{Client: "billing", Host: "127.0.0.1"}
	wait := func(second int) waits.Wait {
		return waits.Wait{Does: "write", Partition: waits.Partition{Topic: "orders", Number: int32(second)}, From: at(second - 1), Seconds: 1}
	}
	report := func(since, second int, written int64, stalls ...waits.Wait) Report {
		return Report{Since: at(since), At: at(second), Clients: []Client{{Identity: billing, Written: written, Stalls: stalls}}}
	}
	var v View
	for _, tt := range []struct {
		name  string
		next  Report
		waits int
		rate  float64
	}{
		{"first report", report(0, 10, 100, wait(2), wait(6), wait(9)), 3, -1},
		{"the last two waits again, and a new one", report(0, 11, 300, wait(6), wait(9), wait(11)), 4, 200},
		{"nothing new", report(0, 12, 400, wait(9), wait(11)), 4, 150},
		{"a quiet time", report(0, 20, 1100, wait(9), wait(11)), 4, 100},
		{"a restarted proxy", report(21, 22, 5), 0, -1},
	} {
		v = v.with(tt.next)
		rate, known := v.PerSecond[billing]
		if !known {
			rate = -1
		}
		if got := len(v.Clients[0].Stalls); got != tt.waits || rate != tt.rate {
			t.Errorf("%s: %d waits and %v records/s, want %d and %v", tt.name, got, rate, tt.waits, tt.rate)
		}
	}
}
