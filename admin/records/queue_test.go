package records

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"kdrill/internal/testkit/seed"
)

// changeField gives a random exported field another value, so that a field that is added later is covered, too.
func changeField(random *rand.Rand, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if field := v.Field(random.IntN(v.NumField())); field.CanSet() {
			changeField(random, field)
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), random.IntN(3), 3))
	case reflect.String:
		v.SetString(v.String() + "x")
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt(v.Int() + 1)
	}
}

func TestAQueueReturnsEachRecordAsItWasAdded(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	var q queue
	var want []Record
	for offset := range int64(20_000) {
		r := Record{Offset: offset, Time: time.UnixMilli(random.Int64()), Value: []byte{byte(offset)}, fetchedAt: time.Unix(offset/100, 0)}
		if random.IntN(3) == 0 {
			changeField(random, reflect.ValueOf(&r).Elem())
		}
		r.Topic, r.Partition, r.FormerKey = "orders", 1, nil // a queue has fetched records of one partition
		q.push(&r)
		want = append(want, r)

		for isDraining := random.IntN(500) == 0; len(want) > 0 && (isDraining || random.IntN(3) == 0); want = want[1:] {
			var got Record
			if q.load(&got); !reflect.DeepEqual(got, want[0]) {
				t.Fatalf("got %+v, want %+v", got, want[0])
			}
			q.pop()
		}
		if q.isEmpty() != (len(want) == 0) || q.isEmpty() != (q.weight == 0) {
			t.Fatalf("%d records wait, but the queue weighs %d bytes", len(want), q.weight)
		}
	}
}

func TestNeighboursInAQueueShareOneRecord(t *testing.T) {
	var q queue
	first := q.push(&Record{Offset: 1, Value: []byte("a")})
	if next := q.push(&Record{Offset: 2, Value: []byte("b")}); next > first/4 {
		t.Errorf("the first record weighs %d bytes, and the next one %d", first, next)
	}
}
