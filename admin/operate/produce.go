package operate

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/internal/shell"
)

// Produce writes one record.
type Produce struct {
	Topic     string
	Partition *int32         // nil: chosen by key, or any
	Record    records.Record // key, value, headers and time; without a time, the time of writing
}

// Line implements Operation.
func (o Produce) Line() shell.Line {
	input, text := "json", string(o.Record.Draft(false))
	if r := o.Record; r.Key == nil && r.Headers == nil && r.Time.IsZero() && r.Value != nil && r.KeyAs.JSON == nil && r.ValueAs.JSON == nil {
		input, text = "whole", string(r.Value)
	}
	line := shell.Command("printf %s "+shell.Quote(text)+" | kdrill produce", o.Topic).With("--input", input)
	if o.Partition != nil {
		line = line.With("--partition", strconv.Itoa(int(*o.Partition)))
	}
	return line
}

// Plan implements Operation. A new record changes nothing that exists.
func (o Produce) Plan(*admin.Snapshot) (Plan, error) { return Plan{}, nil }

// Do implements Operation. It waits until all replicas in sync have the record.
func (o Produce) Do(ctx context.Context, c *kclient.Client) (string, error) {
	spec := records.Produce{Topic: o.Topic, Partition: -1, Idempotent: true, Timeout: 10 * time.Second}
	if o.Partition != nil {
		spec.Partition = *o.Partition
	}
	if err := c.EncodeFor(ctx, o.Topic, &o.Record); err != nil {
		return "", err
	}
	p, err := c.Producer(ctx, spec)
	if err != nil {
		return "", err
	}
	p.Send(ctx, o.Record)
	sum, err := p.Close(ctx)
	return fmt.Sprintf("Written to %s/%d at offset %d.", o.Topic, sum.Last.Partition, sum.Last.Offset), err
}
