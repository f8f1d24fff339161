package avro

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/admin/records/schemas/codecs"
)

// The JSON of a union's value does not name its branch, so that filters can use it like any other field. The way back
// has to choose the branch. The first one that accepts the value would be wrong, because string accepts every text.

var errTooManyChoices = errors.New(`its unions allow too many readings: name their branches, as in {"TYPE": VALUE}`)

// union writes a value, and returns its branch.
func (w *avroWriter) union(union *avroType, v gjson.Result) (*avroType, *codecs.Misfit) {
	if null := slices.IndexFunc(union.branches, (*avroType).isNull); null >= 0 && v.Type == gjson.Null {
		w.varint(null)
		return union.branches[null], nil
	}
	if !v.IsObject() {
		return w.bestBranch(union, v)
	}

	first, content, mark, count := surveyObject(v)
	if marked := union.branchNamed(mark.Str); mark.Type == gjson.String && union.isMark(marked) {
		if marked == nil {
			return nil, codecs.Misfitf("must be %s", codecs.Alternatives(union.branchNames())).Within(typeKey)
		}
		_, rest := codecs.CutMember(v, typeKey)
		return marked, w.branch(union, marked, rest)
	}

	named := union.branchNamed(first)
	if named == nil || count != 1 {
		return w.bestBranch(union, v)
	}

	// It looks like {"TYPE": VALUE}, but may also be a map or a record with such a member.
	before := *w
	wrong := w.branch(union, named, content)
	if wrong == nil {
		return named, nil
	}
	w.undo(before)
	if other, _ := w.bestBranch(union, v); other != nil {
		return other, nil
	}
	return nil, wrong.Within(first)
}

// surveyObject returns the first member of an object, its mark, and the number of its members besides the marks of fields.
func surveyObject(v gjson.Result) (first string, content, mark gjson.Result, count int) {
	for key, value := range v.ForEach {
		if !content.Exists() {
			first, content = key.Str, value
		}
		if key.Str == typeKey {
			mark = value
		}
		if key.Str == typeKey || !strings.HasSuffix(key.Str, typeKey) {
			count++
		}
	}
	return first, content, mark, count
}

// undo forgets what was written since a copy of the writer was made. The steps stay spent.
func (w *avroWriter) undo(before avroWriter) {
	w.data, w.hasAmbiguousBytes = w.data[:len(before.data)], before.hasAmbiguousBytes
}

func (w *avroWriter) branch(union, branch *avroType, v gjson.Result) *codecs.Misfit {
	w.varint(slices.Index(union.branches, branch))
	return w.value(branch, v)
}

// bestBranch writes a value as each branch, and keeps the one with the best [fit].
func (w *avroWriter) bestBranch(union *avroType, v gjson.Result) (best *avroType, wrong *codecs.Misfit) {
	before, bestFit := *w, noFit
	closest := union.closestBranch(v)
	var kept avroWriter
	for i, branch := range union.branches {
		if branch.isNull() {
			continue
		}

		w.varint(i)
		from := len(w.data)
		failed := w.value(branch, v)
		if failed == nil && !union.hasChoice {
			return branch, nil
		}
		if branch == closest {
			wrong = failed
		}
		if failed == nil {
			if fit := fitOf(branch, v, w.data[from:]); fit > bestFit {
				best, bestFit = branch, fit
				kept = avroWriter{data: slices.Clone(w.data[len(before.data):]), hasAmbiguousBytes: w.hasAmbiguousBytes}
			}
		}
		w.undo(before)
	}

	switch {
	case best != nil:
		w.data, w.hasAmbiguousBytes = append(w.data, kept.data...), kept.hasAmbiguousBytes
		return best, nil
	case wrong != nil:
		return nil, wrong
	}
	return nil, codecs.Misfitf("must be %s", union.describe())
}

// closestBranch returns the branch that an object or a list was most likely meant for, or nil. That is the one with the most of its fields.
func (t *avroType) closestBranch(v gjson.Result) (closest *avroType) {
	most := -1
	for _, branch := range t.branches {
		if !branch.hasShapeOf(v) {
			continue
		}
		if !t.hasChoice {
			return branch
		}

		shared := 0
		for key := range v.ForEach {
			if branch.fields[key.Str] != nil {
				shared++
			}
		}
		if shared > most {
			closest, most = branch, shared
		}
	}
	return closest
}

// namedBranch returns the parts of {"TYPE": VALUE}, or nil if the value does not name a branch of the union.
func (t *avroType) namedBranch(value any) (*avroType, any) {
	if members, _ := value.(map[string]any); len(members) == 1 {
		for name, content := range members {
			return t.branchNamed(name), content
		}
	}
	return nil, nil
}

// fit ranks the branches that a value could belong to. Among equal ones, the first applies.
type fit int

const (
	noFit       fit = iota
	looseFit        // the type accepts the value, but would show it differently
	exactFit        // the type would show it in the same way
	stringFit       // any text is more likely a string than bytes
	specificFit     // the type would show it in the same way, and few other values look like it: a time, hex, a symbol
)

// fitOf ranks a branch that has written a value as data.
func fitOf(t *avroType, v gjson.Result, data []byte) fit {
	if t.kind() == "record" && v.IsObject() {
		if _, _, _, count := surveyObject(v); count == len(t.fields) {
			return specificFit
		}
	}
	if t.kind() == "record" || t.item != nil {
		return exactFit
	}

	shown, err := printAvro(t, data, plainUnions)
	given := codecs.JSONText(parsed(v))
	isFraction := t.kind() == "float" || t.kind() == "double" || strings.HasSuffix(t.node.LogicalType, "decimal")
	isBytes := t.node.LogicalType == "" && (t.kind() == "bytes" || t.kind() == "fixed")
	switch {
	case isFraction && given == string(shown)+".0":
		return exactFit
	case err != nil || given != string(shown):
		return looseFit
	case t.kind() == "string":
		return stringFit
	case isFraction && v.Type == gjson.Number, isBytes && !strings.HasPrefix(given, `"0x`):
		return exactFit
	}
	return specificFit
}

// typeKeeper converts a readable value with tagged unions to JSON that an [avroWriter] reads back.
//
// A value that would get another branch keeps the name of its own, unless ".0" after a whole number is enough. In the field of a record,
// that name is a mark, so that programs find the value at its usual path.
type typeKeeper struct{ writer *avroWriter }

// taggedValue is a value that needs the name of its branch.
type taggedValue struct {
	branch string
	value  any
}

func (v taggedValue) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string]any{v.branch: v.value})
}

func (k *typeKeeper) untag(t *avroType, value any) any {
	if branch, content := t.namedBranch(value); branch != nil {
		return k.untagBranch(t, branch, t.markRecord(branch, k.untag(branch, content)))
	}
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = k.untag(t.item, v[i])
		}
	case map[string]any:
		for name := range v {
			if member := t.member(name); member != nil {
				v[name] = k.untag(member, v[name])
			}
			if tagged, isTagged := v[name].(taggedValue); isTagged && t.kind() == "record" {
				v[name], v[name+typeKey] = tagged.value, tagged.branch
			}
		}
	}
	return value
}

func (k *typeKeeper) untagBranch(union, branch *avroType, value any) any {
	if !union.hasChoice || k.choose(union, value) == branch {
		return value
	}
	if n, isNumber := value.(json.Number); isNumber && !strings.ContainsAny(string(n), ".eE") && k.choose(union, n+".0") == branch {
		return n + ".0"
	}
	return taggedValue{branch.name, value}
}

// choose returns the branch as which a value would be written, or nil.
func (k *typeKeeper) choose(union *avroType, value any) *avroType {
	k.writer.data = k.writer.data[:0]
	branch, _ := k.writer.union(union, gjson.Parse(codecs.JSONText(value)))
	return branch
}
