package protobuf

import (
	"math"

	"github.com/tidwall/gjson"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
)

// Display returns the display for a message.
func (c ProtobufCodec) Display(message string) records.Display { return protobufDisplay{c, message} }

// protobufDisplay shows one message of a file.
type protobufDisplay struct {
	codec   ProtobufCodec
	message string
}

// TypeName implements [records.Display].
func (d protobufDisplay) TypeName() string {
	if kind, _ := d.codec.Find(d.codec.Messages(), d.message); kind != nil {
		return string(kind.Name())
	}
	return ""
}

// Show implements [records.Display].
func (d protobufDisplay) Show(text []byte) []byte {
	kind, _ := d.codec.Find(d.codec.Messages(), d.message)
	return appendMessage(nil, kind, gjson.ParseBytes(text), codecs.MaxDisplayDepth)
}

// appendMessage appends a message, or a list or a map of them. kind is nil for other values.
func appendMessage(out []byte, kind protoreflect.MessageDescriptor, value gjson.Result, depth int) []byte {
	switch {
	case kind == nil || depth == 0 || hasOwnForm(kind) || value.Type != gjson.JSON:
		return append(out, value.Raw...)
	case value.IsArray():
		return codecs.AppendArray(out, value, func(out []byte, item gjson.Result) []byte { return appendMessage(out, kind, item, depth-1) })
	}

	fieldOf := kind.Fields().ByTextName
	if kind.IsMapEntry() {
		fieldOf = func(string) protoreflect.FieldDescriptor { return kind.Fields().ByName("value") }
	}
	rank := func(name string) int {
		if field := fieldOf(name); field != nil {
			return field.Index()
		}
		return math.MaxInt
	}
	return codecs.AppendObject(out, value, rank, func(out []byte, name string, member gjson.Result) []byte {
		if field := fieldOf(name); field != nil {
			return appendMessage(out, field.Message(), member, depth-1)
		}
		return append(out, member.Raw...)
	})
}
