// Package topicformat has the user's settings for topics that were written without a registry. Contexts and clients keep them without
// linking the codecs of package schemas.
package topicformat

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/glob"
	"kdrill/internal/lazy"
)

// Format describes the keys and values of topics that were written without a registry. Its keys are the names of the flags.
type Format struct {
	Topic   string `yaml:"topic" json:"topic"`                         // a name, or a pattern with * and ?
	Schema  string `yaml:"schema,omitempty" json:"schema,omitempty"`   // the path of a file, or one of the constants below
	Message string `yaml:"message,omitempty" json:"message,omitempty"` // of a Protobuf file
	Decoder string `yaml:"decoder,omitempty" json:"decoder,omitempty"` // a shell command

	KeySchema  string `yaml:"key-schema,omitempty" json:"key_schema,omitempty"`
	KeyMessage string `yaml:"key-message,omitempty" json:"key_message,omitempty"`
}

// Values of [Format.Schema] that name no file.
const (
	ByNumbers = "protobuf" // Protobuf without a schema
	NoFormat  = "none"
	FromGlue  = "glue" // the schemas are requested from AWS Glue; a colon and a region may follow
)

var glueName = lazy.Regexp(`^` + FromGlue + `(:[a-z0-9-]+)?$`)

// IsGlue reports whether the schemas are requested from AWS Glue.
func (f Format) IsGlue() bool {
	return strings.HasPrefix(f.Schema, FromGlue) && glueName().MatchString(f.Schema)
}

// IsFile reports whether the schema is a path.
func (f Format) IsFile() bool {
	return !slices.Contains([]string{"", ByNumbers, NoFormat}, f.Schema) && !f.IsGlue()
}

// HasValues reports whether the format describes values.
func (f Format) HasValues() bool { return f.Schema != "" || f.Decoder != "" }

// Keys returns the format of the keys, in the fields for values.
func (f Format) Keys() Format {
	return Format{Topic: f.Topic, Schema: f.KeySchema, Message: f.KeyMessage}
}

// OfPart returns the format of keys or of values alone. Glue applies to both.
func (f Format) OfPart(kind string) Format {
	if kind == "key" && (f.KeySchema != "" || !f.IsGlue()) {
		return f.Keys()
	}
	return Format{Topic: f.Topic, Schema: f.Schema, Message: f.Message, Decoder: f.Decoder}
}

// Check returns an error if the fields do not fit together. It does not read the file.
func (f Format) Check() error {
	_, err := glob.Compile(f.Topic)
	switch {
	case err != nil || f.Topic == "":
		return fmt.Errorf("--topic %s: write a name, or a pattern such as 'orders.*'", f.Topic)
	case f.Schema != "" && f.Decoder != "":
		return errors.New("--schema and --decoder exclude each other: choose one")
	case f.Message != "" && !f.IsFile():
		return fmt.Errorf("--message %s: name its file with --schema", f.Message)
	case f.KeyMessage != "" && !f.Keys().IsFile():
		return fmt.Errorf("--key-message %s: name its file with --key-schema", f.KeyMessage)
	case !f.HasValues() && f.KeySchema == "":
		return errors.New("--topic needs --schema or --decoder, or --key-schema")
	}
	return nil
}
