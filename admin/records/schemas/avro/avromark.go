package avro

import (
	"bytes"
	"slices"

	"kdrill/admin/records/schemas/codecs"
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
		fields := codecs.JSONText(slices.Sorted(slices.Values(branch.fieldNames())))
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

// BeforeEdit returns the JSON of data in the form from which an edit has started. A program may drop the marks, and
// the edit must not change the branch silently then.
func BeforeEdit(c codecs.Codec, data, text, edited []byte) []byte {
	avro, isAvro := c.(avroCodec)
	if !isAvro || !avro.hasTwins || bytes.Contains(edited, []byte(typeKey+`"`)) {
		return text
	}
	if unmarked, err := avro.print(data, plainUnions); err == nil {
		return unmarked
	}
	return text
}

func (t *avroType) hasTwinRecord(branch *avroType) bool { return t.twinRecords[branch] }

// markRecord adds the mark to the value of a branch that needs it.
func (t *avroType) markRecord(branch *avroType, value any) any {
	if members, isObject := value.(map[string]any); isObject && t.hasTwinRecord(branch) {
		members[typeKey] = branch.name
	}
	return value
}

// isMark reports whether a member with the name [typeKey] is a mark. named is the branch that it names, or nil. Where the union has a
// map, only the name of a twin is a mark.
func (t *avroType) isMark(named *avroType) bool {
	mayBeEntry := slices.ContainsFunc(t.branches, func(branch *avroType) bool { return branch.member(typeKey) != nil })
	return !mayBeEntry || t.hasTwinRecord(named)
}
