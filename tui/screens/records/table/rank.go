package table

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/lazy"
)

// A column's score estimates how much it tells a reader about the records. It is a product of factors, each of which is 1 for an ordinary
// field: for its values, their variety, its name, its depth and its place in an envelope.

const (
	// minorShare is the share of the best score, or of 1, below which a column gets only the room that the others do not need.
	minorShare = 0.3
	// repeatFactor applies to a column that tells the same as the key or a better column.
	repeatFactor = 0.2
)

var partFactors = map[records.Part]float64{records.Content: 1, records.Label: 1.4, records.Wrapping: 0.1}

// The usual words in the names of fields.
var (
	messageWords = strings.Fields("message msg log line body text raw")
	kindWords    = strings.Fields("op operation level severity type kind action event status state method verb result error reason")
	subjectWords = strings.Fields("name title subject user username login customer amount price total value symbol " +
		"query request path url uri")
	// transportWords occur in any part of a name.
	transportWords = strings.Fields("meta metadata header headers schema version specversion offset partition sequence seq " +
		"trace span correlation pid thread agent ecs dropped checksum hash")
)

var (
	wordPattern = lazy.Regexp(`[A-Z]?[a-z]+|[A-Z]+`)
	// timePattern matches a date with a time, and seconds to nanoseconds since 1970.
	timePattern = lazy.Regexp(`^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.,+ A-Z-]*|1\d{9}(\d{3}){0,3}(\.\d+)?)$`)
	// tokenPattern matches UUIDs, hashes and other generated ids, also after a prefix.
	tokenPattern = lazy.Regexp(`^\S*[0-9a-fA-F-]{16}\S*$|^[\w+/=]*([a-z]\d+[A-Z]|[A-Z]\d+[a-zA-Z]+\d)[\w+/=]*$`)
	// nestedPattern matches an object and a list of objects or lists, but no [[link]] of a wiki.
	nestedPattern     = lazy.Regexp(`^(\{"|\[\{|\[\[([-\d"\[\]{]|null|true|false))`)
	namesPattern      = lazy.Regexp(`^[A-Za-z/][\w:/.-]*$`)
	longNumberPattern = lazy.Regexp(`^-?\d{7,}$`)
)

// valueFactor returns how well people can read a value.
func valueFactor(text string) float64 {
	const shortList, shortCode = 24, 15
	switch {
	case isEmpty(text):
		return 0
	case timePattern().MatchString(text), len(text) > shortCode && tokenPattern().MatchString(text):
		return 0.2
	case strings.HasPrefix(text, "http://"), strings.HasPrefix(text, "https://"):
		return 0.25
	case nestedPattern().MatchString(text):
		return 0.3
	case text == "true", text == "false", longNumberPattern().MatchString(text), strings.HasPrefix(text, `["`) && len(text) > shortList:
		return 0.5
	}
	return 1
}

func isEmpty(text string) bool { return text == "" || text == "null" || text == "[]" || text == "{}" }

func wordsOf(name string) []string {
	words := wordPattern().FindAllString(name, -1)
	for i := range words {
		words[i] = strings.ToLower(words[i])
	}
	return words
}

// nameFactor returns what a title suggests. In a name such as order_status, the last word says what the field is.
func nameFactor(title string) float64 {
	words := wordsOf(title)
	if len(words) == 0 {
		return 1
	}
	last := words[len(words)-1]
	switch {
	case slices.ContainsFunc(words, func(word string) bool { return slices.Contains(transportWords, word) }):
		return 0.25
	case slices.Contains(messageWords, last), slices.Contains(kindWords, last):
		return 2
	case slices.Contains(subjectWords, last), last == "id" && len(words) == 1:
		return 1.5
	case last == "id" && strings.Contains(title, "."): // its object usually has a name, too
		return 0.6
	}
	return 1
}

// varietyFactor returns how well a column tells records apart. A constant is worth little, and less if it is wide.
func (c *Column) varietyFactor() float64 {
	const narrow = 8
	counts := map[string]int{}
	most := 0
	present := 0
	for _, text := range c.sample {
		if !isEmpty(text) {
			present++
			counts[text]++
			most = max(most, counts[text])
		}
	}
	if len(counts) <= 1 {
		return 0.2 * narrow / float64(max(c.contentWidth(), narrow))
	}
	others := 1 - float64(most)/float64(present)
	return min(0.3+3*others, 1)
}

// isMessage reports whether a column has the lines of a log, or similar prose.
func (c *Column) isMessage() bool {
	words := wordsOf(c.Title)
	hasName := len(words) > 0 && slices.Contains(messageWords, words[len(words)-1])
	return hasName && c.text > mostColumn/2 && slices.ContainsFunc(c.sample, func(text string) bool { return strings.Contains(text, " ") })
}

func (c *Column) score() float64 {
	if c.Path == CausePath {
		return math.Inf(1)
	}
	readability := c.readability / float64(len(c.sample))
	place := partFactors[c.part] * math.Pow(0.7, float64(c.depth))
	if c.hasMessages { // a repeated line still says what happens
		return 4 * readability * place * max(c.varietyFactor(), 0.5)
	}
	name := c.Title
	if c.part == records.Label { // it describes the event, even inside an object such as metadata
		name = name[strings.LastIndexByte(name, '.')+1:]
	}
	return readability * place * c.varietyFactor() * nameFactor(name)
}

// commonPrefix returns the first names that all dotted names, paths or URLs share, such as com.shop. It is empty for prose and numbers.
func commonPrefix(sample []string) (prefix string) {
	const leastSaved = 4
	texts := slices.DeleteFunc(slices.Clone(sample), isEmpty)
	if len(texts) == 0 {
		return ""
	}
	prefix = slices.Min(texts)
	for last := slices.Max(texts); !strings.HasPrefix(last, prefix); {
		prefix = prefix[:len(prefix)-1]
	}
	prefix = prefix[:strings.LastIndexAny(prefix, "./")+1]
	if len(prefix) < leastSaved || !namesPattern().MatchString(prefix) {
		return ""
	}
	return prefix
}

// signature is equal for columns that tell the same: they have the same texts, or divide many records into the same few groups, like a
// country and its code.
func signature(sample []string) string {
	const leastPerGroup, leastRecords = 4, 20
	groups := map[string]int{}
	pattern := make([]int, len(sample))
	for i, text := range sample {
		if groups[text] == 0 {
			groups[text] = len(groups) + 1
		}
		pattern[i] = groups[text]
	}
	hasFewGroups := len(groups) > 2 && len(sample) >= max(leastPerGroup*len(groups), leastRecords)
	if hasFewGroups {
		return fmt.Sprint(pattern)
	}
	return strings.Join(sample, "\x00")
}

// sortByScore puts the best columns first, and marks the minor ones. keys has the keys of the sampled records.
func sortByScore(columns []*Column, keys []string) {
	scores := map[*Column]float64{}
	for _, c := range columns {
		c.hasMessages = c.isMessage()
		c.prefix = commonPrefix(c.sample)
		scores[c] = c.score()
	}
	byScore := func(a, b *Column) int { return cmp.Or(cmp.Compare(scores[b], scores[a]), a.index-b.index) }
	slices.SortFunc(columns, byScore)
	seen := map[string]bool{strings.Join(keys, "\x00"): true}
	best := 0.0
	for _, c := range columns {
		sign := signature(c.sample)
		if seen[sign] {
			scores[c] *= repeatFactor
		}
		seen[sign] = true
		best = max(best, min(scores[c], 1))
	}
	for _, c := range columns {
		c.isMinor = scores[c] <= minorShare*best
	}
	slices.SortFunc(columns, byScore)
}

// rank orders columns so that a narrow list has the best ones. Those that fit into a width together keep the order of the record, because
// its author chose that. The others follow by their scores.
func rank(columns []*Column, keys []string, width int) []*Column {
	sortByScore(columns, keys)
	var best, rest []*Column
	free := width
	for _, c := range columns {
		needed := c.neededWidth(width) + columnGap
		if len(best) == 0 || (needed <= free && c.isMinor == best[0].isMinor) {
			best = append(best, c)
			free -= needed
		} else {
			rest = append(rest, c)
		}
	}
	slices.SortFunc(best, func(a, b *Column) int { return cmp.Or(a.place()-b.place(), a.index-b.index) })
	return append(best, rest...)
}

// place orders the best columns: causes and labels begin a row, and a message ends it.
func (c *Column) place() int {
	switch {
	case c.Path == CausePath:
		return -2
	case c.part == records.Label:
		return -1
	case c.hasMessages:
		return 1
	}
	return 0
}
