package cmd

import (
	"context"
	"slices"

	"github.com/spf13/pflag"

	"kdrill/admin/contexts"
	"kdrill/admin/schemas"
)

// addFormat adds the flags for values that were written without a registry.
func (conn *connection) addFormat(flags *pflag.FlagSet) {
	flags.StringVar(&conn.format.Schema, "schema", "", `file with the schema of the values: .proto, .avsc or a descriptor set; "protobuf" shows Protobuf by field numbers, "none" the bytes`)
	flags.StringVar(&conn.format.Message, "message", "", "Protobuf message of the values, if the file of --schema has several")
	flags.StringVar(&conn.format.Decoder, "decoder", "", "shell command that converts values to JSON, a line for each record; see docs/formats.md")
}

// givenFormat returns the format of the flags, which applies to all topics unless it names some. It is empty without such flags.
func (conn *connection) givenFormat(ctx context.Context) ([]schemas.Format, error) {
	f := conn.format
	if f == (schemas.Format{}) {
		return nil, nil
	}
	if f.Topic == "" {
		f.Topic = "*"
	}
	if err := f.Verify(ctx); err != nil {
		return nil, usageError{err}
	}
	return []schemas.Format{f}, nil
}

// formats returns the formats of the flags and of the context.
func (conn *connection) formats(ctx context.Context) ([]schemas.Format, error) {
	all, err := conn.givenFormat(ctx)
	if conn.named != nil {
		all = append(all, conn.named.Formats...)
	}
	return all, err
}

// keepFormat stores a format in a context, instead of the one for the same topics. It comes before patterns that were stored earlier.
func keepFormat(c *contexts.Context, f schemas.Format) {
	if f.IsFile() {
		f.Schema = absolute(f.Schema)
	}
	c.Formats = slices.DeleteFunc(c.Formats, func(old schemas.Format) bool { return old.Topic == f.Topic })
	if f.Schema != schemas.NoFormat || len(c.Formats) > 0 {
		c.Formats = slices.Insert(c.Formats, 0, f)
	}
}

// rememberFormat stores a format in a context, if there is one with this name.
func rememberFormat(name string, f schemas.Format) error {
	file, err := loadContexts()
	if err != nil || file.Contexts[name] == nil {
		return err
	}
	keepFormat(file.Contexts[name], f)
	return file.Save()
}
