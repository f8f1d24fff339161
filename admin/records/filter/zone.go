package filter

import (
	"reflect"
	"time"

	"github.com/itchyny/gojq"

	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// typedTime is a string of an expression that may mean a local time.
type typedTime struct {
	zoned string // for a comparison with a time that has a zone
	wall  string // for one with a time that has none

	isPartial bool // such as "14:00" or "today", which may also be a usual value
}

// typedTimes returns the strings of an expression that are times without a zone.
func typedTimes(query *gojq.Query, now time.Time) map[string]typedTime {
	all := map[string]typedTime{}
	visit(reflect.ValueOf(query), func(node any) {
		literal, isString := node.(*gojq.String)
		if !isString {
			return
		}
		text := literal.Str
		_, isWhole := asTime(text)
		at, err := human.ParseTime(text, now)
		if err != nil || (isWhole && zoneSuffix().MatchString(text)) || timePrefix().MatchString(text) && !isWhole {
			return
		}
		wall := at.In(now.Location()).Format("2006-01-02T15:04:05.999999999")
		if isWhole {
			wall = text
		}
		all[text] = typedTime{at.Format(time.RFC3339Nano), wall, !isWhole}
	})
	return all
}

// zoneSuffix matches the zone after the time of day in a [timeText].
var zoneSuffix = lazy.Regexp(`(?i)[T ]\d[\d:.,]* ?(Z|UTC|[+-]\d)`)

// resolveTime returns a typed time in the form of the time that it is compared with. Other values stay unchanged.
func (e *Expr) resolveTime(value, other, operator any) any {
	text, _ := value.(string)
	typed, isTyped := e.times[text]
	if !isTyped || (typed.isPartial && (operator == "==" || operator == "!=")) {
		return value
	}
	moment, _ := meaningOf(other).(string)
	switch _, isTime := asTime(moment); {
	case !isTime || moment == text:
		return value
	case zoneSuffix().MatchString(moment):
		return typed.zoned
	}
	return typed.wall
}
