package protobuf

import (
	"errors"
	"math"
	"slices"

	"github.com/tidwall/gjson"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas/codecs"
)

// This file prints and writes the [ownForms]. The library converts those that are a text. A Struct, a ListValue and a wrapper look like
// their only field.

// valueFields has the field of a google.protobuf.Value for each kind of JSON but lists.
var valueFields = map[gjson.Type]string{
	gjson.Null: "null_value", gjson.Number: "number_value", gjson.String: "string_value", gjson.True: "bool_value",
	gjson.False: "bool_value", gjson.JSON: "struct_value",
}

func (p *protoPrinter) ownForm(t *protoType, first int, data []byte, depth int) bool {
	values := p.values[first : first+len(t.fields)]
	switch t.ownForm {
	case "Any":
		return p.any(t, values[0], values[1], depth)
	case "Value":
		i := max(0, slices.IndexFunc(values, func(v wireValue) bool { return v.isSet })) // the first one is null
		number := math.Float64frombits(values[i].bits)
		isNoNumber := t.fields[i].kind == protoreflect.DoubleKind && (math.IsNaN(number) || math.IsInf(number, 0))
		p.hasChangedValue = p.hasChangedValue || isNoNumber || !values[i].isSet
		return p.value(t.fields[i], values[i], depth)
	case "Timestamp", "Duration":
		if !fits32Bits(values[1].bits) {
			return p.fail(t.fields[1].outOfRange())
		}
	case "FieldMask":
	default:
		return p.field(t.fields[0], values[0], depth)
	}

	message := ownForms[t.descriptor.FullName()].New().Interface()
	if err := proto.Unmarshal(data, message); err != nil {
		return p.fail(err)
	}
	text, err := protojson.Marshal(message)
	p.text = append(p.text, text...)
	return err == nil || p.fail(err)
}

// any prints the content of an unknown type as bytes.
func (p *protoPrinter) any(t *protoType, url, content wireValue, depth int) bool {
	if len(url.content) == 0 {
		p.text = append(p.text, "{}"...)
		return len(content.content) == 0 || p.fail(errors.New("an Any does not name its type"))
	}
	p.text = append(p.text, `{"@type":`...)
	ok := p.value(t.fields[0], url, depth)

	defer func(was bool) { p.isInAny = was }(p.isInAny)
	p.isInAny = true
	switch inner := p.types.inAny(string(url.content)); {
	case inner == nil:
		p.text = append(p.text, `,"value":`...)
		ok = ok && p.value(t.fields[1], content, depth)
	case inner.ownForm != "":
		p.text = append(p.text, `,"value":`...)
		ok = ok && p.message(inner, content.content, depth+1)
	default:
		begin := len(p.text)
		if !ok || !p.message(inner, content.content, depth+1) {
			return false
		}
		p.text[begin] = ',' // its members join the type
		p.text = p.text[:len(p.text)-1]
	}
	p.text = codecs.CloseWith(p.text, '}')
	return ok
}

func (w *protoWriter) ownForm(t *protoType, v gjson.Result) *codecs.Misfit {
	switch t.ownForm {
	case "Any":
		return w.any(t, v)
	case "Value":
		if v.IsArray() {
			return w.field(t.byName["list_value"], v)
		}
		return w.field(t.byName[valueFields[v.Type]], v)
	case "Timestamp", "Duration", "FieldMask":
	default:
		return w.field(t.fields[0], v)
	}

	message := ownForms[t.descriptor.FullName()].New().Interface()
	err := protojson.Unmarshal([]byte(v.Raw), message)
	if err == nil {
		w.data, err = proto.MarshalOptions{}.MarshalAppend(w.data, message)
	}
	if err != nil {
		return t.notItsForm()
	}
	return nil
}

func (t *protoType) notItsForm() *codecs.Misfit {
	words, _ := describeWellKnown(t.descriptor)
	return codecs.Misfitf("must be %s", words)
}

func (w *protoWriter) any(t *protoType, v gjson.Result) *codecs.Misfit {
	if !v.IsObject() {
		return t.notItsForm()
	}
	url, rest := codecs.CutMember(v, "@type")
	if !url.Exists() && rest.Raw == "{}" {
		return nil
	}

	inner := w.types.inAny(url.Str)
	content, others := codecs.CutMember(rest, "value")
	isBelowValue := inner == nil || inner.ownForm != ""
	if url.Str == "" || (isBelowValue && (!content.Exists() || others.Raw != "{}")) {
		return t.notItsForm()
	}
	w.data = appendString(w.data, t.fields[0], url.Str)
	if inner == nil {
		return w.field(t.fields[1], content).Within("value")
	}

	defer func(was bool) { w.isInAny = was }(w.isInAny)
	w.isInAny = true
	from := len(w.data)
	var wrong *codecs.Misfit
	if isBelowValue {
		wrong = w.message(inner, content).Within("value")
	} else {
		wrong = w.message(inner, rest)
	}
	if len(w.data) > from {
		w.enclose(t.fields[1], from)
	}
	return wrong
}
