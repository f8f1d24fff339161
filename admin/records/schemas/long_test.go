package schemas

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin/records"
)

func longKey(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func TestLongKeysAreNoErrors(t *testing.T) {
	fake := srfake.New()
	defer fake.Close()
	client, err := sr.NewClient(sr.URLs(fake.URL()))
	if err != nil {
		t.Fatal(err)
	}
	id := register(t, client, "meters-key", `"int"`, sr.TypeAvro)
	for _, c := range []struct {
		registry, topic string
		key             []byte
		shown, problem  string
	}{
		{fake.URL(), "counts", longKey(1_790_000_000_123), "1790000000123", ""},
		{fake.URL(), "counts", longKey(1_500_000_000_123), "1500000000123", ""},
		{fake.URL(), "counts", longKey(1_790_000_000), "1790000000", ""},
		{fake.URL(), "counts", longKey(1_790_000_000_123_456), "1790000000123456", ""},
		{fake.URL(), "counts", longKey(uint64(id) << 24), "16777216", ""},
		{fake.URL(), "meters", written(id, nil, "\x80\x80\x01"), "8192", ""},
		{fake.URL(), "copies", written(id, nil, "\x80\x80\x01"), "8192", ""},
		{fake.URL(), "meters", written(id, nil, "\x00\x00\x00"), "0x0000000001000000", "does not fit"},
		{fake.URL(), "meters", written(77, nil, "\x02"), "0x000000004d02", "does not have schema 77"},
		{"", "counts", longKey(1_790_000_000_123), "1790000000123", ""},
		{"", "meters", written(id, nil, "\x80\x80\x01"), "0x0000000001808001", "name the registry"},
	} {
		r := records.Record{Topic: c.topic, Key: c.key}
		decoderOf(t, c.registry).Decode(t.Context(), &r)
		isRightProblem := strings.Contains(r.KeyAs.Problem, c.problem) && (r.KeyAs.Problem == "") == (c.problem == "")
		if got := r.KeyAs.Text(r.Key); got != c.shown || !isRightProblem {
			t.Errorf("%s %x: %s %q, want %s %q", c.topic, c.key, got, r.KeyAs.Problem, c.shown, c.problem)
		}
	}
}

func TestManyLongKeysCostFewRequests(t *testing.T) {
	fake := srfake.New()
	defer fake.Close()
	d := decoderOf(t, fake.URL())
	for i := range uint64(500) {
		r := records.Record{Topic: "counts", Key: longKey((i + 1) << 30)}
		if d.Decode(t.Context(), &r); !r.KeyAs.IsLong {
			t.Fatalf("%x: %+v", r.Key, r.KeyAs)
		}
	}
	if len(d.known) > mostMisses {
		t.Errorf("the registry was asked for %d ids", len(d.known))
	}
}

func TestAValueWithAnIDInItsHeaderIsNoLong(t *testing.T) {
	d, _ := startRegistry(t)
	for _, data := range []string{"abc", "abcdefgh"} {
		r := records.Record{Value: []byte(data), Headers: idInHeader(99)}
		if got := shown(t, d, &r); !strings.Contains(got, "does not have schema 99") {
			t.Errorf("%s: got %q, want the missing schema", data, got)
		}
	}
}
