package records

import (
	"strings"
	"testing"
)

func TestInputThatIsNotMeantAsLinesGetsOneWarning(t *testing.T) {
	const unfinished, split = "line 1 has only the beginning of a JSON value", "line 1 is split inside its JSON"
	for _, c := range []struct{ separator, input, want string }{
		{"", "{\n  \"seat\": {\n    \"row\": 7\n  }\n}\n", unfinished},
		{"", "[{\"seat\":1},\n{\"seat\":2}]\n", unfinished},
		{"=", "ann={\"seat\":\n", unfinished},
		{":", "{\"seat\":1}\n{\"seat\":2}\n", split},
		{":", "{\"id\":1}:{\"seat\":2}\n", split},
		{"", "\x1f\x8b\x08\x00\n\xff\n\x00\n", "line 1 begins like a compressed file"},
		{"", "tea\rmilk\r", "line 1 has a carriage return"},
		{":", "k\x00:\x00v\x00\r\x00\n\x00k\x00:\x00", "line 1 has zero bytes"},
		{"", "tea\nZo\xeb\n", "line 2 is not UTF-8"},
		{"", "\ufefftea\n\ufeffmilk\n", "line 2 begins with a byte-order mark"},

		{"", "\ufeff{\"seat\":1}\r\n[1,2]\r\n[main] Zoë\n{name} left\n", ""},
		{"", "x^2\n", ""},
		{`\t`, "{\"id\":1}\t{\"seat\":2}\n", ""},
		{`\0`, "ann\x007\n", ""},
	} {
		var warnings []string
		in := Input{Format: "lines", Separator: c.separator, Warn: func(problem string) { warnings = append(warnings, problem) }}
		in.read(strings.NewReader(c.input))
		if len(warnings) != min(len(c.want), 1) || !strings.HasPrefix(strings.Join(warnings, ""), c.want) {
			t.Errorf("%q: %q, want %q", c.input, warnings, c.want)
		}
	}
}

func TestTheWarningPrecedesTheRecord(t *testing.T) {
	isWarned := false
	in := Input{Format: "lines", Warn: func(string) { isWarned = true }}
	err := in.Each(strings.NewReader("{\n}\n"), func(line int, _ *Record) error {
		if !isWarned {
			t.Errorf("line %d is sent before the warning", line)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestALineThatTheSeparatorWouldDamageIsRefused(t *testing.T) {
	for _, c := range []struct {
		separator, input string
		sent             int
		isRefused        bool
	}{
		{"123", `{"id":123,"x":1}`, 0, true},
		{"order-7", "\nhello", 0, true},
		{":", `{"id":1}:{"seat":2}`, 0, true},
		{":", "a:1\n[{\"id\":1}]", 1, true},

		{":", "no key\n[12:00] started\na:{\"id\":1}", 3, false},
		{"SEP", "aSEP1\nno key", 2, false},
		{`\t`, "no key\n{\"id\":1}\t2", 2, false},
	} {
		sent := 0
		count := func(int, *Record) error { sent++; return nil }
		in := Input{Format: "lines", Separator: c.separator, Unchosen: true}
		err := in.Each(strings.NewReader(c.input), count)
		if sent != c.sent || (err != nil) != c.isRefused || (err != nil && !strings.Contains(err.Error(), "KEY:VALUE")) {
			t.Errorf("%q with -K %s: %d sent, %v", c.input, c.separator, sent, err)
		}

		in.Unchosen = false
		if err := in.Each(strings.NewReader(c.input), count); err != nil {
			t.Errorf("%q with --input lines: %v", c.input, err)
		}
	}
}
