package delta

import (
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"
)

type kind string

type row struct {
	ID      int32
	Name    string
	At      time.Time
	Rate    float64
	Ids     []int32
	Assign  map[string][]int32
	Detail  *detail
	Nested  detail
	private int
}

type detail struct {
	Kind kind
	On   bool
	Raw  []byte
	Took time.Duration
}

type whole struct {
	Rows     []row
	Pointers []*row
	Words    []string
	Former   *int32
	Left     map[int]string
}

var codec = New[whole]("Left")

// random returns a value of which most fields are set. Its numbers have no rounding error.
func random(r *rand.Rand, t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	if r.IntN(5) == 0 {
		return v
	}
	switch t.Kind() {
	case reflect.Struct:
		if t == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.UnixMilli(r.Int64N(1 << 41))))
			return v
		}
		for i := range t.NumField() {
			if f := t.Field(i); f.IsExported() && f.Name != "Left" {
				v.Field(i).Set(random(r, f.Type))
			}
		}
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			v.SetBytes([]byte{1, byte(r.IntN(3)), 0})
			break
		}
		v.Set(reflect.MakeSlice(t, 0, 0))
		for range r.IntN(5) {
			element := random(r, t.Elem())
			if t.Elem().Kind() == reflect.Pointer && element.IsNil() {
				continue
			}
			v.Set(reflect.Append(v, element))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(t))
		for range r.IntN(3) {
			v.SetMapIndex(random(r, t.Key()), random(r, t.Elem()))
		}
	case reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		v.Elem().Set(random(r, t.Elem()))
	case reflect.String:
		v.SetString(string([]byte{'a' + byte(r.IntN(4)), 0}))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Float64:
		v.SetFloat(float64(r.IntN(512)) - 1)
	default:
		v.SetInt(int64(r.IntN(5)) - 1)
	}
	return v
}

// change replaces some elements of a value, and removes and adds others.
func change(r *rand.Rand, w whole) whole {
	next := random(r, reflect.TypeFor[whole]()).Interface().(whole)
	for i, old := range w.Rows {
		switch r.IntN(4) {
		case 0:
		case 1:
			old.Rate = float64(r.IntN(500))
			old.private = i
			fallthrough
		default:
			next.Rows = append(next.Rows, old)
		}
	}
	if r.IntN(2) == 0 {
		next.Pointers = w.Pointers
	}
	return next
}

func TestWhatIsReadEqualsWhatWasWritten(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		var before, read whole
		decoder := codec.Decoder(codec.Columns())
		for step := range 20 {
			now := change(r, before)
			if err := decoder.Apply(&read, codec.Diff(&before, &now), new(64<<20)); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
			for i := range now.Rows {
				now.Rows[i].private = 0
			}
			if !reflect.DeepEqual(read, now) {
				t.Fatalf("seed %d, step %d: read\n%#v\nwant\n%#v", seed, step, read, now)
			}
			before = now
		}
	}
}

func TestNoChangeTakesFewBytes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var value whole
	for range 100 {
		value = change(r, value)
	}
	same := value
	if diff := codec.Diff(&value, &same); len(diff) > 12 {
		t.Errorf("a difference without changes has %d bytes: %x", len(diff), diff)
	}
}

func TestRounding(t *testing.T) {
	type values struct {
		At    time.Time
		Rates []float64
	}
	c := New[values]()
	at := time.Unix(1_700_000_000, 123_456_789)
	now := values{at, []float64{0, -1, 511, 1370.3, 0.05, 1e12}}
	var read values
	if err := c.Decoder(c.Columns()).Apply(&read, c.Diff(&values{}, &now), new(64<<20)); err != nil {
		t.Fatal(err)
	}
	if !read.At.Equal(at.Truncate(time.Millisecond)) {
		t.Errorf("%v was read as %v", at, read.At)
	}
	for i, want := range now.Rates {
		if got := read.Rates[i]; math.Abs(got-want) > math.Abs(want)/500 {
			t.Errorf("%v was read as %v", want, got)
		}
	}
}

// TestOtherFields reads a file of a release with other fields.
func TestOtherFields(t *testing.T) {
	type older struct {
		Gone, Name string
		Number     string
		Rows       []struct {
			ID   int32
			Gone []string
		}
	}
	type newer struct {
		Name   string
		Number int
		Added  []int32
		Rows   []struct{ ID, Added int32 }
	}
	from := older{Gone: "x", Name: "orders", Number: "seven"}
	from.Rows = append(from.Rows, struct {
		ID   int32
		Gone []string
	}{7, []string{"y"}})
	was, is := New[older](), New[newer]()
	var read newer
	if err := is.Decoder(was.Columns()).Apply(&read, was.Diff(&older{}, &from), new(64<<20)); err != nil {
		t.Fatal(err)
	}
	if read.Name != "orders" || read.Number != 0 || read.Added != nil || len(read.Rows) != 1 || read.Rows[0].ID != 7 || read.Rows[0].Added != 0 {
		t.Errorf("read %+v", read)
	}
}

func FuzzApply(f *testing.F) {
	r := rand.New(rand.NewPCG(2, 2))
	var before whole
	for range 10 {
		now := change(r, before)
		f.Add(codec.Diff(&before, &now))
		before = now
	}
	f.Fuzz(func(t *testing.T, diff []byte) {
		value := before
		value.Rows = append([]row(nil), before.Rows...)
		if err := codec.Decoder(codec.Columns()).Apply(&value, diff, new(64<<20)); err != nil && !errors.Is(err, errDamaged) {
			t.Errorf("unexpected error %v", err)
		}
	})
}

func TestApplyLimitsMemory(t *testing.T) {
	type wide struct{ A, B, C, D int64 }
	type value struct{ Rows []wide }
	codec := New[value]()
	diff := codec.Diff(&value{}, &value{make([]wide, 100)})
	for left, fits := range map[int]bool{3200: true, 3199: false} {
		if err := codec.Decoder(codec.Columns()).Apply(&value{}, diff, &left); (err == nil) != fits {
			t.Errorf("%d bytes are left: %v", left, err)
		}
	}
}
