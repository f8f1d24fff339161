package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"unicode"
	"unicode/utf8"

	"kdrill/internal/lazy"

	tea "charm.land/bubbletea/v2"
)

// Binding is a line of the user's settings: the keys that replace the default key of an action.
type Binding struct {
	Action Action
	Keys   []string
	Off    bool // the action gets no key instead
	Line   int
}

// Has reports whether the binding has a key, in any of its spellings.
func (b Binding) Has(key string) bool {
	return slices.ContainsFunc(b.Keys, func(written string) bool { return latin(canonicalKey(written)) == key })
}

// Keymap has the user's own keys. The zero value has none.
type Keymap struct {
	keys  map[string][]string // the user's keys, by the key that names their action in the code
	meant map[string]string   // the reverse; a default key that was replaced has an empty value
}

// NewKeymap returns an error with the line of the first binding whose key is invalid, or belongs to another action.
func NewKeymap(bindings []Binding) (Keymap, error) {
	m := Keymap{keys: map[string][]string{}, meant: map[string]string{}}
	owners := map[string]Binding{}
	for _, a := range Actions {
		for _, key := range a.DefaultKeys() {
			owners[key] = Binding{Action: a}
		}
	}
	for _, b := range bindings {
		if b.Action.Default != "" {
			delete(owners, b.Action.Default)
			m.meant[b.Action.Default] = ""
		}
	}
	for _, b := range bindings {
		if err := m.bind(b, owners); err != nil {
			return Keymap{}, fmt.Errorf("line %d: %s: %w", b.Line, b.Action.Name, err)
		}
	}
	return m, nil
}

func (m Keymap) bind(b Binding, owners map[string]Binding) error {
	id := b.Action.DefaultKeys()[0]
	switch {
	case b.Off && b.Action.Default == "":
		return fmt.Errorf("its key %s cannot be switched off", id)
	case b.Off:
		m.keys[id] = append([]string{}, strings.Fields(b.Action.Fixed)...)
		return nil
	case len(b.Keys) == 0:
		return fmt.Errorf("the key is missing; put a sign in quotes, such as %q", "#")
	}
	for _, written := range b.Keys {
		key := canonicalKey(written)
		pressed := latin(key)
		owner, isTaken := owners[pressed]
		switch {
		case isTaken && owner.Action != b.Action:
			return clash(key, owner)
		case !isTaken && !isKey(key):
			return fmt.Errorf("%q is not a key that a terminal reports: write one such as K, ctrl+k, alt+k, f5 or space", written)
		case !isTaken:
			owners[pressed] = b
			m.meant[pressed] = id
		}
		m.keys[id] = append(m.keys[id], key)
	}
	return nil
}

func clash(key string, owner Binding) error {
	switch {
	case owner.Line > 0:
		return fmt.Errorf("%s is also the key of %s, in line %d: choose another one", key, owner.Action.Name, owner.Line)
	case latin(key) == owner.Action.Default:
		return fmt.Errorf("%s is the key of %s: choose another one, or give %[2]s another key, too", key, owner.Action.Name)
	}
	return fmt.Errorf("%s is always the key of %s: choose another one", key, owner.Action.Name)
}

// keyNames matches what Bubble Tea calls a key with a name or a modifier. Terminals send ctrl+i as tab, ctrl+m as enter, and
// shift+k as K.
var keyNames = lazy.Regexp(`^(space|ctrl\+space|(ctrl\+)?(alt\+)?(shift\+)?(f[1-9]|f1[0-2]|insert|delete|up|down|left|right|` +
	`home|end|pgup|pgdown)|ctrl\+(alt\+)?[a-hj-ln-z]|alt\+(shift\+)?[a-z]|alt\+[0-9])$`)

var (
	keyModifier = lazy.Regexp(`^(ctrl|alt|shift)[+-]`)
	keyAliases  = map[string]string{"pageup": "pgup", "pagedown": "pgdown", "pgdn": "pgdown", "del": "delete", "ins": "insert"}
)

// canonicalKey converts a name such as F9, Ctrl+K, ctrl-k or Shift+K to Bubble Tea's. Only a single character has a case.
func canonicalKey(written string) string {
	if utf8.RuneCountInString(written) == 1 {
		return written
	}
	name := strings.ToLower(written)
	var held []string
	for keyModifier().MatchString(name) {
		prefix := keyModifier().FindStringSubmatch(name)
		held = append(held, prefix[1])
		name = name[len(prefix[0]):]
	}
	if slices.Equal(held, []string{"shift"}) && len(name) == 1 && unicode.IsLetter(rune(name[0])) {
		return strings.ToUpper(name)
	}
	ordered := slices.DeleteFunc([]string{"ctrl", "alt", "shift"}, func(modifier string) bool { return !slices.Contains(held, modifier) })
	return strings.Join(append(ordered, cmp.Or(keyAliases[name], name)), "+")
}

func isKey(name string) bool {
	r, size := utf8.DecodeRuneInString(name)
	isCharacter := size == len(name) && r != utf8.RuneError && unicode.IsPrint(r) && r != ' ' && Width(name) > 0
	return isCharacter || keyNames().MatchString(name)
}

// Keys returns all keys of an action.
func (m Keymap) Keys(a Action) []string {
	defaults := a.DefaultKeys()
	keys := slices.Clone(m.keys[defaults[0]])
	if keys == nil {
		return defaults
	}
	for key := range strings.FieldsSeq(a.Fixed) {
		if !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// keymap belongs to the process, like its terminal: every sentence that names a key needs it.
var keymap atomic.Pointer[Keymap]

// UseKeymap applies the user's keys, until restore is called. It must precede the creation of screens.
func UseKeymap(m Keymap) (restore func()) {
	before := keymap.Swap(&m)
	return func() { keymap.Store(before) }
}

// ActiveKeymap returns the keys that apply now.
func ActiveKeymap() Keymap {
	if m := keymap.Load(); m != nil {
		return *m
	}
	return Keymap{}
}

// Meant returns the default key of the action that the user has pressed. It is empty for a default key that the user has replaced.
func Meant(k tea.KeyPressMsg) string {
	name := KeyName(k)
	if meant, isChanged := ActiveKeymap().meant[name]; isChanged {
		return meant
	}
	return name
}

// NoKey is shown for a key that the user has switched off.
const NoKey = "(no key)"

// KeyFor returns what the user presses for default keys, which are separated by spaces.
func KeyFor(defaults string) string {
	changed := ActiveKeymap().keys
	if len(changed) == 0 {
		return defaults
	}
	names := strings.Fields(defaults)
	for i, name := range names {
		if keys, isChanged := changed[name]; isChanged {
			names[i] = firstKey(keys)
		}
	}
	return strings.Join(names, " ")
}

func firstKey(keys []string) string {
	if len(keys) == 0 {
		return NoKey
	}
	return keys[0]
}

// FirstKey returns the key that is shown for an action.
func (m Keymap) FirstKey(a Action) string { return firstKey(m.Keys(a)) }

// Keyed returns a sentence with the user's keys in place of the default keys in braces: "Press {n} to create one."
// The sentence must be a constant, because data may contain braces.
func Keyed(sentence string) string {
	var text strings.Builder
	for {
		before, rest, _ := strings.Cut(sentence, "{")
		key, after, isKey := strings.Cut(rest, "}")
		if !isKey {
			return text.String() + sentence
		}
		text.WriteString(before)
		text.WriteString(KeyFor(key))
		sentence = after
	}
}
