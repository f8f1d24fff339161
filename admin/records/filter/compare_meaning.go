package filter

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// meaningOf converts Google's Date and TimeOfDay to text, and Money and decimals to numbers. Other values stay unchanged.
func meaningOf(value any) any {
	fields, ok := value.(map[string]any)
	if !ok {
		return value
	}
	if n := integersOf(fields, "year", "month", "day"); n != nil && len(fields) == len(n) {
		text := fmt.Sprintf("%04d-%02d-%02d", n[0], n[1], n[2])
		if _, ok := asTime(text); ok && n[0] != 0 { // 0 means that a part is not set
			return text
		}
	}
	if n := integersOf(fields, "hours", "minutes", "seconds", "nanos"); n != nil && len(fields) == len(n) {
		return fmt.Sprintf("%02d:%02d:%02d.%09d", n[0], n[1], n[2], n[3])
	}
	if n := integersOf(fields, "units", "nanos"); n != nil && currencyOf(fields) != nil {
		const nanoDigits = 9
		amount := new(big.Rat).Add(big.NewRat(n[0], 1), big.NewRat(n[1], 1e9))
		return json.Number(amount.FloatString(nanoDigits))
	}
	if number, ok := asDecimal(fields); ok {
		return number
	}
	return value
}

// integersOf returns the named fields, or nil unless all are integers.
func integersOf(fields map[string]any, names ...string) (all []int64) {
	for _, name := range names {
		n, err := strconv.ParseInt(fmt.Sprint(fields[name]), 10, 64)
		if err != nil {
			return nil
		}
		all = append(all, n)
	}
	return all
}

// currencyOf returns the code in a google.type.Money, or nil.
func currencyOf(value any) any {
	fields, _ := value.(map[string]any)
	if code, ok := fields["currency_code"].(string); ok {
		return code
	}
	return nil
}

func haveDifferentCurrencies(left, right any) bool {
	one := currencyOf(left)
	other := currencyOf(right)
	return one != nil && other != nil && one != other
}

// asDecimal returns the number in a google.type.Decimal, a confluent.type.Decimal or Debezium's VariableScaleDecimal.
func asDecimal(fields map[string]any) (_ json.Number, ok bool) {
	text, _ := fields["value"].(string)
	if len(fields) == 1 {
		return json.Number(text), numberText().MatchString(text)
	}
	scale, err := strconv.Atoi(fmt.Sprint(fields["scale"]))
	data, notBase64 := base64.StdEncoding.DecodeString(text)
	hasDecimalFields := fields["precision"] != nil || len(fields) == 2 && text != ""
	if cmp.Or(err, notBase64) != nil || !hasDecimalFields {
		return "", false
	}
	if len(data) == 0 { // the default of Protobuf
		return "0", true
	}
	return records.Decimal(data, scale)
}

func beginsWithNumber(text string) bool {
	text = strings.TrimLeft(text, "+-.")
	return text != "" && '0' <= text[0] && text[0] <= '9'
}

// timeText has groups for the year, month, day, hour, minute, second, fraction, and the sign, hours and minutes of the zone.
var timeText = lazy.Regexp(`(?i)^(-?\d{4,9})-(\d\d?)-(\d\d?)` +
	`(?:[T ](\d\d?)(?::(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)? ?(?:Z|UTC|([+-])(\d\d)(?::?(\d\d))?)?(?:\[.+\])?)?$`)

// asTime parses a date or a time. Without a zone, it is in UTC. Package time would refuse years with more than four
// digits, which occur when producers write microseconds instead of milliseconds.
func asTime(text string) (time.Time, bool) {
	if !beginsWithNumber(text) {
		return time.Time{}, false
	}
	parts := timeText().FindStringSubmatch(text)
	if parts == nil {
		return time.Time{}, false
	}
	number := func(digits string) int {
		n, _ := strconv.Atoi(digits) // a missing part is 0
		return n
	}
	nanos := number((parts[7] + "000000000")[:9])
	zone := time.FixedZone("", number(parts[8]+"1")*(number(parts[9])*3600+number(parts[10])*60))
	month := time.Month(number(parts[2]))
	t := time.Date(number(parts[1]), month, number(parts[3]), number(parts[4]), number(parts[5]), number(parts[6]), nanos, zone)
	isValidDay := t.Month() == month && t.Day() == number(parts[3])
	return t, isValidDay && t.Minute() == number(parts[5])
}

var clockText = lazy.Regexp(`^(\d\d?):([0-5]\d)(?::([0-6]\d(?:\.\d+)?))?$`)

// asSeconds parses a duration such as 1h30m, or a time of day such as 08:30 or 08:30:00.
func asSeconds(text string) (float64, bool) {
	if !beginsWithNumber(text) {
		return 0, false
	}
	if digits, ok := strings.CutSuffix(text, "s"); ok && numberText().MatchString(digits) { // may exceed a time.Duration
		seconds, err := strconv.ParseFloat(digits, 64)
		return seconds, err == nil
	}
	if parts := clockText().FindStringSubmatch(text); parts != nil {
		text = parts[1] + "h" + parts[2] + "m" + cmp.Or(parts[3], "0") + "s"
	}
	duration, err := human.ParseDuration(text)
	return float64(duration) / float64(time.Second), err == nil && strings.ContainsAny(text, "dhms")
}
