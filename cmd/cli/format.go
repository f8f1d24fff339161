package cli

import (
	"context"

	"github.com/spf13/pflag"

	"kdrill/admin/records/schemas"
)

// AddFormat adds the flags for keys and values that were written without a registry.
func (conn *Connection) AddFormat(flags *pflag.FlagSet) {
	flags.StringVar(&conn.Format.Schema, "schema", "", "file with the schema of the values: .proto, .avsc or a descriptor set; "+
		`"protobuf" shows Protobuf by field numbers, "glue" requests schemas from AWS Glue, `+
		`"none" ignores a schema that was saved with "kdrill context add"`)
	flags.StringVar(&conn.Format.Message, "message", "", "Protobuf message of the values, if the file of --schema has several")
	flags.StringVar(&conn.Format.Decoder, "decoder", "",
		"shell command that converts values to JSON, a line for each record; see docs/records.md")
	flags.StringVar(&conn.Format.KeySchema, "key-schema", "", "like --schema, for the keys")
	flags.StringVar(&conn.Format.KeyMessage, "key-message", "", "like --message, for the keys")
}

// GivenFormat returns the format of the flags, which applies to all topics unless it names some. It is empty without such flags.
func (conn *Connection) GivenFormat(ctx context.Context) ([]schemas.Format, error) {
	f := conn.Format
	if f == (schemas.Format{}) {
		return nil, nil
	}
	if f.Topic == "" {
		f.Topic = "*"
	}
	if err := schemas.Verify(ctx, f); err != nil {
		return nil, Usage(err)
	}
	return []schemas.Format{f}, nil
}

// allFormats returns the formats of the flags and of the context.
func allFormats(ctx context.Context, conn *Connection) ([]schemas.Format, error) {
	all, err := conn.GivenFormat(ctx)
	if conn.Named != nil {
		all = append(all, conn.Named.Formats...)
	}
	return all, err
}
