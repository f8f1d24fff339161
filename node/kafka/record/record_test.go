package record

import (
	"bytes"
	"encoding/hex"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"kdrill/node/testkit/hostile"
)

// TestBytes pins the encoding of a record with tagged fields.
func TestBytes(t *testing.T) {
	r := &PartitionChange{PartitionID: 1, TopicID: UUID{15: 7}, ISR: []int32{}, Leader: new(int32(-1)), Directories: []UUID{DirLost}}
	got := Append(nil, r, 2)
	want := "01" + "05" + "02" + "00000001" + "00000000000000000000000000000007" +
		"03" + "0001" + "01" + "0104" + "ffffffff" + "0811" + "02" + "00000000000000000000000000000002"
	if hex.EncodeToString(got) != want {
		t.Errorf("got %x, want %s", got, want)
	}
	if back, err := Decode(got); err != nil || !reflect.DeepEqual(back, Record(r)) {
		t.Errorf("got %+v, %v", back, err)
	}
	if got := Append(nil, r, 0); !bytes.HasPrefix(got[3+20:], []byte{2}) {
		t.Errorf("version 0 has fields of later versions: %x", got)
	}
}

// TestRandom encodes and decodes random records of every type and version.
func TestRandom(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 4))
	for kind, s := range records() {
		for version := range s.newest + 1 {
			for range 50 {
				v := reflect.New(s.of)
				hostile.Fill(v.Elem(), r, "", "orders", "ü")
				first := Append(nil, v.Interface().(Record), version)
				back, err := Decode(first)
				if err != nil {
					t.Fatalf("type %d: %v of %+v", kind, err, v)
				}
				if again := Append(nil, back, version); !bytes.Equal(first, again) {
					t.Fatalf("type %d, version %d: %x, again %x", kind, version, first, again)
				}
				if diff := cmp.Diff(v.Interface(), back, cmpopts.EquateEmpty()); version == s.newest && diff != "" {
					t.Fatalf("type %d changed: %s", kind, diff)
				}
				if _, err := Decode(append(first, 0)); err == nil {
					t.Fatalf("type %d: a byte too many is accepted", kind)
				}
			}
		}
	}
}

func TestControl(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 4))
	for kind, s := range controls() {
		for range 50 {
			v := reflect.New(s.of)
			hostile.Fill(v.Elem(), r, "", "CONTROLLER")
			c := v.Interface().(Control)
			back, err := DecodeControl(ControlKey(c), AppendControl(nil, c, s.newest))
			if diff := cmp.Diff(c, back, cmpopts.EquateEmpty()); err != nil || diff != "" {
				t.Fatalf("control record %d changed: %v %s", kind, err, diff)
			}
		}
	}
}

// TestVersion compares the versions with those in the log of a Kafka 4.4 cluster, and with its older levels.
func TestVersion(t *testing.T) {
	for _, c := range []struct {
		r     Record
		level int16
		want  int16
	}{
		{&RegisterBroker{}, 33, 4},
		{&RegisterBroker{}, 29, 3},
		{&RegisterBroker{}, 7, 1},
		{&Partition{}, 33, 2},
		{&PartitionChange{}, 22, 1},
		{&PartitionChange{}, 16, 0},
		{&BrokerRegistrationChange{Fenced: -1}, 33, 0},
		{&BrokerRegistrationChange{InControlledShutdown: 1}, 33, 1},
		{&BrokerRegistrationChange{LogDirs: []UUID{{1}}}, 33, 2},
		{&BrokerRegistrationChange{CordonedLogDirs: []UUID{}}, 33, 3},
		{&Topic{}, 33, 0},
	} {
		if got := Version(c.r, c.level); got != c.want {
			t.Errorf("%T at level %d: version %d, want %d", c.r, c.level, got, c.want)
		}
	}
}

// TestHostileLengths decodes records that claim more elements than they have bytes.
func TestHostileLengths(t *testing.T) {
	header := []byte{1, 3, 2, 0, 0, 0, 0}
	for _, length := range [][]byte{{0xff, 0xff, 0xff, 0xff, 0x0f}, {0xff, 0xff, 0xff, 0xff, 0x07}, {0xff, 0x7f}, {0}} {
		b := append(append(bytes.Clone(header), make([]byte, 16)...), length...)
		b = append(b, make([]byte, 100)...)
		if r, err := Decode(b); err == nil {
			t.Errorf("length %x gives %+v", length, r)
		}
	}
	for _, b := range [][]byte{nil, {1}, {2, 20, 0, 0}, {1, 20, 1, 0}, {1, 99, 0, 0}, {1, 0xff, 0xff, 0xff, 0xff, 0x0f, 0, 0}} {
		if r, err := Decode(b); err == nil {
			t.Errorf("%x gives %+v", b, r)
		}
	}
}

func FuzzDecode(f *testing.F) {
	r := rand.New(rand.NewPCG(4, 4))
	for _, s := range records() {
		v := reflect.New(s.of)
		hostile.Fill(v.Elem(), r, "orders")
		f.Add(Append(nil, v.Interface().(Record), s.newest))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		first, err := Decode(b)
		if err != nil {
			return
		}
		_, version, _, _ := Split(b)
		encoded := Append(nil, first, version)
		if second, err := Decode(encoded); err != nil || !bytes.Equal(encoded, Append(nil, second, version)) {
			t.Fatalf("%x: %+v, then %+v, %v", b, first, second, err)
		}
	})
}

func BenchmarkPartition(b *testing.B) {
	p := &Partition{PartitionID: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, Directories: make([]UUID, 3)}
	encoded := Append(nil, p, 2)
	b.Run("append", func(b *testing.B) {
		for b.Loop() {
			encoded = Append(encoded[:0], p, 2)
		}
	})
	b.Run("decode", func(b *testing.B) {
		for b.Loop() {
			if _, err := Decode(encoded); err != nil {
				b.Fatal(err)
			}
		}
	})
}
