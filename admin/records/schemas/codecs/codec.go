// Package codecs has the interface that Avro, Protobuf and JSON Schema implement, and the code that they share.
package codecs

// IDBytes is the size of the id that the library writes before an index.
const IDBytes = 1 + 4

// Deepest limits the nesting of messages in a value, as in Java's clients.
const Deepest = 100

// Reference is a schema to which others refer by name.
type Reference struct{ Name, Text string }

// Codec converts between JSON and the data after a schema's id. If a schema has several messages, all but the first are
// selected by name.
type Codec interface {
	Decode(data []byte) (text []byte, message string, err error)
	Encode(text []byte, message string) ([]byte, error)
	// Same reports whether both encode the same value.
	Same(a, b []byte) bool
}

// TypedCodec is a codec whose JSON may hide the types of values.
type TypedCodec interface {
	// Typed is [records.Decoded.Typed] for the data.
	Typed(data []byte) (text []byte, ambiguous string)
}
