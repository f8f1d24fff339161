package ui

import (
	"strings"
	"testing"
)

func TestAMenuShowsTheBeginningOfALongDescription(t *testing.T) {
	for want, k := range map[string]Key{
		"save records":                        {Does: "save the marked records, or all that match", Label: "save records"},
		"stop it, or resume":                  {Does: "stop it, or resume"},
		"copy the value":                      {Does: "copy the value, the key or the headers"},
		"move leaders to their brokers":       {Does: "move leaders to their brokers for a better balance"},
		"show the stack trace":                {Does: "show the stack trace of a dead letter"},
		"go to the next unread record please": {Does: "go to the next unread record please"},
	} {
		if got := k.Brief(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// rebind gives the action of a default key other keys, or switches it off.
func rebind(t *testing.T, defaultKey string, keys ...string) {
	action, _ := ActionOf(defaultKey)
	m, err := NewKeymap([]Binding{{Action: action, Keys: keys, Off: len(keys) == 0, Line: 1}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(UseKeymap(m))
}

func TestAKeyWithoutAnActionNamesOneThatCanAct(t *testing.T) {
	const none = "x lists what does"
	act := func() []Request { return nil }
	kill := Key{Keys: "K", Does: "kill", Act: act}
	expect := func(t *testing.T, pressed string, k Key, want string) {
		t.Helper()
		if got := Unbound(key(pressed), []Key{k}).Text; !strings.HasSuffix(got, ": "+want+".") {
			t.Errorf("%s beside %+v: got %q, want %q", pressed, k, got, want)
		}
	}

	expect(t, "k", kill, "use K (kill)")
	expect(t, "k", Key{Keys: "K", Act: act, Not: "read-only"}, none)
	expect(t, "k", Key{Keys: "K"}, none)
	expect(t, "k", Key{Keys: "K", Act: act, Task: Switching}, none)
	t.Run("switched off", func(t *testing.T) {
		rebind(t, "K")
		expect(t, "K", kill, none)
	})
	t.Run("the user's key counts as the default one", func(t *testing.T) {
		rebind(t, "t", "ü")
		expect(t, "ü", Key{Keys: "T", Does: "time", Act: act}, "use T (time)")
	})
}
