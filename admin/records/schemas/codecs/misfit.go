package codecs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kdrill/internal/spelling"
)

// Misfit is the reason why JSON does not fit a schema. It names the field in the user's terms, unlike the errors of the libraries.
type Misfit struct {
	Path    []string // names of fields and indexes of items; empty for the whole value
	Problem string   // continues the name: "must be a number"
}

func (m *Misfit) Error() string { return cmp.Or(pathText(m.Path), "it") + " " + m.Problem }

// pathText returns a path as in jq, without the first dot: items[0].price.
func pathText(path []string) string {
	var text strings.Builder
	for _, step := range path {
		if _, err := strconv.ParseUint(step, 10, 31); err == nil {
			text.WriteString("[" + step + "]")
		} else {
			text.WriteString("." + step)
		}
	}
	return strings.TrimPrefix(text.String(), ".")
}

func Misfitf(format string, args ...any) *Misfit {
	return &Misfit{Problem: fmt.Sprintf(format, args...)}
}

// Within returns the misfit of a member as one of the value around it. m may be nil.
func (m *Misfit) Within(step string) *Misfit {
	if m == nil {
		return nil
	}
	return &Misfit{Path: append([]string{step}, m.Path...), Problem: m.Problem}
}

// Or returns err if there is no misfit.
func (m *Misfit) Or(err error) error {
	if m == nil {
		return err
	}
	return m
}

func MissingField(name string) *Misfit { return Misfitf("is missing").Within(name) }

func UnknownField(name string, known []string) *Misfit {
	if meant := spelling.Nearest(name, known, len(name)/2); meant != "" {
		return Misfitf("is not a field of the schema: did you mean %s?", meant).Within(name)
	}
	return Misfitf("is not a field of the schema: remove it").Within(name)
}

// Alternatives returns "a, b or c", and shortens a long list.
func Alternatives(words []string) string {
	const maxListed = 8
	if len(words) > maxListed {
		words = append(slices.Clone(words[:maxListed-1]), fmt.Sprintf("one of %d others", len(words)-maxListed+1))
	}
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}

func TooDeep() *Misfit { return Misfitf("is nested too deeply") }

func NotAnObject() *Misfit { return Misfitf("must be an object in { }") }

// SyntaxError describes the first mistake in a text that is not JSON.
func SyntaxError(text []byte) error {
	err := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage))
	wrong, isWrong := errors.AsType[*json.SyntaxError](err)
	switch {
	case err == nil:
		return errors.New("it is not JSON: there is more text after its end")
	case !isWrong:
		return errors.New("it is not JSON: a closing bracket or quote is missing")
	}

	before := text[:max(0, min(int(wrong.Offset)-1, len(text)))]
	where := fmt.Sprintf("column %d", 1+utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]))
	if bytes.Contains(text, []byte("\n")) {
		where = fmt.Sprintf("line %d, %s", 1+bytes.Count(before, []byte("\n")), where)
	}
	found, _ := utf8.DecodeRune(text[len(before):])
	return fmt.Errorf("it is not JSON: %q is unexpected in %s", found, where)
}

var ErrTooDeep = errors.New("it is nested too deeply")
