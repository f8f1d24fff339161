package schemas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/admin/kclient/topicformat"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/internal/glob"
)

// Format describes the keys and values of topics that were written without a registry.
type Format = topicformat.Format

// Values of a format's schema that name no file.
const (
	ByNumbers = topicformat.ByNumbers
	NoFormat  = topicformat.NoFormat
)

// Verify is [topicformat.Format.Check], and also reads the files.
func Verify(ctx context.Context, f Format) error {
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

// usedFormat is a format with its compiled pattern.
type usedFormat struct {
	Format
	topics glob.List
}

// Use adds formats. The first one that matches a topic applies, and those of a later call come first.
func (d *Decoder) Use(formats ...Format) {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	for _, f := range slices.Backward(formats) {
		topics, _ := glob.Compile(f.Topic) // a malformed pattern matches nothing
		d.formats = slices.Insert(d.formats, 0, usedFormat{f, topics})
	}
	for _, f := range formats { // its file may have changed
		delete(d.layouts, f.Keys())
		if f.Decoder == "" {
			delete(d.layouts, f.OfPart("value"))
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
		own := f.OfPart(kind)
		if own.HasValues() && f.topics.Match(topic) {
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
	l := &layout{name: "Protobuf by field numbers", Codec: protobuf.NumbersCodec{}}
	var err error
	switch {
	case f.Decoder != "":
		l = &layout{name: "decoder", ask: &program{command: f.Decoder}}
	case f.IsGlue():
		l = &layout{glue: &glueRegistry{region: strings.TrimPrefix(f.Schema[len(topicformat.FromGlue):], ":")}}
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
		return cmp.Or(d.apicurio(ctx, p), d.containerLayout(*p.data))
	}
	l := d.loadLayout(ctx, f)
	switch {
	case l.glue != nil:
		return glueLayout(ctx, l.glue, *p.data)
	case l.Codec == nil:
		return l
	}
	return d.framedLayout(ctx, l, p)
}

// loadFile reads an .avsc file, a .proto file with its imports, or a descriptor set. message selects a Protobuf message by its full name
// or the end of it, and may be empty if there is only one.
func loadFile(ctx context.Context, path, message, messageFlag string) (*layout, error) {
	name := filepath.Base(path)
	switch strings.ToLower(filepath.Ext(path)) {
	case ".avsc", ".json":
		if message != "" {
			return nil, errors.New(messageFlag + " is only for Protobuf: remove it")
		}
		c, err := avro.LoadAvro(path)
		if err != nil {
			return nil, err
		}
		return &layout{name: name + ", Avro", Codec: c}, nil
	}
	c, err := protobuf.LoadMessage(ctx, path, message, messageFlag)
	if err != nil {
		return nil, err
	}
	return &layout{name: name + ", Protobuf " + c.Name, Codec: c}, nil
}
