package compare

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/testkit/need"
)

// BenchmarkDetected kills and restarts each broker of a KRaft cluster. It compares the times at which kdrill reports
// this with the times in the controllers' logs.
//
//	go -C cmd/dev/compare test -run '^$' -bench Detected -benchtime 3x -timeout 30m
func BenchmarkDetected(b *testing.B) {
	for _, version := range []string{need.Kafka4, need.Kafka3} {
		b.Run(version, func(b *testing.B) { detected(b, version) })
	}
}

func detected(b *testing.B, version string) {
	c := startApache(b, version, "--engine", "apache", "--mode", "kraft", "--coordinators", "3")
	c.createTopic("orders", 3)
	c.waitUntilWhole("broker-1")
	var all, most time.Duration
	count := 0
	compare := func(broker int, kind string, fenced int, since time.Time) {
		var reported, logged time.Time
		eventually(b, fmt.Sprintf("%s of broker-%d", kind, broker), func() bool {
			for _, e := range c.Events(since) {
				if e.Kind() == kind && e.Subject == fmt.Sprintf("broker-%d", broker) {
					reported = e.At
				}
			}
			return !reported.IsZero()
		})
		for _, n := range c.Status().Nodes {
			if n.Role == cluster.Controller {
				if at := registrationLogged(b, n.Log, broker, fenced, since); !at.IsZero() && (logged.IsZero() || at.Before(logged)) {
					logged = at
				}
			}
		}
		if logged.IsZero() {
			b.Fatalf("no controller has logged the %s of broker-%d", kind, broker)
		}
		off := reported.Sub(logged)
		b.Logf("broker-%d %s: %d ms after the log", broker, kind, off.Milliseconds())
		all, most, count = all+off.Abs(), max(most, off.Abs()), count+1
	}
	for b.Loop() {
		for broker := 1; broker <= 3; broker++ {
			name, began := fmt.Sprintf("broker-%d", broker), time.Now()
			c.Run("kill", name, "--yes")
			compare(broker, admin.KindSession, 1, began)
			began = time.Now()
			c.Run("start", name, "--timeout", longTimeout.String())
			compare(broker, admin.KindJoined, -1, began)
			c.waitUntilWhole(name)
		}
	}
	b.ReportMetric(float64(all.Milliseconds())/float64(count), "ms-off")
	b.ReportMetric(float64(most.Milliseconds()), "ms-off-most")
	b.ReportMetric(0, "ns/op")
}

var registrationLine = regexp.MustCompile(`(?m)^\[([-\d]+ [:\d]+,\d+)\].*BrokerRegistrationChangeRecord\(brokerId=(\d+), .*fenced=(-?\d)`)

// registrationLogged returns the first time in a controller's log at which a broker was fenced (1) or unfenced (-1).
func registrationLogged(b *testing.B, path string, broker, fenced int, since time.Time) time.Time {
	b.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		b.Fatal(err)
	}
	for _, line := range registrationLine.FindAllStringSubmatch(string(text), -1) {
		at, err := time.ParseInLocation("2006-01-02 15:04:05,000", line[1], time.Local)
		if err == nil && at.After(since) && line[2] == strconv.Itoa(broker) && line[3] == strconv.Itoa(fenced) {
			return at
		}
	}
	return time.Time{}
}
