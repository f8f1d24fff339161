package schemas

import (
	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
	"kdrill/admin/records/schemas/protobuf"
)

// displayOf returns the [records.Display] for data that a codec has decoded, or nil. message is the name that it has returned.
func displayOf(c codecs.Codec, message string, data []byte) records.Display {
	switch c := c.(type) {
	case avro.AvroCodec:
		return c.Display(data)
	case protobuf.ProtobufCodec:
		return c.Display(message)
	case protobuf.MessageCodec:
		return c.Display(c.Name)
	case avro.Container:
		return displayOf(c.Objects(), message, nil)
	case glueCodec:
		return displayOf(c.content, message, nil)
	}
	return nil
}

// example returns JSON that fits a codec, or nil.
func example(c codecs.Codec, message string) []byte {
	var text string
	switch c := contentOf(c).(type) {
	case avro.AvroCodec:
		text = c.Example()
	case protobuf.ProtobufCodec:
		text = c.Example(message)
	case protobuf.MessageCodec:
		return example(c.ProtobufCodec, c.Name)
	case jsonschema.JSONCodec:
		text = c.Example()
	}
	if text == "" {
		return nil
	}
	return []byte(text)
}

// contentOf returns the codec within one that only adds a frame.
func contentOf(c codecs.Codec) codecs.Codec {
	switch c := c.(type) {
	case glueCodec:
		return c.content
	case avro.Container:
		return c.Objects()
	}
	return c
}
