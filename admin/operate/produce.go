package operate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/shell"
)

// Produce writes one record.
type Produce struct {
	Topic     string
	Partition *int32         // nil: chosen by key, or any
	Record    records.Record // key, value, headers and time; without a time, the time of writing
	// Original is the record that this one repeats or deletes, or nil. While the key stays the same, its partition is the default:
	// its producer may have another partitioner, and order and compaction only hold within a partition.
	Original *records.Record
	// Subjects encode the key and the value, which are text then.
	Subjects schemas.Subjects
	// Partitioner is the one that a form has shown. Unless it is learned, the topic is read first.
	Partitioner records.Partitioner
}

// partition returns the partition of the record, or nil if the partitioner chooses it.
func (o Produce) partition() *int32 {
	if o.Partition == nil && o.Original != nil && haveSameKey(o.Record, *o.Original) {
		return &o.Original.Partition
	}
	return o.Partition
}

// EncodesKey reports whether the bytes of the key are unknown until it is written.
func (o Produce) EncodesKey() bool {
	return o.Record.KeyAs.JSON != nil || schemas.Subjects{Key: o.Subjects.Key}.HasName()
}

func haveSameKey(a, b records.Record) bool {
	if a.KeyAs.JSON == nil {
		return bytes.Equal(a.Key, b.Key)
	}
	var compactA, compactB bytes.Buffer // an editor indents them
	err := errors.Join(json.Compact(&compactA, a.KeyAs.JSON), json.Compact(&compactB, b.KeyAs.JSON))
	return err == nil && compactA.String() == compactB.String()
}

// Line implements Operation.
func (o Produce) Line() shell.Line {
	if o.Record.Key == nil {
		o.Subjects.Key = schemas.SubjectRef{} // the command would refuse it
	}
	input, text := "json", string(o.Record.Draft(false))
	if r := o.Record; r.Key == nil && r.Headers == nil && r.Time.IsZero() && r.Value != nil && r.KeyAs.JSON == nil && r.ValueAs.JSON == nil {
		input, text = "whole", string(r.Value)
	}
	return o.withFlags(shell.Command("printf %s "+shell.Quote(text)+" | kdrill produce", o.Topic).With("--input", input))
}

// Outline is a [Produce] whose command line abbreviates the value, for a form that shows it.
type Outline struct{ Produce }

// isShortWord matches the values that need no abbreviation, and no quotes after echo.
var isShortWord = lazy.Regexp(`^\w{1,16}$`)

// Line uses flags for the key and the headers if they allow it, because JSON is much longer.
func (o Outline) Line() shell.Line {
	r := &o.Record
	value := "VALUE"
	if isShortWord().Match(r.Value) && r.ValueAs.JSON == nil {
		value = string(r.Value)
	}
	if r.Value != nil || r.Key == nil {
		r.Value = []byte(value)
	}
	if r.ValueAs.JSON != nil {
		r.ValueAs = records.Encoded([]byte(value), r.ValueAs.Schema)
	}
	hasOddName := slices.ContainsFunc(r.Headers, func(h records.Header) bool { return strings.Contains(h.Key, "=") })
	hasOddKey := r.Key != nil && len(r.Key) == 0 || bytes.ContainsAny(r.Key, "\r\n\x00") || !utf8.Valid(r.Key)
	if hasOddName || hasOddKey || r.Value == nil || r.KeyAs.JSON != nil || r.ValueAs.JSON != nil {
		return o.Produce.Line()
	}

	line := shell.Command("echo "+value+" | kdrill produce", o.Topic)
	if r.Key != nil {
		line = shell.Command("printf "+value+" | kdrill produce", o.Topic).With("--input", "whole").With("--key", string(r.Key))
	} else {
		o.Subjects.Key = schemas.SubjectRef{} // the command would refuse it
	}
	for _, h := range r.Headers {
		line = line.With("--header", h.Key+"="+string(h.Value))
	}
	if r.Dated() {
		line = line.With("--timestamp", records.TimeText(r.Time))
	}
	return o.withFlags(line)
}

func (o Produce) withFlags(line shell.Line) shell.Line {
	for _, flag := range [][2]string{
		{"--subject", o.Subjects.Value.Name},
		{"--message", o.Subjects.Value.Message},
		{"--key-subject", o.Subjects.Key.Name},
		{"--key-message", o.Subjects.Key.Message},
	} {
		if flag[1] != "" {
			line = line.With(flag[0], flag[1])
		}
	}
	if partition := o.partition(); partition != nil {
		line = line.With("--partition", strconv.Itoa(int(*partition)))
	}
	return line
}

// prepare implements Operation. A new record changes nothing that exists.
func (Produce) prepare(context.Context, Env) (Plan, error) { return Plan{}, nil }

// apply implements Operation. It waits until all replicas in sync have the record.
func (o Produce) apply(ctx context.Context, env Env) (Result, error) {
	spec := records.Produce{Topic: o.Topic, Partition: -1, Idempotent: true, Timeout: 10 * time.Second, FailsFast: true}
	if partition := o.partition(); partition != nil {
		spec.Partition = *partition
	}
	spec.IsWithoutKeys, spec.FirstKey = o.Record.Key == nil, o.Record.Key
	sample := recordio.NewSample(env.Client, o.Topic, recordio.SampleTimeout)
	spec.PartitionerOf = func(ctx context.Context, _ string) records.Partitioner {
		if o.Partitioner.IsLearned() {
			return o.Partitioner
		}
		return sample.Partitioner(ctx)
	}

	var warnings []string
	writer, err := sample.Writer(ctx, o.Subjects, func(text string) { warnings = append(warnings, human.Sentence(text)) })
	if err == nil {
		err = writer.Encode(ctx, &o.Record)
	}
	if err != nil {
		return Result{}, err
	}
	p, err := recordio.Producer(ctx, env.Client, spec)
	if err != nil {
		return Result{}, err
	}
	p.IdentifyAhead()
	p.Send(ctx, &o.Record)
	sum, err := p.Close(ctx)
	written := fmt.Sprintf("Written to %s/%d at offset %d.", o.Topic, sum.Last.Partition, sum.Last.Offset)
	return Result{Done: sentences(append([]string{written}, warnings...)...)}, err
}
