package schemas

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// unknownKey marks the fields of a message that its schema lacks. No field can have this name.
const unknownKey = "@unknown"

var errUnknownFields = errors.New(`"` + unknownKey + `" has fields that the schema lacks: use the producer's schema, or remove it`)

// ownForms lists the well-known types whose JSON is not an object of their fields. In an Any, it is below "value".
var ownForms = map[protoreflect.Name]bool{
	"Any": true, "Timestamp": true, "Duration": true, "FieldMask": true, "Struct": true, "Value": true, "ListValue": true,
	"BoolValue": true, "BytesValue": true, "StringValue": true, "FloatValue": true, "DoubleValue": true,
	"Int32Value": true, "UInt32Value": true, "Int64Value": true, "UInt64Value": true,
}

func hasOwnForm(kind protoreflect.MessageDescriptor) bool {
	return kind.FullName().Parent() == "google.protobuf" && ownForms[kind.Name()]
}

// jsonAmender corrects two things in the output of protojson. That writes 64-bit integers as strings, which are not
// numbers for expressions, and it omits unknown fields.
type jsonAmender struct {
	types *anyTypes
	// misfit is set if the bytes are probably those of another message.
	misfit error
}

func (a *jsonAmender) amendMessage(value any, message protoreflect.Message) any {
	kind := message.Descriptor()
	fields, isObject := value.(map[string]any)
	if hasOwnForm(kind) || !isObject {
		return a.amendOwnForm(value, message)
	}
	amend := func(field protoreflect.FieldDescriptor) {
		if part, shown := fields[field.TextName()]; shown {
			fields[field.TextName()] = a.amendField(part, field, message.Get(field))
		}
	}
	for i := range kind.Fields().Len() {
		amend(kind.Fields().Get(i))
	}
	if kind.ExtensionRanges().Len() > 0 {
		message.Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
			if field.IsExtension() {
				amend(field)
			}
			return true
		})
	}
	if len(message.GetUnknown()) > 0 {
		fields[unknownKey] = a.unknownFields(message)
	}
	return fields
}

func (a *jsonAmender) amendOwnForm(value any, message protoreflect.Message) any {
	if len(message.GetUnknown()) > 0 { // these types get no new fields
		a.misfit = fmt.Errorf("a field of the type %s has another type", message.Descriptor().Name())
	}
	switch message.Descriptor().Name() {
	case "Int64Value", "UInt64Value":
		return asNumber(value)
	case "Any":
		return a.amendAny(value, message)
	}
	return value
}

func (a *jsonAmender) amendAny(value any, box protoreflect.Message) any {
	fields, _ := value.(map[string]any)
	url, _ := fields["@type"].(string)
	kind, _ := a.types.FindMessageByURL(url)
	content := kind.New()
	data := box.Get(box.Descriptor().Fields().ByName("value")).Bytes()
	if url == "" || (proto.UnmarshalOptions{AllowPartial: true}).Unmarshal(data, content.Interface()) != nil {
		return value
	}
	if hasOwnForm(content.Descriptor()) {
		fields["value"] = a.amendMessage(fields["value"], content)
		return fields
	}
	return a.amendMessage(fields, content)
}

func (a *jsonAmender) amendField(value any, field protoreflect.FieldDescriptor, content protoreflect.Value) any {
	switch {
	case field.IsList():
		items, _ := value.([]any)
		for i := range items {
			items[i] = a.amendItem(items[i], field, content.List().Get(i))
		}
	case field.IsMap():
		entries, _ := value.(map[string]any)
		content.Map().Range(func(key protoreflect.MapKey, item protoreflect.Value) bool {
			entries[key.String()] = a.amendItem(entries[key.String()], field.MapValue(), item)
			return true
		})
	default:
		return a.amendItem(value, field, content)
	}
	return value
}

func (a *jsonAmender) amendItem(value any, field protoreflect.FieldDescriptor, content protoreflect.Value) any {
	switch field.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return a.amendMessage(value, content.Message())
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind, protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return asNumber(value)
	}
	return value
}

func asNumber(value any) any {
	if digits, ok := value.(string); ok {
		return json.Number(digits)
	}
	return value
}

// unknownFields returns the unknown fields of a message by their numbers. The library also counts a field as unknown if
// its type differs from the schema, which no newer producer causes.
func (a *jsonAmender) unknownFields(message protoreflect.Message) any {
	fields, err := byNumbers(message.GetUnknown(), mostNested)
	if err != nil {
		a.misfit = err
		return hexText(message.GetUnknown())
	}
	declared := message.Descriptor().Fields()
	for i := range declared.Len() {
		if field := declared.Get(i); fields[strconv.Itoa(int(field.Number()))] != nil {
			a.misfit = fmt.Errorf("its field %d does not have the type of %s", field.Number(), field.Name())
		}
	}
	return fields
}

// hasOnlyUnknownFields reports whether nothing suggests that the bytes belong to this message. A message with a oneof
// is exempt, because a new alternative may be its only content.
func hasOnlyUnknownFields(message protoreflect.Message) bool {
	if len(message.GetUnknown()) == 0 {
		return false
	}
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		oneof := fields.Get(i).ContainingOneof()
		hasAlternatives := oneof != nil && !oneof.IsSynthetic()
		if hasAlternatives || message.Has(fields.Get(i)) {
			return false
		}
	}
	return true
}
