package wire

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/testkit/hostile"
)

// fill sets every field, and adds unknown tags to some structs.
func fill(v reflect.Value, r *rand.Rand) {
	hostile.Fill(v, r, "", "a", "some text")
	tag(v, r)
}

func tag(v reflect.Value, r *rand.Rand) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			tag(v.Elem(), r)
		}
	case reflect.Slice:
		for i := range v.Len() {
			tag(v.Index(i), r)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if tags, ok := v.Field(i).Addr().Interface().(*kmsg.Tags); ok && r.IntN(3) == 0 {
				tags.Set(9, []byte("unknown"))
			} else if !ok {
				tag(v.Field(i), r)
			}
		}
	}
}

func decoded(t *testing.T, req kmsg.Request, body []byte) reflect.Value {
	t.Helper()
	fresh := kmsg.RequestForKey(req.Key())
	fresh.SetVersion(req.GetVersion())
	if err := fresh.ReadFrom(body); err != nil {
		t.Fatalf("%s v%d: %v", kmsg.NameForKey(req.Key()), req.GetVersion(), err)
	}
	return reflect.ValueOf(fresh).Elem()
}

// memoryOf returns the memory of a value and everything that it refers to. Byte slices need none, because they are part
// of the frame.
func memoryOf(v reflect.Value) int {
	return int(v.Type().Size()) + behind(v)
}

func behind(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			n = memoryOf(v.Elem())
		}
	case reflect.String:
		n = v.Len()
	case reflect.Struct:
		for i := range v.NumField() {
			n += behind(v.Field(i))
		}
	case reflect.Slice:
		for i := range v.Len() {
			if v.Type().Elem().Kind() != reflect.Uint8 {
				n += memoryOf(v.Index(i))
			}
		}
	case reflect.Map:
		n = v.Len() * 40
	}
	return n
}

// described returns the requests in requests.txt, with all versions that kmsg supports.
func described() (t Table) {
	for _, key := range slices.Sorted(maps.Keys(layouts())) {
		a := API{Key: key, Max: kmsg.RequestForKey(key).MaxVersion()}
		if kmsg.ShareGroupHeartbeat.Int16() <= key && key <= kmsg.ShareAcknowledge.Int16() { // Kafka has dropped version 0 of these
			a.Min = 1
		}
		t = append(t, a)
	}
	return t
}

func TestValidRequestsPassCheck(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, a := range described() {
		for version := a.Min; version <= a.Max; version++ {
			for range 50 {
				req := kmsg.RequestForKey(a.Key)
				req.SetVersion(version)
				fill(reflect.ValueOf(req).Elem(), r)
				body := req.AppendTo(nil)
				if err := checkSize(a.Key, version, body); err != nil {
					t.Fatalf("%v: %+v", err, req)
				}
				w, root := walk{rest: body, version: version, flexible: req.IsFlexible()}, layouts()[a.Key]
				if w.value(&root); w.exceeded || len(w.rest) > 0 {
					t.Fatalf("%s v%d: %d of %d bytes are left over: %+v", kmsg.NameForKey(a.Key), version, len(w.rest), len(body), req)
				}
				if took := memoryOf(decoded(t, req, body)); took > w.memory+layouts()[a.Key].memory+8 { // with its version
					t.Fatalf("%s v%d takes %d bytes, estimated %d: %+v", kmsg.NameForKey(a.Key), version, took, w.memory, req)
				}
				if len(body) == 0 {
					continue
				}
				if err := checkSize(a.Key, version, body[:len(body)-1]); err == nil {
					t.Fatalf("%s v%d passes without its last byte", kmsg.NameForKey(a.Key), version)
				}
			}
		}
	}
}

func TestCountsBeyondFrameAreMalformed(t *testing.T) {
	many := []byte{0xff, 0xff, 0xff, 0xff, 0x0f} // 2^32-1
	for name, body := range map[string][]byte{
		"tags":                append([]byte{0, 0, 0}, many...),
		"topics":              many,
		"a name":              append([]byte{2}, many...),
		"tags of a topic":     append(append([]byte{2}, make([]byte, 17)...), many...),
		"tags of a known tag": append([]byte{1, 0}, many...),
	} {
		if _, err := readBody(header{Key: 3, Version: 12}, append([]byte{0}, body...)); err == nil {
			t.Errorf("%s: read", name)
		}
	}
	// A known tag may have tags itself: Fetch, tag 1, the state of a replica.
	fetch := kmsg.NewPtrFetchRequest()
	fetch.Version = 15
	body := fetch.AppendTo(nil)
	body = append(body[:len(body)-1], 1, 1, byte(12+len(many)))
	body = append(append(body, make([]byte, 12)...), many...)
	if _, err := readBody(header{Key: 1, Version: 15}, append([]byte{0}, body...)); err == nil {
		t.Error("tags within a tag: read")
	}
}

// A request that can be decoded passes the check when it is encoded again.
func FuzzFits(f *testing.F) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, a := range described() {
		for version := a.Min; version <= a.Max; version++ {
			req := kmsg.RequestForKey(a.Key)
			req.SetVersion(version)
			fill(reflect.ValueOf(req).Elem(), r)
			f.Add(a.Key, version, req.AppendTo(nil))
		}
	}
	f.Fuzz(func(t *testing.T, key, version int16, body []byte) {
		req := kmsg.RequestForKey(key)
		if req == nil || !described().Has(key, version) {
			return
		}
		req.SetVersion(version)
		if checkSize(key, version, body) != nil {
			return
		}
		if err := req.ReadFrom(body); err != nil {
			t.Skip() // kmsg checks more, for example enums
		}
		if err := checkSize(key, version, req.AppendTo(nil)); err != nil {
			t.Error(err)
		}
	})
}

// Zeros after a count are valid empty elements. Each of them is up to a hundred times as large after decoding.
func TestMemoryOfRequestsIsLimited(t *testing.T) {
	const size = 128 << 10
	frame := make([]byte, size)
	for _, a := range described() {
		for version := a.Min; version <= a.Max; version++ {
			for _, at := range []int{0, 4, 8, 12, 14, 16, 20} { // possible positions of a count
				for _, compact := range []bool{false, true} {
					if clear(frame[:32]); compact {
						binary.PutUvarint(frame[at:], size/2)
					} else {
						binary.BigEndian.PutUint32(frame[at:], size/2)
					}
					took := allocated(func() { _, _ = readBody(header{Key: a.Key, Version: version}, frame) })
					if took > 13*size {
						t.Errorf("%s v%d, count at %d: %d KB for a frame of %d", kmsg.NameForKey(a.Key), version, at, took>>10, size>>10)
					}
				}
			}
		}
	}
}

func allocated(do func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}
