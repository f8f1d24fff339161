package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
)

// habits has the keys that do here what a key does in other programs, or on other screens.
var habits = map[string]string{
	"a": "n", "b": "esc", "d": "D enter", "f": "/", "h": "?", "i": "n", "l": "t enter", "o": "enter", "s": "/", "v": "enter", "w": "ctrl+s",
	"backspace": "esc", "left": "esc", "right": "enter", "delete": "D", "insert": "n", "f1": "?", "f5": "r",
	"+": "n", "-": "D", "ctrl+f": "/", "ctrl+p": ":",
}

// NoEffect is the refusal in a toast about a key, so that the next key ends that toast.
const NoEffect = "the key has no effect"

// IsMove reports whether a default key moves a cursor.
func IsMove(key string) bool {
	return slices.Contains(strings.Fields("j k g G up down left right home end pgup pgdown ctrl+d ctrl+u ctrl+f ctrl+b"), key)
}

// Unbound returns the answer to a key that has no action here. It names the key that the user probably meant, if that one can act.
func Unbound(pressed tea.KeyPressMsg, keys []Key) Toast {
	name := KeyName(pressed)
	if meant := Meant(pressed); meant != "" {
		name = meant
	}
	letter := name[strings.LastIndex(name[:max(len(name)-1, 0)], "+")+1:] // without ctrl and alt

	// The key itself comes first, because the user's settings may have replaced it.
	similar := slices.Concat([]string{name}, strings.Fields(habits[name]), []string{strings.ToUpper(letter), strings.ToLower(letter)})

	advice := Keyed("{x} lists what does")
	for _, other := range similar {
		if k, exists := Find(keys, other); exists && k.Not == "" && k.Act != nil && k.Task != Switching && KeyFor(other) != NoKey {
			advice = "use " + KeyFor(other) + " (" + k.Brief() + ")"
			break
		}
	}
	return Toast{Text: Clean(pressed.String()) + " does not act on this screen: " + advice + ".", Refusal: NoEffect}
}
