package records

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/cmd/cli"
	"kdrill/internal/memory"
)

func (f *produceFlags) addSchemaFlags(flags *pflag.FlagSet) {
	flags.StringVar(&f.subjects.Value.Name, "subject", "",
		"encode the values, which are JSON, with this subject, such as orders-value or 'orders-value v3'; "+
			"none writes them unchanged (default: the topic's schema)")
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
	case f.subjects.Key.Name != "" && !f.hasKeys():
		return cli.Usagef("--key-subject needs keys: add -k KEY, a separator such as -K '\\t', or --input json")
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

// encodeInput lets the input add the headers to each record, and encode it. Plain lines need no encoder, and no other goroutines.
func (f *produceFlags) encodeInput(ctx context.Context, writer *schemas.Writer, headers []records.Header) {
	encodesKeys, encodesValues := writer.Encodes()
	if f.input.Format == "lines" && !encodesKeys && !encodesValues {
		return
	}

	memory.TuneWithRoom(100, memory.Room) // little stays alive, so the usual pace would collect garbage all the time
	f.input.NeedsValues = encodesValues
	f.input.Encode = func(r *records.Record) error {
		if r.Transaction != "" { // it is not sent
			return nil
		}
		r.Headers = append(r.Headers, headers...)
		r.KeyAs.IsPrinted, r.ValueAs.IsPrinted = f.input.Format == "json", f.input.Format == "json"
		r.ValueAs.FromLine = f.input.Format == "lines"
		r.KeyAs.SkipsValidation, r.ValueAs.SkipsValidation = f.skipsValidation, f.skipsValidation
		return withValidationAdvice(writer.Encode(ctx, r))
	}
}
