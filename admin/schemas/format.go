package schemas

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

// Format describes the values of topics that were written without a registry. Its keys are the names of the flags.
type Format struct {
	Topic   string `yaml:"topic" json:"topic"`                         // a name, or a pattern with * and ?
	Schema  string `yaml:"schema,omitempty" json:"schema,omitempty"`   // the path of a file, [ByNumbers] or [NoFormat]
	Message string `yaml:"message,omitempty" json:"message,omitempty"` // of a Protobuf file
	Decoder string `yaml:"decoder,omitempty" json:"decoder,omitempty"` // a shell command
}

// Values of [Format.Schema] that name no file.
const (
	ByNumbers = "protobuf" // Protobuf without a schema
	NoFormat  = "none"
)

// IsFile reports whether the schema is a path.
func (f Format) IsFile() bool { return !slices.Contains([]string{"", ByNumbers, NoFormat}, f.Schema) }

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
	case f.Schema == "" && f.Decoder == "":
		return errors.New("--topic needs --schema or --decoder")
	}
	return nil
}

// Verify is [Format.Check], and also reads the file.
func (f Format) Verify(ctx context.Context) error {
	err := f.Check()
	if err == nil && f.IsFile() {
		if _, err = loadFile(ctx, f.Schema, f.Message); err != nil {
			return fmt.Errorf("--schema: %w", err)
		}
	}
	return err
}

// layout is the way in which one key or value is encoded, if that is not Confluent's.
type layout struct {
	name string // order.proto, Protobuf shop.Order
	codec
	prefix int      // number of bytes before the data of the codec
	err    error    // why there is no codec
	ask    *program // replaces the codec if it is not nil
}

// Use adds formats. The first one that matches a topic applies, and those of a later call come first.
func (d *Decoder) Use(formats ...Format) {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	d.formats = slices.Concat(formats, d.formats)
	for _, f := range formats { // its file may have changed
		if old := d.layouts[f]; old != nil && old.ask == nil {
			delete(d.layouts, f)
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

// formatOf returns the layout of a topic's values, or nil if it has no format.
func (d *Decoder) formatOf(ctx context.Context, topic string) *layout {
	d.formatsMu.Lock()
	defer d.formatsMu.Unlock()
	i := slices.IndexFunc(d.formats, func(f Format) bool { matches, _ := path.Match(f.Topic, topic); return matches || f.Topic == "*" })
	if i < 0 || d.formats[i].Schema == NoFormat {
		return nil
	}
	f := d.formats[i]
	if d.layouts[f] == nil {
		l := &layout{name: "Protobuf by field numbers", codec: numbersCodec{}}
		if f.Decoder != "" {
			l = &layout{name: "decoder", ask: &program{command: f.Decoder}}
		} else if f.IsFile() {
			var err error
			if l, err = loadFile(context.WithoutCancel(ctx), f.Schema, f.Message); err != nil {
				l = &layout{err: err}
			}
		}
		d.layouts[f] = l
	}
	return d.layouts[f]
}

// layoutOf returns the layout of a key or value in a topic, or nil if Confluent's rules apply.
func (d *Decoder) layoutOf(ctx context.Context, topic string, p part) *layout {
	var l *layout
	if p.kind == "value" {
		l = d.formatOf(ctx, topic)
	}
	if l == nil {
		return d.apicurio(ctx, p)
	}
	id, rest, err := new(sr.ConfluentHeader).DecodeID(*p.data)
	if err != nil || id == 0 || l.codec == nil {
		return l
	}
	// The value may have the id of a schema in front.
	if _, _, err := l.decode(*p.data); err == nil {
		return l
	} else if d.registry != nil {
		return d.apicurio(ctx, p)
	}
	if _, avro := l.codec.(avroCodec); !avro {
		if _, rest, err = new(sr.ConfluentHeader).DecodeIndex(rest, mostNested); err != nil {
			return l
		}
	}
	return &layout{name: l.name, codec: l.codec, prefix: len(*p.data) - len(rest)}
}

// read decodes a key or value, of which cut bytes are missing.
func (l *layout) read(ctx context.Context, p part, cut int64) (as records.Decoded) {
	if *p.data == nil {
		return as
	}
	as.Schema = l.name
	var err error
	switch {
	case l.err != nil:
		err = l.err
	case cut > 0:
		err = errors.New("it is too large to be decoded here")
	case l.ask != nil:
		as.JSON, err = l.ask.decode(ctx, p.record)
	default:
		if as.JSON, _, err = l.decode((*p.data)[l.prefix:]); err != nil {
			err = fmt.Errorf("it does not fit %s: %w", l.name, err)
		}
	}
	if err != nil {
		as.JSON, as.Problem = nil, err.Error()
	}
	return as
}

// write encodes the JSON of a key or value. One that was printed with its bytes keeps them unless it was edited.
func (l *layout) write(ctx context.Context, p part) error {
	old, text := *p.data, p.as.Of(*p.data)
	_, byNumbers := l.codec.(numbersCodec)
	readOnly := byNumbers || l.ask != nil
	switch {
	case text == nil, p.as.JSON == nil && (readOnly || p.as.Problem != ""): // a tombstone, or bytes
		return nil
	case l.err != nil:
		return l.err
	case p.as.JSON == nil:
		if !json.Valid(text) {
			if l.read(ctx, p, 0).JSON != nil { // it is encoded already
				return nil
			}
			return fmt.Errorf("it is not JSON: write JSON that fits %s, or send the bytes with --schema none", l.name)
		}
	case len(old) > 0:
		was := l.read(ctx, p, 0).JSON
		if was != nil && equal(was, text) {
			return nil
		}
		if was != nil && !readOnly {
			if again, err := l.encode(was, ""); err != nil || !l.same(old[l.prefix:], again) {
				return errIncomplete
			}
		}
	}
	if readOnly {
		return errors.New("kdrill can only read this format: name a schema file with --schema to change it")
	}
	data, err := l.encode(text, "")
	if err != nil {
		return fmt.Errorf("it does not fit %s: %w", l.name, err)
	}
	*p.data = append(append([]byte{}, old[:l.prefix]...), data...) // an empty message is not a tombstone
	return nil
}
