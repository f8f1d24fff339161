package cmd

import (
	"bytes"
	"runtime"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/cmd/cli"
	"kdrill/cmd/testkit"
	"kdrill/internal/testkit/bomb"
)

func TestTailOfHighlyCompressedRecords(t *testing.T) {
	client, address := testkit.Orders(t)
	batch := bomb.Batch(kgo.CodecZstd, 60<<20)
	for range 12 {
		if err := bomb.Write(t.Context(), client, "orders", 0, batch); err != nil {
			t.Fatal(err)
		}
	}
	// A pipe gets each value whole, one at a time. A search for the last ones reads them twice, instead of holding them.
	for _, tt := range []struct {
		args  []string
		bytes int64  // minimum of output bytes
		most  uint64 // MB that are allocated
	}{
		{[]string{"-n", "2", "--values"}, 2 * 60 << 20, 576}, // each is read twice, and its line grows once
		{[]string{"--record", "0/3"}, 60 << 20, 32},
	} {
		t.Run(strings.Join(tt.args, " "), func(t *testing.T) {
			var out firstBytes
			var problems bytes.Buffer
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			root := newRoot(&cli.App{Streams: cli.Streams{In: strings.NewReader(""), Out: &out, Err: &problems}})
			root.SetArgs(append([]string{"--bootstrap-server", address, "tail", "orders"}, tt.args...))
			if err := root.ExecuteContext(t.Context()); err != nil {
				t.Fatal(err)
			}
			runtime.ReadMemStats(&after)
			if got := (after.TotalAlloc - before.TotalAlloc) >> 20; got > tt.most {
				t.Errorf("%d MB were allocated, want at most %d", got, tt.most)
			}
			if out.size < tt.bytes || !strings.Contains(string(out.text), "xxx") || problems.Len() > 0 {
				t.Errorf("%d bytes, %.200q, %s", out.size, out.text, &problems)
			}
		})
	}
}

// firstBytes counts the written bytes and keeps the first ones.
type firstBytes struct {
	size int64
	text []byte
}

func (b *firstBytes) Write(p []byte) (int, error) {
	b.size += int64(len(p))
	b.text = append(b.text, p[:min(len(p), 500-len(b.text))]...)
	return len(p), nil
}
