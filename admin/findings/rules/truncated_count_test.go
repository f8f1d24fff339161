package rules

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/logs"
)

func TestAPartitionWithOneTruncationHasTheCountOfItsFault(t *testing.T) {
	ofFault := logs.LostRecords{Records: 12, Acknowledged: 5, IsCommitted: true}
	plain, counted := admin.Truncation{From: 40, To: 45}, admin.Truncation{From: 40, To: 45, OfFault: ofFault}
	atLeast := func(n int64) logs.LostRecords {
		return logs.LostRecords{Records: n, Acknowledged: n, IsAtLeast: true, IsCommitted: true}
	}
	for name, tt := range map[string]struct {
		truncations []admin.Truncation
		want        logs.LostRecords
	}{
		"without a fault": {[]admin.Truncation{plain}, atLeast(5)},
		"with a fault":    {[]admin.Truncation{counted}, ofFault},
		"a second loss":   {[]admin.Truncation{counted, {From: 60, To: 80}}, atLeast(25)},
	} {
		if got := (&partitionLoss{truncations: tt.truncations}).count(); got != tt.want {
			t.Errorf("%s: got %#v, want %#v", name, got, tt.want)
		}
	}
}
