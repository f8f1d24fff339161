// Package codecs has the interface that Avro, Protobuf and JSON Schema implement, and the code that they share.
package codecs

const IDBytes = 1 + 4

const Deepest = 100

type Reference struct{ Name, Text string }

type Codec interface {
	Decode(data []byte) (text []byte, message string, err error)
	Encode(text []byte, message string) ([]byte, error)
	// Same reports whether both encode the same value.
	Same(a, b []byte) bool
}

type TypedCodec interface {
	// Typed is [records.Decoded.Typed] for the data.
	Typed(data []byte) (text []byte, ambiguous string)
}
