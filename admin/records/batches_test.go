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

func TestDeletedRecordsAndANewTopicAreReported(t *testing.T) {
	before := Progress{Starts: Place{0: 1}, Epochs: Epochs{topicID: [16]byte{1}}}
	for name, c := range map[string]struct {
		now  Progress
		want bool
	}{
		"nothing":       {before, false},
		"a later start": {Progress{Starts: Place{0: 2}, Epochs: before.Epochs}, true},
		"another topic": {Progress{Starts: before.Starts, Epochs: Epochs{topicID: [16]byte{2}}}, true},
	} {
		waiting := conflater{pending: Batch{Progress: before}}
		if waiting.note(c.now); waiting.changed != c.want {
			t.Errorf("%s is a change: %t, want %t", name, waiting.changed, c.want)
		}
	}
}
