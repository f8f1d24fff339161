package protobuf

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas/codecs"
)

// wellKnown has the words and an example for the messages with a JSON form of their own.
// Source: protobuf.dev/programming-guides/json.
var wellKnown = map[protoreflect.FullName][2]string{
	"google.protobuf.Timestamp": {"a time, such as " + codecs.ExampleTime, codecs.ExampleTime},
	"google.protobuf.Duration":  {`seconds, such as "1.5s"`, `"1.5s"`},
	"google.protobuf.FieldMask": {`names of fields, such as "id,item.price"`, `"id"`},
	"google.protobuf.Struct":    {"an object in { }", "{}"},
	"google.protobuf.ListValue": {"a list in [ ]", "[]"},
	"google.protobuf.Value":     {"a value of JSON", codecs.ExampleText},
	"google.protobuf.Any":       {`an object whose field "@type" names a message of the schema`, "{}"},
}

// describeProto returns the values of a field in words, and one of them. Both are empty for an ordinary message.
func describeProto(field protoreflect.FieldDescriptor) (words, example string) {
	switch field.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return describeWellKnown(field.Message())
	case protoreflect.EnumKind:
		return describeEnum(field.Enum())
	case protoreflect.BoolKind:
		return "true or false", "true"
	case protoreflect.StringKind:
		return "a text in quotes", codecs.ExampleText
	case protoreflect.BytesKind:
		return `base64, such as "AQID"`, `"AQID"`
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return "a number", "1.5"
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return "a whole number of 32 bits", "1"
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return "a whole number of 32 bits that is not negative", "1"
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return "a whole number that is not negative", "1"
	}
	return "a whole number", "1"
}

func describeWellKnown(kind protoreflect.MessageDescriptor) (words, example string) {
	if known, isKnown := wellKnown[kind.FullName()]; isKnown {
		return known[0], known[1]
	}
	isWrapper := kind.FullName().Parent() == "google.protobuf" && strings.HasSuffix(string(kind.Name()), "Value")
	if value := kind.Fields().ByName("value"); isWrapper && value != nil && value.Message() == nil {
		return describeProto(value)
	}
	return "", ""
}

// describeEnum prefers the second value, because the first one usually means "unspecified".
func describeEnum(enum protoreflect.EnumDescriptor) (words, example string) {
	if enum.FullName() == "google.protobuf.NullValue" {
		return "null", "null"
	}
	var names []string
	for i := range enum.Values().Len() {
		names = append(names, string(enum.Values().Get(i).Name()))
	}
	return codecs.Alternatives(names), codecs.JSONText(names[min(1, len(names)-1)])
}

type protoExample struct {
	codecs.ExampleBudget[protoreflect.FullName]
}

// ofMessage returns an example, or "" if there is none.
func (e *protoExample) ofMessage(kind protoreflect.MessageDescriptor) string {
	if _, text := describeWellKnown(kind); text != "" {
		return text
	}
	if !e.Enter(kind.FullName()) {
		return ""
	}
	defer e.Leave()

	var members []string
	isSet := map[protoreflect.OneofDescriptor]bool{}
	for i := range kind.Fields().Len() {
		field := kind.Fields().Get(i)
		isRequired := field.Cardinality() == protoreflect.Required
		if !isRequired && (!e.AllowsOptional() || isSet[field.ContainingOneof()]) {
			continue
		}
		value := e.ofField(field)
		if value == "" && isRequired {
			return ""
		}
		if value != "" {
			members = append(members, codecs.Member(field.TextName(), value))
			isSet[field.ContainingOneof()] = field.ContainingOneof() != nil
		}
	}
	return codecs.Object(members...)
}

func (e *protoExample) ofField(field protoreflect.FieldDescriptor) string {
	e.Steps++
	if field.IsMap() {
		_, key := describeProto(field.MapKey())
		if value := e.ofField(field.MapValue()); value != "" {
			return codecs.Object(codecs.Member(strings.Trim(key, `"`), value))
		}
		return codecs.Object()
	}

	_, value := describeProto(field)
	if field.Message() != nil {
		value = e.ofMessage(field.Message())
	}
	if field.IsList() {
		return "[" + value + "]"
	}
	return value
}

// Example returns JSON that fits a message, or "".
func (c ProtobufCodec) Example(message string) string {
	if kind, _ := c.Find(c.Messages(), message); kind != nil {
		return new(protoExample).ofMessage(kind)
	}
	return ""
}
