package history

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/logs"
)

func TestATruncationTakesTheCountOfTheLatestFaultBeforeIt(t *testing.T) {
	at := time.Unix(1e9, 0)
	fault := func(from time.Duration, partition string, records int64, isCommitted bool) admin.OrderedFault {
		loss := logs.LostRecords{Records: records, IsCommitted: isCommitted}
		return admin.OrderedFault{From: at.Add(from * time.Second), Losses: map[string]logs.LostRecords{partition: loss}}
	}
	own := fault(-5, "orders/1", 7, true)
	ended := fault(-600, "orders/1", 99, true)
	ended.To = ended.From.Add(time.Minute)
	for name, tt := range map[string]struct {
		faults []admin.OrderedFault
		want   int64
	}{
		"one fault":             {[]admin.OrderedFault{own}, 7},
		"an earlier one":        {[]admin.OrderedFault{fault(-60, "orders/1", 99, true), own}, 7},
		"one that has ended":    {[]admin.OrderedFault{ended}, 0},
		"a later one":           {[]admin.OrderedFault{own, fault(5, "orders/1", 99, true)}, 7},
		"one without a count":   {[]admin.OrderedFault{own, fault(-1, "orders/1", 0, true)}, 7},
		"another partition":     {[]admin.OrderedFault{fault(-5, "orders/0", 99, true)}, 0},
		"nothing was committed": {[]admin.OrderedFault{fault(-5, "orders/1", 99, false)}, 0},
	} {
		published := []admin.Truncation{{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: 1}, From: 40, To: 45, At: at}}
		h := Partitions{truncations: published}
		h.AdoptLosses(tt.faults)
		if got := h.truncations[0].OfFault.Records; got != tt.want || !published[0].OfFault.IsZero() {
			t.Errorf("%s: got %d records, want %d; an earlier snapshot has %#v", name, got, tt.want, published[0].OfFault)
		}
	}
}
