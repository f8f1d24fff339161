package ui

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"kdrill/tui/widgets/abbrev"
)

// Names shortens the names of topics, groups, members and everything else. It finds them in sentences by its lists, tells them from
// the names in view, and remembers the forms that it has given. A nil value knows no name.
type Names struct {
	lists  []*NameList
	inView []string // without their numbers
	given  *givenForms
}

// NameList has the names of one kind, such as all topics. It is filled when a name first lacks room.
type NameList struct{ sorted func() []string }

// ListNames returns a list that calls all at most once, and may change its result.
func ListNames(all func() []string) *NameList {
	return &NameList{sync.OnceValue(func() []string {
		names := all()
		slices.Sort(names)
		return slices.Compact(names)
	})}
}

// givenForms has the short forms so far. Copies of the console's data share it.
type givenForms struct {
	sync.Mutex
	forms     map[formKey]form
	shortened map[string]bool
	log       map[[2]string]bool // forms and their names, nil unless [Names.Shortened] runs
}

type formKey struct {
	name  string
	width int
}

type form struct {
	text  string
	alike []string // the names in view that it could not be told from, when it was chosen

	familySize int  // a new name may be a twin
	fitsOthers bool // it could stand for another name of its family
}

// NewNames returns names that have no short form yet.
func NewNames(lists ...*NameList) *Names {
	return &Names{lists: lists, given: &givenForms{forms: map[formKey]form{}, shortened: map[string]bool{}}}
}

// Continue takes over the forms of earlier names, so that a refresh changes none. earlier may be nil.
func (n *Names) Continue(earlier *Names) {
	const maxForms = 10_000 // names come and go
	if earlier == nil {
		return
	}
	earlier.given.Lock()
	defer earlier.given.Unlock()
	if len(earlier.given.forms) < maxForms {
		n.given = earlier.given
	}
}

// With adds a list for the names that the others lack.
func (n *Names) With(list *NameList) *Names {
	if n == nil {
		return NewNames(list)
	}
	return &Names{lists: append(slices.Clip(n.lists), list), inView: n.inView, given: n.given}
}

// Among returns names whose forms tell some names apart, such as those in the visible rows of a list.
func (n *Names) Among(inView ...string) *Names {
	if n == nil {
		n = NewNames()
	}
	names := make([]string, len(inView))
	for i, text := range inView {
		names[i], _ = withoutNumber(text)
	}
	slices.Sort(names)
	return &Names{lists: n.lists, inView: slices.Compact(names), given: n.given}
}

// AmongRows is [Names.Among] for rows of any type.
func AmongRows[T any](n *Names, rows []T, name func(T) string) *Names {
	names := make([]string, len(rows))
	for i, row := range rows {
		names[i] = name(row)
	}
	return n.Among(names...)
}

// family returns the list with a name, or nil.
func (n *Names) family(name string) []string {
	if n == nil {
		return nil
	}
	for _, list := range n.lists {
		if _, isListed := slices.BinarySearch(list.sorted(), name); isListed {
			return list.sorted()
		}
	}
	return nil
}

// WasShortened reports whether a name has lacked room.
func (n *Names) WasShortened(name string) bool {
	if n == nil {
		return false
	}
	n.given.Lock()
	defer n.given.Unlock()
	return n.given.shortened[name]
}

// Shortened returns a drawn text, and the short forms in it with their whole names.
func (n *Names) Shortened(draw func() string) (text string, forms [][2]string) {
	if n == nil {
		return draw(), nil
	}
	log := map[[2]string]bool{}
	n.given.setLog(log)
	defer n.given.setLog(nil)
	text = draw()

	maps.DeleteFunc(log, func(pair [2]string, _ bool) bool { return !standsIn(text, Clean(pair[0])) })
	return text, slices.SortedFunc(maps.Keys(log), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
}

// standsIn reports whether a text has a form, and not only a longer one. Lines try several forms before one fits.
func standsIn(text, form string) bool {
	const borders = " \n/#,;:()\"'[]│┃"
	for rest := text; ; {
		before, after, isFound := strings.Cut(rest, form)
		if !isFound {
			return false
		}
		if strings.TrimRight(before, borders) != before && strings.TrimLeft(strings.TrimPrefix(after, "."), borders) != after {
			return true
		}
		rest = after
	}
}

func (g *givenForms) setLog(log map[[2]string]bool) {
	g.Lock()
	defer g.Unlock()
	g.log = log
}

// internalTopics has words for Kafka's own topics, whose names mean nothing when they are shortened.
var internalTopics = []struct{ name, meaning string }{
	{"__consumer_offsets", "(group offsets)"},
	{"__consumer_offsets", "(offsets)"},
	{"__transaction_state", "(transactions)"},
}

// Short returns a name in at most width cells. A partition keeps its number.
func (n *Names) Short(name string, width int) string {
	short, _ := n.shorten(name, width)
	if n != nil && short != name {
		n.given.note(short, name)
	}
	return Clean(short)
}

// shorten also reports whether the form could be taken for another name, in view or not.
func (n *Names) shorten(text string, width int) (short string, isAmbiguous bool) {
	if Width(text) <= width {
		return text, false
	}
	for _, internal := range internalTopics {
		if short := strings.Replace(text, internal.name, internal.meaning, 1); Width(short) <= width {
			return short, false
		}
	}
	if n == nil {
		n = NewNames()
	}

	name, suffix := withoutNumber(text)
	if 2*len(suffix) > width {
		name, suffix = text, ""
	}
	if suffix != "" {
		width -= max(len(suffix), len("/10")) // partitions 9 and 10 get the same form
	}
	short, isAmbiguous = n.formOf(formKey{name, width})
	return short + suffix, isAmbiguous
}

// withoutNumber splits a name from the partitions in "orders/3", or from the part of an id in "worker#1f3a".
func withoutNumber(text string) (name, suffix string) {
	at := strings.LastIndexAny(text, "/#")
	if at <= 0 {
		return text, ""
	}
	digits := "0123456789,-"
	if text[at] == '#' {
		digits = "0123456789abcdef"
	}
	if strings.Trim(text[at+1:], digits) != "" {
		return text, ""
	}
	return text[:at], text[at:]
}

// note remembers a form that is shown.
func (g *givenForms) note(short, text string) {
	name, suffix := withoutNumber(text)
	g.Lock()
	defer g.Unlock()
	g.shortened[name], g.shortened[text] = true, true
	if form, hasSuffix := strings.CutSuffix(short, suffix); g.log != nil && hasSuffix && form != name {
		g.log[[2]string{form, name}] = true
	}
}

// formOf returns the earlier form of a name, unless a name has appeared that it could be taken for.
func (n *Names) formOf(key formKey) (text string, isAmbiguous bool) {
	family := n.family(key.name)
	fitsOthers := func(form string) bool {
		return slices.ContainsFunc(family, func(other string) bool { return other != key.name && abbrev.CouldMean(form, other) })
	}
	g := n.given
	g.Lock()
	defer g.Unlock()

	given, isKept := g.forms[key]
	if isKept && len(family) > given.familySize {
		isKept = given.fitsOthers || !fitsOthers(given.text)
		given.familySize = len(family)
		g.forms[key] = given
	}
	if isKept {
		alike := n.alike(given.text, key.name)
		if !slices.ContainsFunc(alike, func(name string) bool { return !slices.Contains(given.alike, name) }) {
			return given.text, len(alike) > 0 || given.fitsOthers
		}
	}

	relatives := family
	if family == nil {
		relatives = n.inView
	}
	text = abbrev.Shorten(key.name, relatives, n.inView, key.width)
	chosen := form{text: text, alike: n.alike(text, key.name), familySize: len(family), fitsOthers: fitsOthers(text)}
	g.forms[key] = chosen
	return text, len(chosen.alike) > 0 || chosen.fitsOthers
}

// alike returns the other names in view that a form could stand for.
func (n *Names) alike(form, name string) (others []string) {
	for _, other := range n.inView {
		if other != name && abbrev.CouldMean(form, other) {
			others = append(others, other)
		}
	}
	return others
}
