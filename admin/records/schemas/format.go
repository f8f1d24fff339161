package schemas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/stored"
)

// Format describes the keys and values of topics that were written without a registry. Its keys are the names of the flags.
type Format struct {
	Topic   string `yaml:"topic" json:"topic"`                         // a name, or a pattern with * and ?
	Schema  string `yaml:"schema,omitempty" json:"schema,omitempty"`   // the path of a file, or one of the constants below
	Message string `yaml:"message,omitempty" json:"message,omitempty"` // of a Protobuf file
	Decoder string `yaml:"decoder,omitempty" json:"decoder,omitempty"` // a shell command

	KeySchema  string `yaml:"key-schema,omitempty" json:"key_schema,omitempty" format:"3"`
	KeyMessage string `yaml:"key-message,omitempty" json:"key_message,omitempty" format:"3"`
}

// Values of [Format.Schema] that name no file.
const (
	ByNumbers = "protobuf" // Protobuf without a schema
	NoFormat  = "none"
	FromGlue  = "glue" // the schemas are requested from AWS Glue; a colon and a region may follow
)

var glueName = lazy.Regexp(`^` + FromGlue + `(:[a-z0-9-]+)?$`)

func (f Format) isGlue() bool {
	return strings.HasPrefix(f.Schema, FromGlue) && glueName().MatchString(f.Schema)
}

// IsFile reports whether the schema is a path.
func (f Format) IsFile() bool {
	return !slices.Contains([]string{"", ByNumbers, NoFormat}, f.Schema) && !f.isGlue()
}

// HasValues reports whether the format describes values.
func (f Format) HasValues() bool { return f.Schema != "" || f.Decoder != "" }

// Keys returns the format of the keys, in the fields for values.
func (f Format) Keys() Format {
	return Format{Topic: f.Topic, Schema: f.KeySchema, Message: f.KeyMessage}
}

// ofPart returns the format of keys or of values alone. Glue applies to both.
func (f Format) ofPart(kind string) Format {
	if kind == "key" && (f.KeySchema != "" || !f.isGlue()) {
		return f.Keys()
	}
	return Format{Topic: f.Topic, Schema: f.Schema, Message: f.Message, Decoder: f.Decoder}
}

// NeededFormat implements [stored.Versioned]. Earlier releases take glue for the name of a file.
func (f Format) NeededFormat() int {
	const withGlue = 3
	if f.isGlue() {
		return withGlue
	}
	return stored.First
}

// Check returns an error if the fields do not fit together. It does not read the file.
func (f Format) Check() error {
	_, err := path.Match(f.Topic, "")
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

// Verify is [Format.Check], and also reads the files.
func (f Format) Verify(ctx context.Context) error {
	if err := f.Check(); err != nil {
		return err
	}
	if f.IsFile() {
		if _, err := loadFile(ctx, f.Schema, f.Message, "--message"); err != nil {
			return fmt.Errorf("--schema: %w", err)
		}
	}
	if f.Keys().IsFile() {
		if _, err := loadFile(ctx, f.KeySchema, f.KeyMessage, "--key-message"); err != nil {
			return fmt.Errorf("--key-schema: %w", err)
		}
	}
	return nil
}

// Use adds formats. The first one that matches a topic applies, and those of a later call come first.
func (d *Decoder) Use(formats ...Format) {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	d.formats = slices.Concat(formats, d.formats)
	for _, f := range formats { // its file may have changed
		delete(d.layouts, f.Keys())
		if f.Decoder == "" {
			delete(d.layouts, f.ofPart("value"))
		}
	}
}

// Close ends the programs that decode values.
func (d *Decoder) Close() {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	for _, l := range d.layouts {
		if l.ask != nil {
			l.ask.close()
		}
	}
}

// formatOf returns the format of a topic's keys or values, in the fields for values. It is empty if there is none.
func (d *Decoder) formatOf(topic, kind string) Format {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	for _, f := range d.formats {
		own := f.ofPart(kind)
		if matches, _ := path.Match(f.Topic, topic); (matches || f.Topic == "*") && own.HasValues() {
			return own
		}
	}
	return Format{}
}

// loadLayout returns the layout of a format, which is loaded once.
func (d *Decoder) loadLayout(ctx context.Context, f Format) *layout {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	if l := d.layouts[f]; l != nil {
		return l
	}
	l := &layout{name: "Protobuf by field numbers", codec: numbersCodec{}}
	var err error
	switch {
	case f.Decoder != "":
		l = &layout{name: "decoder", ask: &program{command: f.Decoder}}
	case f.isGlue():
		l = &layout{glue: &glueRegistry{region: strings.TrimPrefix(f.Schema[len(FromGlue):], ":")}}
	case f.IsFile():
		if l, err = loadFile(context.WithoutCancel(ctx), f.Schema, f.Message, "--message"); err != nil {
			l = &layout{err: err}
		}
	}
	d.layouts[f] = l
	return l
}

// layoutOf returns the layout of a key or value with a format, or nil if Confluent's rules apply.
func (d *Decoder) layoutOf(ctx context.Context, f Format, p part) *layout {
	switch {
	case f.Schema == NoFormat:
		return d.apicurio(ctx, p)
	case !f.HasValues():
		return cmp.Or(d.apicurio(ctx, p), d.containers.layoutOf(*p.data))
	}
	l := d.loadLayout(ctx, f)
	switch {
	case l.glue != nil:
		return glueLayout(ctx, l.glue, *p.data)
	case l.codec == nil:
		return l
	}
	return d.framedLayout(ctx, l, p)
}
