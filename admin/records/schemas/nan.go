package schemas

import (
	"math"

	"google.golang.org/protobuf/reflect/protoreflect"
)

const valueMessage = "google.protobuf.Value"

// usualNaN returns the NaN that Java, Python and C write. Go's differs in the last bit.
func usualNaN() float64 { return math.Float64frombits(0x7ff8 << 48) }

// replaceFields replaces each single value in a message and in those within it: fields, items of lists and of maps.
func replaceFields(message protoreflect.Message, replace func(protoreflect.Value) protoreflect.Value) {
	visit := func(value protoreflect.Value) protoreflect.Value {
		if inner, ok := value.Interface().(protoreflect.Message); ok {
			replaceFields(inner, replace)
		}
		return replace(value)
	}
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsList():
			for i := range value.List().Len() {
				value.List().Set(i, visit(value.List().Get(i)))
			}
		case field.IsMap():
			value.Map().Range(func(key protoreflect.MapKey, item protoreflect.Value) bool {
				value.Map().Set(key, visit(item))
				return true
			})
		default:
			message.Set(field, visit(value))
		}
		return true
	})
}

func normalizeNaNs(message protoreflect.Message) {
	replaceFields(message, func(value protoreflect.Value) protoreflect.Value {
		if number, ok := value.Interface().(float64); ok && math.IsNaN(number) {
			return protoreflect.ValueOfFloat64(usualNaN())
		}
		return value
	})
}

// replaceInvalidValues changes each google.protobuf.Value that protojson refuses, and reports whether there was one.
func replaceInvalidValues(message protoreflect.Message) bool {
	replaced := replaceInvalidValue(message)
	replaceFields(message, func(value protoreflect.Value) protoreflect.Value {
		if inner, ok := value.Interface().(protoreflect.Message); ok && replaceInvalidValue(inner) {
			replaced = true
		}
		return value
	})
	return replaced
}

// replaceInvalidValue changes NaN and infinity to the text that a double would have, and an empty Value to null.
func replaceInvalidValue(message protoreflect.Message) bool {
	kind := message.Descriptor()
	if kind.FullName() != valueMessage || kind.Oneofs().Len() != 1 {
		return false
	}
	set := func(name protoreflect.Name, value protoreflect.Value) bool {
		field := kind.Fields().ByName(name)
		if field != nil {
			message.Set(field, value)
		}
		return field != nil
	}
	field := message.WhichOneof(kind.Oneofs().Get(0))
	if field == nil {
		return set("null_value", protoreflect.ValueOfEnum(0))
	}
	number, _ := message.Get(field).Interface().(float64)
	switch {
	case math.IsNaN(number):
		return set("string_value", protoreflect.ValueOfString("NaN"))
	case math.IsInf(number, 1):
		return set("string_value", protoreflect.ValueOfString("Infinity"))
	case math.IsInf(number, -1):
		return set("string_value", protoreflect.ValueOfString("-Infinity"))
	}
	return false
}
