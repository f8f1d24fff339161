package schemas

import (
	"bytes"
	"maps"
	"slices"
	"strings"
)

// Two records of a union may have the same fields, and two enums the same symbol. Such twins would look the same as JSON, so they get
// a mark with the name of their branch. It is a further field, which leaves all paths as they are, and which no valid name in Avro can be:
//
//	{"payload": {"@type": "shop.Cancelled", "id": 7}}     in a record
//	{"state": "OPEN", "state@type": "shop.DoorState"}     beside the field of an enum
//
// Input may have these marks for any branch.
const typeKey = "@type"

// findTwins notes which branches of a union need a mark. It reports whether there are any.
func (t *avroType) findTwins() bool {
	t.twinRecords, t.twinSymbols = map[*avroType]bool{}, map[string]bool{}
	byFields, hasSymbol := map[string][]*avroType{}, map[string]bool{}
	for _, branch := range t.branches {
		for _, symbol := range branch.node.Symbols {
			if hasSymbol[symbol] {
				t.twinSymbols[symbol] = true
			}
			hasSymbol[symbol] = true
		}
		if branch.kind() != "record" || branch.isVariableScale {
			continue
		}
		fields := jsonText(slices.Sorted(slices.Values(branch.fieldNames())))
		for _, other := range byFields[fields] {
			if isSettled := t.twinRecords[other] && t.twinRecords[branch]; !isSettled && !looksDifferent(other, branch) {
				t.twinRecords[other], t.twinRecords[branch] = true, true
			}
		}
		byFields[fields] = append(byFields[fields], branch)
	}
	return len(t.twinRecords)+len(t.twinSymbols) > 0
}

// looksDifferent reports whether a field of two records always has different kinds of JSON.
func looksDifferent(a, b *avroType) bool {
	kindsOfJSON := map[string]string{"int": "number", "long": "number", "string": "text", "bytes": "text", "boolean": "boolean"}
	seen := map[string]string{}
	for _, field := range slices.Concat(a.node.Fields, b.node.Fields) {
		kind := kindsOfJSON[field.Type.Type]
		if kind == "" || field.Type.LogicalType != "" {
			continue
		}
		if other, isSeen := seen[field.Name]; isSeen && other != kind {
			return true
		}
		seen[field.Name] = kind
	}
	return false
}

// beforeEdit returns the JSON of data in the form from which an edit has started. A program may drop the marks, and
// the edit must not change the branch silently then.
func beforeEdit(c codec, data, text, edited []byte) []byte {
	avro, isAvro := c.(avroCodec)
	if !isAvro || !avro.hasTwins || bytes.Contains(edited, []byte(typeKey+`"`)) {
		return text
	}
	avro.hasTwins = false
	if unmarked, err := avro.marshal(data); err == nil {
		return unmarked
	}
	return text
}

func (t *avroType) hasTwinRecord(branch *avroType) bool { return t.twinRecords[branch] }

func (t *avroType) hasTwinSymbol(branch *avroType, value any) bool {
	symbol, _ := value.(string)
	return branch.kind() == "enum" && t.twinSymbols[symbol]
}

// markRecord adds the mark to the value of a branch that needs it.
func (t *avroType) markRecord(branch *avroType, value any) any {
	if members, isObject := value.(map[string]any); isObject && t.hasTwinRecord(branch) {
		members[typeKey] = branch.name
	}
	return value
}

// markTwins replaces the tags of a readable value with tagged unions by marks, or by nothing.
func markTwins(t *avroType, value any) any {
	if branch, content := t.namedBranch(value); branch != nil {
		return t.markRecord(branch, markTwins(branch, content))
	}
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = markTwins(t.item, v[i])
		}
	case map[string]any:
		markMembers(t, v)
	}
	return value
}

func markMembers(t *avroType, members map[string]any) {
	for _, name := range slices.Collect(maps.Keys(members)) {
		member := t.member(name)
		if member == nil {
			continue
		}
		branch, content := member.namedBranch(members[name])
		if branch != nil && t.kind() == "record" && member.hasTwinSymbol(branch, content) {
			members[name+typeKey] = branch.name
		}
		members[name] = markTwins(member, members[name])
	}
}

// markOf returns the name in the mark of an object. Where the union has a map, only the name of a record is a mark.
func (t *avroType) markOf(members map[string]any) (name string, isMarked bool) {
	name, isMarked = members[typeKey].(string)
	mayBeEntry := slices.ContainsFunc(t.branches, func(branch *avroType) bool { return branch.member(typeKey) != nil })
	if branch := t.branchNamed(name); mayBeEntry && (branch == nil || !t.hasTwinRecord(branch)) {
		return "", false
	}
	return name, isMarked
}

// markedBranch returns the branch that an object names, and the object without its mark. The branch is nil if it names none.
func (t *avroType) markedBranch(value any) (*avroType, any) {
	members, _ := value.(map[string]any)
	name, isMarked := t.markOf(members)
	if !isMarked {
		return nil, nil
	}
	content := maps.Clone(members)
	delete(content, typeKey)
	return t.branchNamed(name), content
}

// withoutMarks converts the marks beside the fields of a record to the form {"TYPE": VALUE}.
func (t *avroType) withoutMarks(members map[string]any) (map[string]any, *Misfit) {
	converted := members
	for key, mark := range members {
		name, isMark := strings.CutSuffix(key, typeKey)
		if !isMark || t.fields[name] == nil || t.fields[key] != nil {
			continue
		}
		if len(converted) == len(members) {
			converted = maps.Clone(members)
		}
		delete(converted, key)

		named, _ := mark.(string)
		branch := t.fields[name].branchNamed(named)
		if branch == nil {
			return converted, misfit("must name a branch of a union: %s", alternatives(t.fields[name].branchNames())).within(key)
		}
		if value := members[name]; value != nil {
			converted[name] = map[string]any{branch.name: value}
		}
	}
	return converted, nil
}
