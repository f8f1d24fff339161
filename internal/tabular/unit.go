package tabular

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"kdrill/internal/human"
)

// Unit is what the number behind each cell of a [Figure] measures.
type Unit int

// The units of figures.
const (
	Count   Unit = iota // also per second
	Bytes               // also per second
	Seconds             // a duration or an age
	Share               // from 0 to 1, shown in percent
	Rank                // the number only sorts, and a filter compares a separate count
)

// Parse reads a value as a cell shows it, or as a user types it: 1,200, 1.2k/s, 1GB, 7d, 80%.
func (u Unit) Parse(text string) (float64, error) {
	switch u {
	case Bytes:
		n, err := human.ParseBytes(strings.TrimSuffix(text, "/s"))
		return float64(n), err
	case Seconds:
		d, err := human.ParseDuration(text)
		return d.Seconds(), err
	case Share:
		percent, err := parseCount(strings.TrimSpace(strings.TrimSuffix(text, "%")))
		return percent / 100, err
	}
	return parseCount(text)
}

func parseCount(text string) (float64, error) {
	digits := strings.ToLower(strings.TrimSuffix(text, "/s"))
	exponent := ""
	if last := len(digits) - 1; last > 0 {
		if i := strings.IndexByte("kmg", digits[last]); i >= 0 {
			digits, exponent = digits[:last], "e"+strconv.Itoa(3*(i+1))
		}
	}

	// 1,5 is one and a half in many countries, and must not become 15.
	groups := strings.Split(digits, ",")
	isGrouped := true
	for _, group := range groups[1:] {
		whole, _, _ := strings.Cut(group, ".")
		isGrouped = isGrouped && len(whole) == 3
	}

	n, err := strconv.ParseFloat(strings.Join(groups, "")+exponent, 64)
	if err != nil || !isGrouped || math.IsNaN(n) || math.IsInf(n, 0) {
		return 0, fmt.Errorf("%q is not a number: write one such as 0, 2.5 or 10k", text)
	}
	return n, nil
}
