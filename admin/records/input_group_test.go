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
		err := in.Each(strings.NewReader(lines.String()+end), func(line int, r *Record) error {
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
		err := Input{Format: format, Encode: encodeDigits}.Each(typed, func(int, *Record) error { return errEnough })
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

func TestTheFirstValidRecordsAreAnnouncedOnceBeforeAnyIsDelivered(t *testing.T) {
	refused := errors.New("refused")
	for name, c := range map[string]struct {
		values  []string
		refusal error
		want    string
	}{
		"valid records":  {[]string{"1", "2"}, nil, "[announced 2 1! 2!] <nil>"},
		"an invalid one": {[]string{"1", "x", "3"}, nil, "[announced 1 1!] line 2: no number"},
		"a refusal":      {[]string{"1"}, refused, "[announced 1] refused"},
		"no records":     {nil, refused, "[] <nil>"},
	} {
		var events []string
		g := inputGroup{prepare: encodeDigits}
		g.begin = func(first []Record) error {
			events = append(events, fmt.Sprint("announced ", len(first)))
			return c.refusal
		}
		g.deliver = func(_ int, r *Record) error {
			events = append(events, string(r.Value))
			return nil
		}
		for i, value := range c.values {
			if err := g.add(i+1, &Record{Value: []byte(value)}); err != nil {
				t.Fatal(err)
			}
		}
		err := g.flush()
		if got := fmt.Sprint(events, " ", err); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAnEmptyInputHasNoRecords(t *testing.T) {
	if err := (Input{Format: "lines"}).Each(strings.NewReader(""), func(int, *Record) error { return errEnough }); err != nil {
		t.Errorf("got %v, want no record", err)
	}
}
