package yamltext

import (
	"strings"
	"testing"
)

func TestPastedCharactersAreNamed(t *testing.T) {
	const tab, noBreak, fenced = "the line is indented with a tab", "the line has a no-break space (U+00A0)", "``` is a Markdown fence"
	for text, want := range map[string]string{
		"a:\n\tb: 1\n\tc: 2\n":                  "line 2: " + tab,
		"a:\r\n  b: 1\r\n\tc: 2\r\n":            "line 3: " + tab,
		"run: |\n  x\n  \ty\nb:\n\tc: 1\n":      "line 5: " + tab,
		"a:\n\u00a0\u00a0b: 1\n":                "line 2: " + noBreak,
		"a:\n \u00a0b: 1\n \u00a0c: 1\n":        "line 2: " + noBreak,
		"a:\n  b:\u00a0true\n":                  "line 2: " + noBreak,
		"a: 1\nb:\u00a02\nc: 3\n":               "line 2: " + noBreak,
		"a:\u00a01\nb: 2\n":                     "line 1: " + noBreak,
		"a:\n  -\u00a0b\n":                      "line 2: " + noBreak,
		"a: [b,\u00a0c]\n":                      "line 1: " + noBreak,
		"a: true\u00a0\n":                       "line 1: " + noBreak,
		"a: 1\n\u00a0\nb: 2\n":                  "line 2: " + noBreak,
		"a: 1\n\u200bb: 2\n":                    "line 2: the line has a zero-width space (U+200B)",
		"a:\n\u3000b: 2\n":                      "line 2: the line has a special space (U+3000)",
		"\ufeff```yaml\na: 1\n```\n":            "line 1: " + fenced,
		"a: 1\n```":                             "line 2: " + fenced,
		"Here is the file:\n\n```\na: 1\n```\n": "line 3: " + fenced,
		"Try this.\n\n```yaml\na: 1\nb: 2\n```": "line 3: " + fenced,
		"~~~yaml\na: 1\n~~~\n":                  "line 1: ~~~ is a Markdown fence",
	} {
		if mistake := Check([]byte(text)); mistake == nil || !strings.HasPrefix(mistake.Error(), want) {
			t.Errorf("%q: %v, want %s", text, mistake, want)
		}
	}
}

func TestTextsAndOtherErrorsAreLeftAlone(t *testing.T) {
	for _, text := range []string{
		"", "\ufeffa: 1\n", "a:\t1\n", "a: 1 #\u00a0note\n", "a: \"\u00a0b\"\n", "title: Attention\u00a0: 5\u00a0s\n",
		"run: |\n  ```\n  \tmake\u00a0\n  ```\n", "run: |\n  x\n  \ty\nb: [\n", "a: 5\u00a0s\nb: c: d\n",
	} {
		if mistake := Check([]byte(text)); mistake != nil {
			t.Errorf("%q: %v", text, mistake)
		}
	}
}

func TestTheParserNamesATabAfterSpaces(t *testing.T) {
	text := []byte("a:\n  b: 1\n  \tc: 2\n")
	if _, err := parse(text); Check(text) == nil && (err == nil || !strings.Contains(err.Error(), "tab")) {
		t.Error(err)
	}
}

func FuzzCheck(f *testing.F) {
	f.Add([]byte("```\na:\n\t- \u00a0b\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if mistake := Check(data); mistake != nil && (mistake.Line < 1 || mistake.Line > len(data)) {
			t.Error(mistake)
		}
	})
}
