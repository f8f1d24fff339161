package records

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestActivityNeedsNoFetch(t *testing.T) {
	c, seeds := cluster(t)
	written := append(numbered(0, 3), numbered(110, 113)...)
	for _, r := range written {
		send(t, seeds, r)
	}
	c.ControlKey(int16(kmsg.Fetch), func(kmsg.Request) (kmsg.Response, error, bool) {
		t.Error("records are fetched")
		return nil, nil, false
	})
	tail := NewTail(Spec{Topic: "orders", ActivityUntil: day.Add(112 * time.Minute)}, seeds)
	if err := tail.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := (<-tail.Batches()).Activity
	want := slices.Concat([]int64{3}, make([]int64, 53), []int64{1, 2})
	if !got.From.Equal(day) || !slices.Equal(got.Counts, want) {
		t.Errorf("%+v", got)
	}
}
