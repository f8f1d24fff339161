package broker_test

import (
	"testing"

	"kdrill/node/broker/regex"
)

func TestPatternsMatchWholeNames(t *testing.T) {
	for _, c := range []struct {
		text, name string
		matches    bool
	}{
		{"a|ab", "ab", true},
		{"a|ab", "abc", false},
		{"b*", "ab", false},
		{".*-orders", "eu-orders", true},
		{`\Qa.b`, "a.b", true}, // the quote lasts to the end
		{`\Qa.b`, "acb", false},
		{"", "a", false},
	} {
		p, err := regex.Compile(c.text)
		if err != nil || p.Match(c.name) != c.matches {
			t.Errorf("%q matches %q: %t, want %t, error %v", c.text, c.name, !c.matches, c.matches, err)
		}
	}
	for _, text := range []string{"[", "a)|(b"} {
		if _, err := regex.Compile(text); err == nil {
			t.Errorf("%q is valid", text)
		}
	}
}
