package recordio

import (
	"context"
	"fmt"
	"sync"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
)

// Writer returns the encoder of new records for a topic. With a subject, it first reads how the latest records name their schema.
func Writer(ctx context.Context, c *kclient.Client, topic string, of schemas.Subjects, warn func(string)) (*schemas.Writer, error) {
	const timeout = 5 * time.Second
	var sample []records.Record
	var unread error
	if of.HasName() && Decoder(c).Registry() != nil {
		sample, unread = latest(ctx, c, topic, timeout)
	}
	w, err := Decoder(c).NewWriter(ctx, topic, of, sample, warn)
	if err == nil && unread != nil {
		const text = "the id of the schema is written before the data, because the latest records of %s could not be compared: %v"
		warn(fmt.Sprintf(text, topic, unread))
	}
	return w, err
}

// EncodingCheck returns the check of new records for a topic. Without the permission to read the topic, it knows only the subjects.
func EncodingCheck(ctx context.Context, c *kclient.Client, topic string, warn func(string)) *schemas.EncodingCheck {
	read := sync.OnceValue(func() []records.Record {
		sample, _ := latest(ctx, c, topic, time.Second) // a warning is no reason to fail
		return sample
	})
	return &schemas.EncodingCheck{Decoder: Decoder(c), Topic: topic, Latest: read, Warn: warn}
}

// Offers returns the schemas for a new record of a topic.
func Offers(ctx context.Context, c *kclient.Client, topic string) schemas.Offers {
	timeout := 3 * time.Second
	if Decoder(c).Registry() == nil { // few topics have a schema then, and a broker that hangs must not delay each form
		timeout = time.Second
	}
	sample, unread := latest(ctx, c, topic, timeout)
	return Decoder(c).Offers(ctx, topic, sample, unread)
}

// latest returns the last few records of a topic, decoded. There are several, because some may be tombstones or mistakes.
func latest(ctx context.Context, c *kclient.Client, topic string, timeout time.Duration) (sample []records.Record, err error) {
	const count = 20
	spec := records.Spec{Topic: topic, Start: records.Start{Kind: records.StartLast, Last: count}, Partial: true}
	spec.LeaderWait = 300 * time.Millisecond // a write without a leader is refused at once
	tail, err := Tail(c, spec)
	if err != nil {
		return nil, err
	}
	ctx, cancel := security.WithTimeout(ctx, timeout)
	defer cancel()
	err = tail.Each(ctx, func(r records.Record) error {
		sample = append(sample, r)
		return nil
	})

	if len(sample) > 0 {
		return sample, nil
	}
	if ctx.Err() != nil {
		return nil, fmt.Errorf("no answer within %v", timeout)
	}
	return nil, err
}
