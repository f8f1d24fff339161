package records

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func encodeDigits(r *Record) error {
	if !json.Valid(r.Value) {
		return errors.New("no number")
	}
	r.Value = append(r.Value, '!')
	return nil
}

func TestEncodedLinesKeepTheirOrderUpToTheFirstError(t *testing.T) {
	var lines strings.Builder
	for n := range 9000 {
		fmt.Fprintln(&lines, n+1)
	}
	for end, want := range map[string]string{"\n \n": "<nil>", "\n1\n": "line 9001: no number", "x\n1\ny\n": "line 9001: no number"} {
		count := 0
		in := Input{Format: "lines", Encode: encodeDigits, NeedsValues: true}
		err := in.Each(strings.NewReader(lines.String()+end), func(line int, r Record) error {
			if count++; line != count || string(r.Value) != fmt.Sprint(count, "!") {
				t.Fatalf("record %d is %s, from line %d", count, r.Value, line)
			}
			return nil
		})
		if count != 9000 || fmt.Sprint(err) != want {
			t.Errorf("%q: got %d records and %v, want 9000 and %s", end, count, err, want)
		}
	}
}

func TestATypedLineIsPassedOnBeforeTheNextRead(t *testing.T) {
	for format, line := range map[string]string{"lines": "1\n", "json": `{"value":"1"}` + "\n"} {
		next := strings.NewReader(line)
		typed := io.MultiReader(strings.NewReader(line), iotest.OneByteReader(next))
		err := Input{Format: format, Encode: encodeDigits}.Each(typed, func(int, Record) error { return errEnough })
		if !errors.Is(err, errEnough) || next.Len() < len(line) {
			t.Errorf("%s: got %v after %d bytes of the next line", format, err, len(line)-next.Len())
		}
	}
}

func TestALongLineIsRefusedBeforeItTakesMuchMemory(t *testing.T) {
	line := `{"value":"` + strings.Repeat("x", 20<<20)
	for format, want := range map[string]uint64{"lines": 8, "json": 20} {
		var err error
		got := allocated(func() { err = Input{Format: format, Most: 4 << 20}.Each(strings.NewReader(line), nil) })
		if got > want || !strings.Contains(fmt.Sprint(err), "larger than the limit") {
			t.Errorf("%s: got %v after %d MB, want a refusal within %d MB", format, err, got, want)
		}
	}
}
