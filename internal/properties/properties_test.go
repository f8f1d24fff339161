package properties

import (
	"errors"
	"reflect"
	"strings"
	"testing"
)

// The expected values are results of java.util.Properties.
func TestParseMatchesJava(t *testing.T) {
	for text, want := range map[string][]Entry{
		"a=1\nb : 2\nc 3\nd\n":                 {{"a", "1", 1}, {"b", "2", 2}, {"c", "3", 3}, {"d", "", 4}},
		"# a=1\r\n! b=2\r\n\r\n\tc = 3 \r\n":   {{"c", "3 ", 4}},
		"a=x \\\r\n   y \\\r\n   z\r\nb=2\r\n": {{"a", "x y z", 1}, {"b", "2", 4}}, // saved on Windows
		"a=x\\\r  y\rb=2":                      {{"a", "xy", 1}, {"b", "2", 3}},
		"a=x\\\n\nb=2\n":                       {{"a", "x", 1}, {"b", "2", 3}},
		"a=x\\\n#y\n":                          {{"a", "x#y", 1}},
		"\\\n#a=1\nb=2":                        {{"b", "2", 3}},
		"a=C:\\\\x\\\\\nb=2":                   {{"a", `C:\x\`, 1}, {"b", "2", 2}},
		`a\=\:\ b=\t\q`:                        {{"a=: b", "\tq", 1}},
		`a=\u00fc\ud83d\ude00`:                 {{"a", "ü😀", 1}},
		"a=1\na=2":                             {{"a", "1", 1}, {"a", "2", 2}},
		"a=\xfc":                               {{"a", "ü", 1}}, // ISO-8859-1
		"\ufeffa=ü":                            {{"a", "ü", 1}},
	} {
		got, err := Parse([]byte(text))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v %v, want %+v", text, got, err, want)
		}
	}
}

func TestErrorsContainNoValues(t *testing.T) {
	if _, err := Parse([]byte("\xff\xfea\x00=\x001\x00")); !errors.Is(err, ErrEncoding) {
		t.Error(err)
	}
	for _, text := range []string{`s3cret \u12`, `s3cret=\uzzzz`, `s3cret=\u+123`} {
		if _, err := Parse([]byte("\n" + text)); err == nil || !strings.HasPrefix(err.Error(), "line 2: ") || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// FuzzFormat checks that Parse reads the output of Format.
func FuzzFormat(f *testing.F) {
	f.Add("a = b", ` x\:y	ü😀`)
	f.Fuzz(func(t *testing.T, key, value string) {
		key, value = strings.ToValidUTF8(key, ""), strings.ToValidUTF8(value, "")
		data := Format([]Entry{{Key: key, Value: value}})
		got, err := Parse(data)
		if err != nil || len(got) != 1 || got[0].Key != key || got[0].Value != value {
			t.Errorf("%q=%q is written as %s and read as %+v, %v", key, value, data, got, err)
		}
	})
}

func TestALineNeedsAValueForAServer(t *testing.T) {
	if got, err := ParseAssigned([]byte("a=\nb:\nc 3\nd=x\\\n  y\n")); err != nil || len(got) != 4 {
		t.Error(got, err)
	}
	if _, err := ParseAssigned([]byte("key=-----BEGIN PRIVATE KEY-----\ns3cret \n")); !errors.Is(err, errNoValue) || !strings.HasPrefix(err.Error(), "line 2: ") {
		t.Error(err)
	}
}

func TestValuesAreEscapedForJava(t *testing.T) {
	for value, want := range map[string]string{
		"/home/zoë/data":      `/home/zo\u00eb/data`,
		"/srv/日本 1/data":      `/srv/\u65e5\u672c 1/data`,
		"/srv/\U0001f980":     `/srv/\ud83e\udd80`,
		`C:\keys "a" 'b' #=:`: `C:\\keys "a" 'b' #=:`,
		" two\nlines\r\t":     `\ two\nlines\r\t`,
	} {
		if got := string(Format([]Entry{{Key: "k", Value: value}})); got != "k="+want+"\n" {
			t.Errorf("%q: %s, want %s", value, got, want)
		}
	}
}

func TestContinuedLinesAreNotCopiedForEachLine(t *testing.T) {
	const lines = 5000
	data := []byte("a=" + strings.Repeat("x\\\n", lines))
	allocations := testing.AllocsPerRun(1, func() {
		if entries, err := Parse(data); err != nil || len(entries) != 1 || len(entries[0].Value) != lines {
			t.Errorf("%d entries, %v", len(entries), err)
		}
	})
	if allocations > 100 {
		t.Errorf("%.0f allocations for %d lines", allocations, lines)
	}
}
