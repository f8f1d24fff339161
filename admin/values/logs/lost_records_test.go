package logs

import "testing"

func TestTwoWitnessesOfALossGiveOneCountInAnyOrder(t *testing.T) {
	watermark := LostRecords{Records: 50, Acknowledged: 50, IsAtLeast: true, IsCommitted: true}
	for name, tt := range map[string]struct{ other, want LostRecords }{
		"no other evidence":    {LostRecords{}, watermark},
		"a longer truncation":  {LostRecords{Records: 72}, LostRecords{Records: 72, Acknowledged: 50, IsCommitted: true}},
		"an equal truncation":  {LostRecords{Records: 50}, LostRecords{Records: 50, Acknowledged: 50, IsCommitted: true}},
		"a shorter truncation": {LostRecords{Records: 20}, watermark},
		"a higher lower limit": {
			LostRecords{Records: 60, Acknowledged: 10, IsAtLeast: true},
			LostRecords{Records: 60, Acknowledged: 50, IsAtLeast: true, IsCommitted: true},
		},
	} {
		if got, reversed := watermark.Merge(tt.other), tt.other.Merge(watermark); got != tt.want || reversed != tt.want {
			t.Errorf("%s: got %#v and %#v, want %#v", name, got, reversed, tt.want)
		}
	}
}

func TestALossWithoutACountStaysALowerLimit(t *testing.T) {
	uncounted := LostRecords{IsAtLeast: true}
	if got := (LostRecords{}).Merge(uncounted); got != uncounted {
		t.Errorf("got %#v", got)
	}
}

func TestTheLossesOfPartitionsAddUpInAnyOrder(t *testing.T) {
	a, b := LostRecords{Records: 7, Acknowledged: 2, IsCommitted: true}, LostRecords{Records: 5, Acknowledged: 1, IsAtLeast: true}
	want := LostRecords{Records: 12, Acknowledged: 3, IsAtLeast: true, IsCommitted: true}
	if got, reversed := a.Add(b), b.Add(a); got != want || reversed != want {
		t.Errorf("got %#v and %#v, want %#v", got, reversed, want)
	}
}
