package records

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

func (f *produceFlags) addSchemaFlags(flags *pflag.FlagSet) {
	flags.StringVar(&f.subjects.Value.Name, "subject", "",
		"encode the values, which are JSON, with this subject of the schema registry, such as orders-value or 'orders-value v3'")
	flags.StringVar(&f.subjects.Key.Name, "key-subject", "", "like --subject, for the keys")
	flags.BoolVar(&f.skipsValidation, "skip-validation", false, "write JSON even if it breaks its JSON Schema, to test a consumer")
	flags.Lookup("message").Usage = "Protobuf message of the values, if the subject or the file of --schema has several"
}

// takeMessages moves the messages that belong to no file from the format to the subjects.
func (f *produceFlags) takeMessages(format *schemas.Format) error {
	switch {
	case f.subjects.Value.Name != "" && format.HasValues():
		return cli.Usagef("--subject excludes --schema and --decoder: choose one")
	case f.subjects.Key.Name != "" && format.KeySchema != "":
		return cli.Usagef("--key-subject and --key-schema exclude each other: choose one")
	case f.subjects.Key.Name != "" && f.input.Format != "json" && f.input.Separator == "":
		return cli.Usagef("--key-subject needs keys: name their separator, such as -k '\\t', or use --input json")
	}

	namesSchemas := f.input.Format == "json"
	if !format.HasValues() && format.Message != "" {
		if !namesSchemas && f.subjects.Value.Name == "" {
			return cli.Usagef("--message %s: name its subject with --subject, or its file with --schema", format.Message)
		}
		f.subjects.Value.Message, format.Message = format.Message, ""
	}
	if format.KeySchema == "" && format.KeyMessage != "" {
		if !namesSchemas && f.subjects.Key.Name == "" {
			return cli.Usagef("--key-message %s: name its subject with --key-subject, or its file with --key-schema", format.KeyMessage)
		}
		f.subjects.Key.Message, format.KeyMessage = format.KeyMessage, ""
	}
	return nil
}

// printSchemaWarnings is for a local cluster, whose client has no function for warnings.
func printSchemaWarnings(w *cli.Streams, client *kclient.Client) {
	if d := recordio.Decoder(client); d.Warn == nil {
		d.Warn = func(text string) { fmt.Fprintln(w.Err, "kdrill: "+text) }
	}
}

// withValidationAdvice names the flag for a record that is invalid on purpose.
func withValidationAdvice(err error) error {
	if _, isInvalid := errors.AsType[schemas.InvalidError](err); isInvalid {
		return fmt.Errorf("%w (--skip-validation writes it anyway)", err)
	}
	return err
}

// subjectTimeout is the longest time by which the registry may delay a command that does not need it.
const subjectTimeout = 400 * time.Millisecond

// plainWatch warns once if plain data is written to a topic with a subject. It asks the registry while the records are sent.
type plainWatch struct {
	topic   string
	decoder *schemas.Decoder
	warn    func(string)

	key, value subjectLookup
	hasWarned  bool
	deadline   time.Time
}

// subjectLookup begins with the first plain key or value.
type subjectLookup struct {
	done   chan struct{} // nil before it begins
	exists bool          // valid after done
}

// note examines a record before it is encoded.
func (w *plainWatch) note(ctx context.Context, r *records.Record, subjects schemas.Subjects) {
	if w.hasWarned || w.decoder.Registry() == nil {
		return
	}
	needsKey := w.key.done == nil && r.Key != nil && subjects.Key.Name == ""
	needsValue := w.value.done == nil && subjects.Value.Name == ""
	if needsKey || needsValue {
		isPlainKey, isPlainValue := w.decoder.PlainParts(w.topic, r)
		if needsKey && isPlainKey {
			w.lookUp(ctx, &w.key, "-key")
		}
		if needsValue && isPlainValue {
			w.lookUp(ctx, &w.value, "-value")
		}
	}
	if !w.key.isPending() && !w.value.isPending() {
		w.report()
	}
}

func (w *plainWatch) lookUp(ctx context.Context, lookup *subjectLookup, suffix string) {
	lookup.done = make(chan struct{})
	w.deadline = time.Now().Add(subjectTimeout)
	background.Go(func() {
		defer close(lookup.done)
		lookup.exists = w.decoder.HasSubject(ctx, w.topic+suffix)
	})
}

func (l *subjectLookup) isPending() bool {
	select {
	case <-l.done:
		return false
	default:
		return l.done != nil
	}
}

// finish waits for the registry until the deadline, and warns if it has not yet.
func (w *plainWatch) finish() {
	for _, lookup := range []*subjectLookup{&w.key, &w.value} {
		if lookup.isPending() {
			select {
			case <-lookup.done:
			case <-time.After(time.Until(w.deadline)):
			}
		}
	}
	w.report()
}

func (w *plainWatch) report() {
	hasKey, hasValue := !w.key.isPending() && w.key.exists, !w.value.isPending() && w.value.exists
	if w.hasWarned || !hasKey && !hasValue {
		return
	}
	w.hasWarned = true

	var kinds, flags []string
	if hasKey {
		kinds, flags = append(kinds, "keys"), append(flags, "--key-subject "+w.topic+"-key")
	}
	if hasValue {
		kinds, flags = append(kinds, "values"), append(flags, "--subject "+w.topic+"-value")
	}
	const text = "%s has a schema for its %s, but these are written as plain text, which consumers with the registry cannot read: add %s"
	w.warn(fmt.Sprintf(text, w.topic, human.And(kinds), strings.Join(flags, " ")))
}
