package protobuf

import (
	"encoding/base64"
	"slices"
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// DecodeDescriptor returns the descriptor in a schema, and reports whether the schema is a descriptor in base64.
func DecodeDescriptor(text string) (*descriptorpb.FileDescriptorProto, bool) {
	data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	file := &descriptorpb.FileDescriptorProto{}
	if err != nil || proto.Unmarshal(data, file) != nil {
		return nil, false
	}
	addJSONNames(file.Extension, file.MessageType)
	return file, true
}

// addJSONNames adds the default JSON names. The descriptors in generated code lack them, and the compiler needs them.
func addJSONNames(fields []*descriptorpb.FieldDescriptorProto, messages []*descriptorpb.DescriptorProto) {
	for _, field := range fields {
		if field.JsonName == nil {
			field.JsonName = new(camelCase(field.GetName()))
		}
	}
	for _, message := range messages {
		addJSONNames(slices.Concat(message.Field, message.Extension), message.NestedType)
	}
}

// camelCase removes each underscore, and capitalizes the letter after it.
func camelCase(name string) string {
	var camel strings.Builder
	capitalize := false
	for _, letter := range name {
		if capitalize {
			letter = unicode.ToUpper(letter)
		}
		capitalize = letter == '_'
		if !capitalize {
			camel.WriteRune(letter)
		}
	}
	return camel.String()
}

// markMapEntries interprets "option map_entry", with which Confluent's serializer for Java writes a map as a nested message.
// A message is an entry only if its name is derived from one of the fields beside it.
func markMapEntries(fields []*descriptorpb.FieldDescriptorProto, messages []*descriptorpb.DescriptorProto) {
	entries := map[string]bool{}
	for _, field := range fields {
		entries[camelCase("_"+field.GetName())+"Entry"] = field.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED
	}
	for _, message := range messages {
		markMapEntries(message.Field, message.NestedType)
		options := message.GetOptions().GetUninterpretedOption()
		i := slices.IndexFunc(options, func(o *descriptorpb.UninterpretedOption) bool { return o.Name[0].GetNamePart() == "map_entry" })
		if i < 0 {
			continue
		}
		isEntry := options[i].GetIdentifierValue() == "true" && entries[message.GetName()]
		if isEntry && hasKeyAndValue(message) {
			message.Options.MapEntry = new(true)
		}
		message.Options.UninterpretedOption = slices.Delete(options, i, i+1)
	}
}

func hasKeyAndValue(entry *descriptorpb.DescriptorProto) bool {
	return len(entry.Field) == 2 && entry.Field[0].GetNumber() == 1 && entry.Field[1].GetNumber() == 2
}
