package znodes

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"kdrill/internal/packed"
)

func TestCompressedDataIsShownUnpackedOrWithAReason(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write([]byte(`{"id":7}`)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	tooLarge := zstd.EncodeTo(nil, make([]byte, packed.Limit+1))
	for _, tt := range []struct {
		data         []byte
		asked, shown Format
		text         string
	}{
		{zipped.Bytes(), Auto, "json in gzip", `"id": 7`},
		{zipped.Bytes(), Text, "text in gzip", `{"id":7}`},
		{zipped.Bytes(), Hex, Hex, "1f 8b 08"},
		{zipped.Bytes()[:14], Auto, "hex; cannot unpack its gzip: unexpected EOF", "1f 8b 08"},
		{zstd.EncodeTo(nil, []byte("leader")), Auto, "text in zstd", "leader"},
		{zstd.EncodeTo(nil, []byte("\x1b[2J")), Auto, "hex in zstd", "1b 5b 32 4a"},
		{tooLarge, Auto, "hex; cannot unpack its zstd: the content is larger than 1 MB", "28 b5 2f fd"},
		{[]byte("leader"), Auto, Text, "leader"},
	} {
		if text, shown := ShowUnpacked(tt.data, tt.asked); shown != tt.shown || !strings.Contains(text, tt.text) {
			t.Errorf("%s: %q, want %s with %q", shown, text, tt.shown, tt.text)
		}
	}
}
