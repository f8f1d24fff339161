package records

import (
	"testing"
	"time"
)

func TestFirstRecordsWaitForTheirRange(t *testing.T) {
	c := &conflater{limit: 10, out: make(chan Batch, 1)}
	c.add(Record{Offset: 4})
	c.flush(time.Now()) // while the first response is still being read
	if len(c.out) > 0 {
		t.Fatalf("a batch has records without a range: %+v", <-c.out)
	}
	c.note(Progress{From: Place{0: 4}, To: Place{0: 5}})
	c.flush(time.Now())
	if len(c.out) == 0 {
		t.Fatal("the record is not delivered")
	}
	if b := <-c.out; len(b.Records) != 1 || b.To[0] != 5 {
		t.Errorf("got %+v", b)
	}
}
