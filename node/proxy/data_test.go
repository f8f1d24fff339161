package proxy

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/internal/testkit/parallel"
)

// values returns the next n values that a client reads, or an error of the client.
func values(ctx context.Context, reader *kgo.Client, n int) (all []string, err error) {
	for len(all) < n {
		fetches := reader.PollFetches(ctx)
		removed := new(kgo.ErrGroupSession) // the client joins its group again by itself
		if err := fetches.Err(); err != nil && !errors.As(err, &removed) {
			return all, err
		}
		fetches.EachRecord(func(r *kgo.Record) { all = append(all, string(r.Value)) })
	}
	return all, nil
}

func TestCorruptRecordsAreNoticedAndNotStored(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	if err := connect("writer").ProduceSync(t.Context(), kgo.StringRecord("ten or more letters")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if _, err := p.faults.add(t.Context(), apps.Injection{Request: "fetch", Topic: "orders", Corrupt: true}); err != nil {
		t.Fatal(err)
	}
	read := func() ([]string, error) {
		return values(t.Context(), connect("reader", kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())), 1)
	}
	if got, err := read(); err == nil || !strings.Contains(err.Error(), "crc") {
		t.Errorf("%q, %v", got, err)
	}
	p.faults.heal()
	if got, err := read(); err != nil || got[0] != "ten or more letters" {
		t.Errorf("afterwards: %q, %v", got, err)
	}
}

func TestUnknownSchemas(t *testing.T) {
	parallel.InShortRun(t)
	withID := func(id uint32) string { return string(binary.BigEndian.AppendUint32([]byte{0}, id)) + "data" }
	plain := []string{"text", "", "\x00\x00\x00\x00\x00\x00\x00\x2a", withID(1 << 31)}
	for name, codec := range map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	} {
		t.Run(name, func(t *testing.T) {
			p, connect := through(t)
			writer := connect("writer", kgo.ProducerBatchCompression(codec), kgo.ProducerLinger(10*time.Millisecond))
			write := func(values ...string) {
				t.Helper()
				var all []*kgo.Record
				for _, v := range values {
					all = append(all, kgo.StringRecord(v))
				}
				if err := writer.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
			write(plain...)
			write(withID(7), "text", withID(100_000))
			write(plain...)
			if _, err := p.faults.add(t.Context(), apps.Injection{Request: "fetch", UnknownSchema: true}); err != nil {
				t.Fatal(err)
			}
			reader := connect("reader", kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
			want := slices.Concat(plain, []string{withID(math.MaxInt32), "text", withID(math.MaxInt32)}, plain)
			if got, err := values(t.Context(), reader, len(want)); err != nil || !slices.Equal(got, want) {
				t.Errorf("%v\n%q, want\n%q", err, got, want)
			}
			if active := p.faults.active(); active[0].Hits == 0 {
				t.Error("the fault was not counted")
			}
		})
	}
}

func TestRateIsLimitedForEachClient(t *testing.T) {
	p, connect := through(t)
	first, second := connect("first", kgo.ProducerBatchCompression(kgo.NoCompression())), connect("second")
	for _, c := range []*kgo.Client{first, second} {
		if err := c.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	const rate = 100_000
	if _, err := p.faults.add(t.Context(), apps.Injection{Request: "produce", Rate: rate}); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	done := make(chan error, 1)
	first.Produce(t.Context(), &kgo.Record{Value: make([]byte, rate/2)}, func(_ *kgo.Record, err error) { done <- err })
	if err := second.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-done:
		t.Errorf("the large record is written before the small one of another client: %v", err)
	default:
	}
	if err := <-done; err != nil || time.Since(began) < 500*time.Millisecond {
		t.Errorf("written after %v: %v", time.Since(began), err)
	}
}
