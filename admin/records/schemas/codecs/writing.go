package codecs

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"kdrill/admin/records"
)

// This file has what the writers of Avro and Protobuf share. They convert JSON straight to bytes, because with the maps or messages of
// the libraries, kdrill produce takes more than twice as long.

// ParseExact refuses a text that is not JSON, or whose strings would change.
func ParseExact(text []byte) (gjson.Result, error) {
	switch {
	case !utf8.Valid(text):
		return gjson.Result{}, errors.New("it is not UTF-8")
	case !records.IsJSON(text):
		return gjson.Result{}, SyntaxError(text)
	}
	return gjson.ParseBytes(text), records.CheckSurrogates(text)
}

// CutMember returns a member of an object, and the object without it.
func CutMember(of gjson.Result, name string) (found, rest gjson.Result) {
	var others []string
	for key, value := range of.ForEach {
		if key.Str == name {
			found = value
		} else {
			others = append(others, key.Raw+":"+value.Raw)
		}
	}
	return found, gjson.Parse(Object(others...))
}

// IsNumber reports whether a value is a number of JSON, with or without quotes.
func IsNumber(v gjson.Result) bool {
	if v.Type != gjson.String {
		return v.Type == gjson.Number
	}
	number := gjson.Parse(v.Str)
	return number.Type == gjson.Number && number.Raw == v.Str && gjson.Valid(v.Str)
}

// PlainDigits writes a whole number of JSON without a fraction and an exponent: 1.5e3 becomes 1500. Other numbers are unchanged.
func PlainDigits(number string) string {
	const maxLength = 64 // with the exponent below, it limits the work
	at := strings.IndexAny(number, "eE")
	isPlain := at < 0 && !strings.Contains(number, ".") && number != "-0"
	if isPlain || len(number) > maxLength || (at >= 0 && len(number)-at > len("e+100")) {
		return number
	}
	if exact, ok := new(big.Rat).SetString(number); ok && exact.IsInt() {
		return exact.Num().String()
	}
	return number
}

func ParseSigned(number string, bits int) (int64, bool) {
	n, err := strconv.ParseInt(PlainDigits(number), 10, bits)
	return n, err == nil
}

// FloatBits returns a float of 32 or 64 bits. NaN is the one that Java, Python and C write: Go's differs in the last bit.
func FloatBits(number string, bits int) (uint64, bool) {
	n, err := strconv.ParseFloat(number, bits)
	if math.IsNaN(n) {
		n = math.Float64frombits(0x7ff8 << 48)
	}
	if bits == 32 {
		return uint64(math.Float32bits(float32(n))), err == nil
	}
	return math.Float64bits(n), err == nil
}

// Unquoted returns the content of a string, and the text of any other value.
func Unquoted(v gjson.Result) string {
	if v.Type == gjson.String {
		return v.Str
	}
	return v.Raw
}

// StepOf returns a key of [gjson.Result.ForEach] as a step in the path of a [codecs.Misfit].
func StepOf(key gjson.Result) string {
	if key.Type == gjson.Number {
		return strconv.Itoa(int(key.Num))
	}
	return key.Str
}

// Parse parses JSON and keeps all digits of numbers.
func Parse(text []byte) (value any, err error) {
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	err = in.Decode(&value)
	return value, err
}
