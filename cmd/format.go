package cmd

import (
	"context"
	"slices"

	"github.com/spf13/pflag"

	"kdrill/admin/contexts"
	"kdrill/admin/schemas"
)

// addFormat adds the flags for keys and values that were written without a registry.
func (conn *connection) addFormat(flags *pflag.FlagSet) {
	flags.StringVar(&conn.format.Schema, "schema", "", "file with the schema of the values: .proto, .avsc or a descriptor set; "+
		`"protobuf" shows Protobuf by field numbers, "glue" requests schemas from AWS Glue, "none" shows the bytes`)
	flags.StringVar(&conn.format.Message, "message", "", "Protobuf message of the values, if the file of --schema has several")
	flags.StringVar(&conn.format.Decoder, "decoder", "",
		"shell command that converts values to JSON, a line for each record; see docs/records.md")
	flags.StringVar(&conn.format.KeySchema, "key-schema", "", "like --schema, for the keys")
	flags.StringVar(&conn.format.KeyMessage, "key-message", "", "like --message, for the keys")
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

// keepFormat stores a format in a context, before the patterns that were stored earlier. It replaces the format of the same
// topics, of which it keeps the part for keys or values that it lacks itself.
func keepFormat(c *contexts.Context, f schemas.Format) {
	if f.IsFile() {
		f.Schema = absolute(f.Schema)
	}
	if f.Keys().IsFile() {
		f.KeySchema = absolute(f.KeySchema)
	}
	if i := slices.IndexFunc(c.Formats, func(old schemas.Format) bool { return old.Topic == f.Topic }); i >= 0 {
		f = mergeFormats(c.Formats[i], f)
		c.Formats = slices.Delete(c.Formats, i, i+1)
	}
	if len(c.Formats) == 0 { // "none" is only needed to override another pattern
		if f.KeySchema == schemas.NoFormat {
			f.KeySchema = ""
		}
		if f.Schema == schemas.NoFormat {
			f.Schema = ""
		}
	}
	if f.HasValues() || f.KeySchema != "" {
		c.Formats = slices.Insert(c.Formats, 0, f)
	}
}

func mergeFormats(old, given schemas.Format) schemas.Format {
	values := old
	if given.HasValues() {
		values = given
	}
	keys := old
	if given.KeySchema != "" {
		keys = given
	}
	values.KeySchema = keys.KeySchema
	values.KeyMessage = keys.KeyMessage
	return values
}

// rememberFormat stores a format in a context, if there is one with this name.
func rememberFormat(name string, f schemas.Format) error {
	file, err := loadContexts()
	if err != nil || file.Contexts[name] == nil {
		return err
	}
	return file.Update(func() error {
		if c := file.Contexts[name]; c != nil {
			keepFormat(c, f)
		}
		return nil
	})
}
