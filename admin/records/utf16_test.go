package records

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/unicode"

	"kdrill/internal/userfile"
)

func TestALineIsSentWholeOrNotAtAll(t *testing.T) {
	long := strings.Repeat("Köln \ufffd 🚋 ", 30_000)
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("first\n" + long)
	if err != nil {
		t.Fatal(err)
	}
	_, damaged := userfile.Unmark("", []byte("\xff\xfex"))
	broken := errors.New("the disk failed")
	for name, test := range map[string]struct {
		in   io.Reader
		want []string
		err  error
	}{
		"UTF-16":           {strings.NewReader(wide), []string{"first", long}, nil},
		"half a character": {strings.NewReader(wide + "\x00\xd8x\x00"), []string{"first"}, errors.Unwrap(damaged)},
		"a failed read":    {io.MultiReader(strings.NewReader("first\nsec"), iotest.ErrReader(broken)), []string{"first"}, broken},
	} {
		var got []string
		err := Input{Format: "lines"}.Each(test.in, func(_ int, r *Record) error {
			got = append(got, string(r.Value))
			return nil
		})
		if !slices.Equal(got, test.want) || !errors.Is(err, test.err) {
			t.Errorf("%s: got %.20q, %v, want %.20q, %v", name, got, err, test.want, test.err)
		}
	}
}
