package records

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/bomb"
)

// reader reads batches of the topic orders. The list receives the problems.
func reader(most int) (*batchReader, *[]string) {
	var lost []string
	return &batchReader{topic: "orders", most: most, lost: func(s string) { lost = append(lost, s) }}, &lost
}

func TestEveryCodecIsUnpackedAsAStream(t *testing.T) {
	for codec := kgo.CodecNone; codec <= kgo.CodecZstd; codec++ {
		b, lost := reader(10)
		batch := bomb.Batch(codec, 5, 3<<20, 0, 11)
		var got []string
		next, err := b.each(batch.AppendTo(nil), 1, 1, func(r Record) error {
			got = append(got, fmt.Sprint(r.Offset, len(r.Value), r.Cut.Value))
			return nil
		})
		if want := fmt.Sprintf("[1 9 %d 2 0 0 3 9 2]", 3<<20-9); next != 4 || err != nil || len(*lost) > 0 || fmt.Sprint(got) != want {
			t.Errorf("codec %d: %v, want %s, next %d, %v, %v", codec, got, want, next, err, *lost)
		}
	}
}

// TestABatchThatLies: a damaged batch is reported, needs no memory, and does not hide the records after it.
func TestABatchThatLies(t *testing.T) {
	lie := func(change func(*kmsg.RecordBatch)) kmsg.RecordBatch {
		b := bomb.Batch(kgo.CodecNone, 3, 3)
		change(&b)
		return bomb.Seal(b)
	}
	const middle, disagree = "it ends in the middle of a record", "a record contains wrong lengths"
	for _, tt := range []struct {
		name  string
		batch kmsg.RecordBatch
		why   string
	}{
		{"more records than there are", lie(func(b *kmsg.RecordBatch) { b.NumRecords = 1<<31 - 1 }), middle},
		{"a record longer than the batch", lie(func(b *kmsg.RecordBatch) { b.Records = []byte("\xfe\xff\xff\xff\x0f\x00\x00\x00\x01") }), middle},
		{"a record without length", lie(func(b *kmsg.RecordBatch) { b.Records = []byte("\x01") }), disagree},
		{"a value longer than its record", lie(func(b *kmsg.RecordBatch) { b.Records = []byte("\x0c\x00\x00\x00\x01\xfe\xff\xff\xff\x0f") }), disagree},
		{"headers without end", lie(func(b *kmsg.RecordBatch) { b.Records = []byte("\x12\x00\x00\x00\x01\x01\xfe\xff\xff\xff\x0f") }), disagree},
		{"another checksum", func() kmsg.RecordBatch { b := lie(func(*kmsg.RecordBatch) {}); b.CRC++; return b }(), "its checksum is wrong"},
		{"a codec to come", lie(func(b *kmsg.RecordBatch) { b.Attributes = 5 }), "compression 5 is not known"},
		{"snappy that claims 1 GB", lie(func(b *kmsg.RecordBatch) { b.Attributes, b.Records = 2, []byte("\x80\x80\x80\x80\x04\x00") }), "a block of snappy claims more than it can hold"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b, lost := reader(1 << 20)
			good := bomb.Batch(kgo.CodecNone, 4)
			good.FirstOffset = 2
			sent := append(tt.batch.AppendTo(nil), good.AppendTo(nil)...)
			var last Record
			var next int64
			var err error
			most := allocated(func() {
				next, err = b.each(sent, 0, 0, func(r Record) error { last = r; return nil })
			})
			if next != 3 || err != nil || string(last.Value) != "xxxx" || most > 8 {
				t.Errorf("next %d, %v, last %+v, %d MB", next, err, last, most)
			}
			if got := strings.Join(*lost, "\n"); !strings.HasPrefix(got, "orders/0 cannot be read from offset ") || !strings.HasSuffix(got, " to 1: "+tt.why) {
				t.Errorf("%q, want %q", got, tt.why)
			}
		})
	}
}

func TestMessagesOfOldBrokers(t *testing.T) {
	message := func(offset int64, attributes int8, value []byte) []byte {
		m := kmsg.MessageV1{Offset: offset, Magic: 1, Attributes: attributes, Timestamp: day.UnixMilli(), Value: value}
		m.MessageSize = int32(len(m.AppendTo(nil)) - 12)
		m.CRC = int32(crc32.ChecksumIEEE(m.AppendTo(nil)[16:]))
		return m.AppendTo(nil)
	}
	packed := func(body []byte) []byte {
		compressor, err := kgo.DefaultCompressor(kgo.GzipCompression())
		if err != nil {
			t.Fatal(err)
		}
		out, _ := compressor.Compress(new(bytes.Buffer), body)
		return out
	}
	set := append(message(0, 0, []byte("a")), message(1, 0, []byte("bcdefghijklmnop"))...)
	sent := append(message(5, 1, packed(set)), message(6, 0, []byte("q"))...)
	sent = append(sent, message(7, 1, packed(make([]byte, 2*mostMessages)))...)
	b, lost := reader(10)
	var got []string
	next, err := b.each(sent, 0, 4, func(r Record) error {
		got = append(got, fmt.Sprintf("%d %s %d %v", r.Offset, r.Value, r.Cut.Value, r.Time.Equal(day)))
		return nil
	})
	if want := "[4 a 0 true 5 bcdefghijk 5 true 6 q 0 true]"; next != 8 || err != nil || fmt.Sprint(got) != want {
		t.Errorf("%v, want %s, next %d, %v", got, want, next, err)
	}
	if len(*lost) != 1 || !strings.Contains((*lost)[0], "more than 16777216 bytes") {
		t.Errorf("lost %q", *lost)
	}
}

func TestAValueIsWrittenWholeWithoutBeingHeld(t *testing.T) {
	_, seeds := cluster(t)
	mine(t, seeds)
	at := func(offset int64) *Tail {
		return NewTail(Spec{Topic: "orders", Partitions: []int32{1}, Start: Start{Kind: StartOffset, Offset: offset}}, seeds)
	}
	var n, written int64
	var err error
	most := allocated(func() {
		var r Record
		r, err = at(2).Value(t.Context(), counter{&written})
		n = r.Cut.Value
	})
	if n != 60<<20 || written != n || err != nil || most > 32 {
		t.Errorf("%d bytes, %d written, %v, %d MB", n, written, err, most)
	}
	if _, err := at(6).Value(t.Context(), io.Discard); err == nil || err.Error() != "orders/1 has no offset 6, only 0 to 5" {
		t.Errorf("%v", err)
	}
}

type counter struct{ n *int64 }

func (c counter) Write(p []byte) (int, error) {
	*c.n += int64(len(p))
	return len(p), nil
}

// FuzzBatches: whatever a broker sends, reading ends, goes forward, and keeps no more than was asked for.
func FuzzBatches(f *testing.F) {
	for codec := kgo.CodecNone; codec <= kgo.CodecZstd; codec++ {
		batch := bomb.Batch(codec, 5, 300, 0)
		f.Add(batch.AppendTo(nil), batch.Records, int64(1))
	}
	f.Fuzz(func(t *testing.T, sent, body []byte, from int64) {
		inner := bomb.Seal(kmsg.RecordBatch{Magic: 2, NumRecords: 1 << 20, Attributes: int16(from & codecMask), LastOffsetDelta: 3, Records: body})
		for _, sent := range [][]byte{sent, inner.AppendTo(nil)} {
			b, _ := reader(100)
			next, _ := b.each(sent, 0, max(from, 0), func(r Record) error {
				if r.Held() > 300 || r.Offset < from {
					t.Errorf("%+v from %d", r, from)
				}
				return nil
			})
			b.close()
			if next < max(from, 0) {
				t.Errorf("from %d to %d", from, next)
			}
		}
	})
}
