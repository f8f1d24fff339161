package codecs

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"slices"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"
)

func UUIDText(id [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

// BinaryRune reports whether a rune never occurs in text.
func BinaryRune(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }

// Readable converts a single decoded value for JSON, with readable times and decimals.
func Readable(value any) any {
	switch v := value.(type) {
	case map[string]any: // a VariableScaleDecimal that is no number
		for key := range v {
			v[key] = Readable(v[key])
		}
	case time.Time:
		return v.Format(time.RFC3339Nano)
	case time.Duration:
		return v.String()
	case [16]byte:
		return UUIDText(v)
	case *big.Rat:
		if digits, exact := v.FloatPrec(); exact {
			return json.Number(v.FloatString(digits))
		}
		return v.String()
	case []byte:
		if !utf8.Valid(v) || bytes.HasPrefix(v, []byte("0x")) || bytes.ContainsFunc(v, BinaryRune) {
			return "0x" + hex.EncodeToString(v)
		}
		return string(v)
	case float32:
		if math.IsNaN(float64(v)) || math.IsInf(float64(v), 0) {
			return fmt.Sprint(v)
		}
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return fmt.Sprint(v)
		}
	}
	return value
}

// needsNoEscape has the bytes that package json writes as they are.
var needsNoEscape = func() (table [256]bool) {
	for b := ' '; b <= '~'; b++ {
		table[b] = b != '"' && b != '\\' && b != '<' && b != '>' && b != '&'
	}
	return table
}()

// AppendQuoted appends a string as package json does, and reports whether it is UTF-8.
func AppendQuoted(out, text []byte) (_ []byte, ok bool) {
	for _, b := range text {
		if !needsNoEscape[b] {
			quoted, err := json.Marshal(string(text))
			return append(out, quoted...), err == nil && utf8.Valid(text)
		}
	}
	return append(append(append(out, '"'), text...), '"'), true
}

// CloseWith replaces the last comma, if there is one, by a bracket.
func CloseWith(text []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(text, []byte(",")), bracket)
}

// MaxDisplayDepth limits the recursion, because each level reads its content again. Deeper values are shown unchanged.
const MaxDisplayDepth = 16

// AppendObject appends the members of an object by their rank. appendValue appends the value of one.
func AppendObject(
	out []byte, object gjson.Result, rank func(name string) int, appendValue func(out []byte, name string, value gjson.Result) []byte,
) []byte {
	type ranked struct {
		rank        int
		name, value gjson.Result
	}
	var members []ranked
	for name, value := range object.ForEach {
		members = append(members, ranked{rank(name.Str), name, value})
	}
	slices.SortStableFunc(members, func(a, b ranked) int { return cmp.Compare(a.rank, b.rank) })

	out = append(out, '{')
	for _, m := range members {
		out = append(append(out, m.name.Raw...), ':')
		out = append(appendValue(out, m.name.Str, m.value), ',')
	}
	return append(bytes.TrimSuffix(out, []byte(",")), '}')
}

func AppendArray(out []byte, array gjson.Result, appendItem func(out []byte, item gjson.Result) []byte) []byte {
	out = append(out, '[')
	for _, item := range array.ForEach {
		out = append(appendItem(out, item), ',')
	}
	return append(bytes.TrimSuffix(out, []byte(",")), ']')
}
