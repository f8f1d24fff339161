package ui

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/themes"
)

// Key is something that a screen or the console can do, with its keys. Help, hints and the dispatch of keys use the same list.
type Key struct {
	Keys string // default keys from [Actions], separated by spaces; hints show the first one. Without any, only the menu has it
	Does string // the text in help: "kill the node"
	// Label is the text in a menu, if the beginning of Does says too little.
	Label string
	Hint  string // the text in the footer: "kill"; empty for none
	Not   string // why the key has no effect now, empty if it works
	Task  Task
	Own   bool // the keys belong to a dialog, so the settings do not change them
	// Destroys keeps a menu from preselecting an action without the key D.
	Destroys bool
	SortsBy  string // the title of a column, if the key orders a list by it
	Act      func() []Request
}

// Task groups keys by purpose, in the order of help.
type Task int

const (
	Looking    Task = iota
	Changing        // topics, records, groups, znodes
	Rehearsing      // faults and repairs
	Navigating      // moving, sorting, filtering, opening other screens
	Handling        // the console itself
	Switching       // the tabs
)

func (t Task) String() string {
	return [...]string{"Look", "Change", "Rehearse", "Find", "The console", "Tabs"}[t]
}

// Has reports whether pressed is one of the keys.
func (k Key) Has(pressed string) bool {
	if !strings.Contains(k.Keys, pressed) {
		return false
	}
	for name := range strings.FieldsSeq(k.Keys) {
		if name == pressed {
			return true
		}
	}
	return false
}

// MaxLabelWords is the length of an entry in a menu.
const MaxLabelWords = 5

// clauseEnd matches the end of the first clause of a description.
var clauseEnd = lazy.Regexp(`[,:;?] | \(`)

// Brief returns the text in a menu: the label, or else the first clause of the description without the details that have no room.
func (k Key) Brief() string {
	if k.Label != "" || len(strings.Fields(k.Does)) <= MaxLabelWords {
		return cmp.Or(k.Label, k.Does)
	}
	words := strings.Fields(clauseEnd().Split(k.Does, 2)[0])
	for end := MaxLabelWords; end > 1 && len(words) > MaxLabelWords; end-- {
		if slices.Contains([]string{"of", "to", "for", "from", "into", "with"}, words[end]) {
			words = words[:end]
		}
	}
	return strings.Join(words, " ")
}

// IsNamed reports whether name is the first key, which hints show.
func (k Key) IsNamed(name string) bool { return k.first() == name }

// Shown returns what the user presses for the first key.
func (k Key) Shown() string {
	if k.Own {
		return k.first()
	}
	if key := KeyFor(k.first()); key != NoKey {
		return key
	}
	return ""
}

func (k Key) first() string {
	name, _, _ := strings.Cut(k.Keys, " ")
	return name
}

// Find returns the entry of a pressed key.
func Find(keys []Key, pressed string) (Key, bool) {
	for i := range keys {
		if keys[i].Has(pressed) {
			return keys[i], true
		}
	}
	return Key{}, false
}

// Press returns the requests of the key, or why it has no effect.
func (k Key) Press() []Request {
	if k.Not != "" {
		return []Request{Toast{Text: cmp.Or(k.Shown(), "Not possible") + ": " + k.Not, Role: themes.Warn, Refusal: k.Not}}
	}
	if k.Act == nil {
		return nil
	}
	return k.Act()
}

// Clashes returns keys that occur twice.
func Clashes(keys []Key) []string {
	var clashes []string
	seen := map[string]string{}
	for _, k := range keys {
		for name := range strings.FieldsSeq(k.Keys) {
			if other, ok := seen[name]; ok {
				clashes = append(clashes, name+": "+other+" and "+k.Does)
			}
			seen[name] = k.Does
		}
	}
	return clashes
}
