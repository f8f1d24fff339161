package logs

import (
	"testing"

	"kdrill/admin/values/logs"
)

func TestTwoWitnessesOfALossGiveOneCountInAnyOrder(t *testing.T) {
	watermark := logs.LostRecords{Records: 50, Acknowledged: 50, IsAtLeast: true, IsCommitted: true}
	for name, tt := range map[string]struct{ other, want LostRecords }{
		"no other evidence":    {logs.LostRecords{}, watermark},
		"a longer truncation":  {logs.LostRecords{Records: 72}, logs.LostRecords{Records: 72, Acknowledged: 50, IsCommitted: true}},
		"an equal truncation":  {logs.LostRecords{Records: 50}, logs.LostRecords{Records: 50, Acknowledged: 50, IsCommitted: true}},
		"a shorter truncation": {logs.LostRecords{Records: 20}, watermark},
		"a higher lower limit": {
			logs.LostRecords{Records: 60, Acknowledged: 10, IsAtLeast: true},
			logs.LostRecords{Records: 60, Acknowledged: 50, IsAtLeast: true, IsCommitted: true},
		},
	} {
		if got, reversed := watermark.Merge(tt.other), tt.other.Merge(watermark); got != tt.want || reversed != tt.want {
			t.Errorf("%s: got %#v and %#v, want %#v", name, got, reversed, tt.want)
		}
	}
}

func TestALossWithoutACountStaysALowerLimit(t *testing.T) {
	uncounted := logs.LostRecords{IsAtLeast: true}
	if got := (logs.LostRecords{}).Merge(uncounted); got != uncounted {
		t.Errorf("got %#v", got)
	}
}

func TestTheLossesOfPartitionsAddUpInAnyOrder(t *testing.T) {
	a, b := logs.LostRecords{Records: 7, Acknowledged: 2, IsCommitted: true}, logs.LostRecords{Records: 5, Acknowledged: 1, IsAtLeast: true}
	want := logs.LostRecords{Records: 12, Acknowledged: 3, IsAtLeast: true, IsCommitted: true}
	if got, reversed := a.Add(b), b.Add(a); got != want || reversed != want {
		t.Errorf("got %#v and %#v, want %#v", got, reversed, want)
	}
}
