package avro

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
)

func (c avroCodec) Display(data []byte) records.Display {
	if c.root == nil {
		return nil
	}
	if branch, size := binary.Varint(data); size > 0 && branch >= 0 && branch < int64(len(c.root.branches)) {
		return c.root.branches[branch]
	}
	return c.root
}

// TypeName implements [records.Display].
func (t *avroType) TypeName() string {
	if t.kind() != "record" {
		return ""
	}
	return t.name[strings.LastIndexByte(t.name, '.')+1:]
}

// Show implements [records.Display].
func (t *avroType) Show(text []byte) []byte {
	return t.appendShown(nil, gjson.ParseBytes(text), codecs.MaxDisplayDepth)
}

// appendShown takes a nil type for a value that no schema describes.
func (t *avroType) appendShown(out []byte, value gjson.Result, depth int) []byte {
	switch {
	case t == nil || depth == 0:
	case t.kind() == "union":
		return t.onlyBranchFor(value).appendShown(out, value, depth-1)
	case value.IsObject():
		return codecs.AppendObject(out, value, t.fieldRanks(), func(out []byte, name string, member gjson.Result) []byte {
			return t.member(name).appendShown(out, member, depth-1)
		})
	case value.IsArray():
		itemType := t.item
		if t.kind() == "record" { // a container file with several objects
			itemType = t
		}
		return codecs.AppendArray(out, value, func(out []byte, item gjson.Result) []byte {
			return itemType.appendShown(out, item, depth-1)
		})
	case t.node.LogicalType == "date":
		return append(out, strings.Replace(value.Raw, "T00:00:00Z", "", 1)...)
	case t.node.LogicalType == "decimal" && value.Type == gjson.Number:
		return append(out, withScale(value.Raw, t.node.Scale)...)
	}
	return append(out, value.Raw...)
}

func (t *avroType) fieldRanks() func(name string) int {
	ranks := make(map[string]int, len(t.node.Fields))
	for i, field := range t.node.Fields {
		ranks[field.Name] = i - len(t.node.Fields) // other names come last
	}
	if t.kind() == "record" {
		ranks[typeKey] = math.MinInt
	}
	return func(name string) int { return ranks[name] }
}

// withScale adds the trailing zeros of a decimal.
func withScale(number string, scale int) string {
	const maxZeros = 40
	whole, fraction, _ := strings.Cut(number, ".")
	zeros := scale - len(fraction)
	if zeros <= 0 || zeros > maxZeros || strings.ContainsAny(number, "eE") {
		return number
	}
	return whole + "." + fraction + strings.Repeat("0", zeros)
}

// onlyBranchFor returns the branch of a union that a value has, or nil if its JSON fits several.
func (t *avroType) onlyBranchFor(value gjson.Result) *avroType {
	if len(t.twinRecords) > 0 {
		if marked := t.branchNamed(value.Map()[typeKey].Str); t.hasTwinRecord(marked) {
			return marked
		}
	}
	fitting := t.choices()
	if len(fitting) > 1 {
		fitting = slices.DeleteFunc(fitting, func(branch *avroType) bool { return !branch.mayLookLike(value) })
	}
	if len(fitting) != 1 {
		return nil
	}
	return fitting[0]
}

func (t *avroType) mayLookLike(value gjson.Result) bool {
	switch kind, logical := t.kind(), t.node.LogicalType; {
	case value.IsObject() && kind == "record":
		members := value.Map()
		maps.DeleteFunc(members, func(name string, _ gjson.Result) bool { return t.fields[name] != nil })
		return len(members) == 0 && len(value.Map()) == len(t.fields)
	case value.IsObject():
		return kind == "map"
	case value.IsArray():
		return kind == "array"
	case value.Type == gjson.Number:
		isNumeric := slices.Contains([]string{"int", "long", "float", "double"}, kind)
		return (isNumeric && logical == "") || logical == "decimal" || t.isVariableScale
	default:
		isText := slices.Contains([]string{"string", "bytes", "fixed", "enum"}, kind)
		return (isText || logical != "") && logical != "decimal"
	}
}
