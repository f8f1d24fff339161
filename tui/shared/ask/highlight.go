package ask

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/plain"
	"kdrill/themes"
)

// indent returns JSON with a line for each field. Other text stays as it is.
func indent(text []byte) []byte {
	if !json.Valid(text) {
		return text
	}
	return []byte(plain.Indent(text))
}

// highlightJSON marks the names of fields, and the value that does not fit its schema. It stops at the first mistake in the syntax.
func highlightJSON(text string, err error) []themes.Role {
	const maxHighlighted = 64 << 10
	isStructured := strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
	if !isStructured || len(text) > maxHighlighted {
		return nil
	}
	h := highlighter{in: json.NewDecoder(strings.NewReader(text)), text: text, roles: make([]themes.Role, len(text))}
	h.in.UseNumber()
	if misfit, ok := errors.AsType[*codecs.Misfit](err); ok {
		h.wrong = misfit.Path
	}
	h.value(nil)
	return h.roles
}

type highlighter struct {
	in    *json.Decoder
	text  string
	roles []themes.Role
	wrong []string // the path of a misfit
}

// token reads a token, and gives it a role. It returns nil after a mistake.
func (h *highlighter) token(role themes.Role) (_ json.Token, ok bool) {
	from := int(h.in.InputOffset())
	token, err := h.in.Token()
	if err != nil {
		return nil, false
	}
	to := int(h.in.InputOffset())
	for i := to - len(strings.TrimLeft(h.text[from:to], ",: \t\r\n")); i < to; i++ {
		h.roles[i] = role
	}
	return token, true
}

// value reports whether it could read the value at a path.
func (h *highlighter) value(path []string) bool {
	const maxDepth = 100
	role := themes.Text
	if len(path) > 0 && slices.Equal(path, h.wrong) {
		role = themes.Bad
	}
	first, ok := h.token(role)
	opening, isOpen := first.(json.Delim)
	if !ok || !isOpen || len(path) > maxDepth {
		return ok && !isOpen
	}

	for i := 0; h.in.More(); i++ {
		step := strconv.Itoa(i)
		if opening == '{' {
			name, ok := h.token(themes.Strong)
			if step, _ = name.(string); !ok {
				return false
			}
		}
		if !h.value(append(path, step)) {
			return false
		}
	}
	_, ok = h.token(role)
	return ok
}
