package samples

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/lazy"
)

// Placeholders names them all, for a help text.
const Placeholders = "{{counter}}, {{random}}, {{uuid}}, {{time}}, {{millis}}"

// placeholder matches four braces, which stand for two, and a name in double braces. It also matches an application's own
// templates, such as {{user.name}}, which are sent unchanged.
var placeholder = lazy.Regexp(`\{\{\{\{|\{\{[ -]*[\w$.#@][^{}\n]*\}\}`)

const escapedBraces = "{{{{"

// Values has the values of the placeholders for one record. Its key, its value and its headers get the same ones.
type Values struct {
	Counter int64
	Time    time.Time
	Random  [2]uint64
}

// NewValues returns the values for the record with a number.
func NewValues(counter int64) Values {
	return Values{Counter: counter, Time: time.Now(), Random: [2]uint64{rand.Uint64(), rand.Uint64()}}
}

// lookUp returns the text for a match of [placeholder]. No text needs an escape in JSON.
func (v Values) lookUp(match string) (text string, isKnown bool) {
	if match == escapedBraces {
		return "{{", true
	}
	switch strings.Trim(match, "{ }") {
	case "counter":
		return strconv.FormatInt(v.Counter, 10), true
	case "random": // nine digits are a text, a number of JSON, and an int of Avro
		return strconv.FormatUint(100_000_000+v.Random[0]%900_000_000, 10), true
	case "uuid": // version 4 of RFC 9562
		high, low := v.Random[0], v.Random[1]
		return fmt.Sprintf("%08x-%04x-4%03x-%04x-%012x", high>>32, high>>16&0xffff, high&0xfff, 0x8000|low>>50, low&(1<<48-1)), true
	case "time":
		return v.Time.UTC().Format("2006-01-02T15:04:05.000Z"), true
	case "millis":
		return strconv.FormatInt(v.Time.UnixMilli(), 10), true
	}
	return match, false
}

// Fill replaces the placeholders in a text. Unknown ones stay.
func (v Values) Fill(text string) string {
	return placeholder().ReplaceAllStringFunc(text, func(match string) string {
		filled, _ := v.lookUp(match)
		return filled
	})
}

// ForeignPlaceholder returns the first expression in double braces that is sent unchanged, or "". It may be a typo.
func (s Sample) ForeignPlaceholder() string {
	texts := []string{s.Key, s.Value}
	for _, h := range s.Headers {
		texts = append(texts, h.Value)
	}
	for _, match := range placeholder().FindAllString(strings.Join(texts, "\n"), -1) {
		if _, isKnown := (Values{}).lookUp(match); !isKnown {
			return match
		}
	}
	return ""
}

// Escape returns a text that stays the same when it is filled.
func Escape(text string) string { return strings.ReplaceAll(text, "{{", escapedBraces) }

func varies(text string) bool {
	return slices.ContainsFunc(placeholder().FindAllString(text, -1), func(match string) bool {
		_, isKnown := Values{}.lookUp(match)
		return isKnown && match != escapedBraces
	})
}

// Mask replaces each placeholder by a number of the same length, so that a parser of JSON accepts it outside of strings, too.
func Mask(text string) string {
	return placeholder().ReplaceAllStringFunc(text, func(match string) string { return strings.Repeat("1", len(match)) })
}

// hidePlaceholders is like [Mask], but its numbers can be changed back, also after a parser has moved them.
func hidePlaceholders(text string) (hidden string, restore *strings.Replacer) {
	var pairs []string
	prefix := strconv.FormatUint(rand.Uint64()|1<<63, 10)
	hidden = placeholder().ReplaceAllStringFunc(text, func(match string) string {
		number := fmt.Sprintf("%s%05d", prefix, len(pairs))
		pairs = append(pairs, number, match)
		return number
	})
	return hidden, strings.NewReplacer(pairs...)
}
