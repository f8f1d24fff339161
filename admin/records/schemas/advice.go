package schemas

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// subjectTimeout is the longest time by which the registry may delay a command that does not need it.
const subjectTimeout = 400 * time.Millisecond

// EncodingCheck warns once of each way in which new records are encoded differently from those of their topic. A key with other
// bytes is another key, even if a tail shows the same text. It belongs to one goroutine.
type EncodingCheck struct {
	Decoder *Decoder
	Topic   string
	// Latest returns the records as for [Decoder.NewWriter]. It is only called if a record gives a reason to compare.
	Latest func() []records.Record
	Warn   func(string)

	hasKey, hasPlainKey, hasPlainValue bool // such a record was checked
}

// Check examines an encoded record before it is sent.
func (c *EncodingCheck) Check(ctx context.Context, r *records.Record) {
	if r.Key != nil && !c.hasKey {
		c.hasKey = true
		if warning := cmp.Or(c.numberWarning(r), c.versionWarning(ctx, r)); warning != "" {
			c.Warn(warning)
		}
	}
	if c.Decoder.registry == nil {
		return
	}

	var plain []func(*records.Record) part
	if !c.hasPlainKey && c.isPlain(keyOf(r)) {
		c.hasPlainKey = true
		plain = append(plain, keyOf)
	}
	if !c.hasPlainValue && c.isPlain(valueOf(r)) {
		c.hasPlainValue = true
		plain = append(plain, valueOf)
	}
	if plain != nil {
		c.warnOfPlain(ctx, plain)
	}
}

func (c *EncodingCheck) isPlain(p part) bool {
	if *p.data == nil || p.as.JSON != nil || lengthOfID(*p.data) > 0 {
		return false
	}
	return !slices.ContainsFunc(p.record.Headers, p.isSchemaHeader) && !c.Decoder.formatOf(c.Topic, p.kind).HasValues()
}

func (c *EncodingCheck) warnOfPlain(ctx context.Context, parts []func(*records.Record) part) {
	latest := c.Latest()
	ctx, cancel := context.WithTimeout(ctx, subjectTimeout)
	defer cancel()

	var kinds, flags []string
	for _, partOf := range parts {
		if subject := c.subjectInUse(ctx, latest, partOf); subject != "" {
			p := partOf(&records.Record{})
			kinds = append(kinds, p.kind+"s")
			flags = append(flags, p.flag("subject")+" "+shell.Quote(subject))
		}
	}
	if kinds != nil {
		const text = "%s has a schema for its %s, but these are written as plain text, " +
			"which consumers with the registry cannot read: add %s"
		c.Warn(fmt.Sprintf(text, c.Topic, human.And(kinds), strings.Join(flags, " ")))
	}
}

// subjectInUse returns the schema of the topic's keys or values, or "". The name of a subject only counts while there are none.
func (c *EncodingCheck) subjectInUse(ctx context.Context, latest []records.Record, partOf func(*records.Record) part) string {
	sample, exists := newestWithSchema(latest, partOf)
	switch {
	case exists && sample.as.JSON != nil && sample.kind == "value":
		return cmp.Or(SubjectOf(sample.as.Schema), withoutType(sample.as.Schema))
	case exists && sample.as.JSON != nil:
		return withoutType(sample.as.Schema)
	case areAllPlain(latest, partOf):
		return ""
	}

	subject := partOf(&records.Record{Topic: c.Topic}).subject()
	if _, err := c.Decoder.registry.version(ctx, subject, -1); err != nil {
		return ""
	}
	return subject
}

// withoutType returns orders-value v3 for the name orders-value v3, Avro.
func withoutType(name string) string {
	name, _, _ = strings.Cut(name, ",")
	return name
}

// areAllPlain reports whether there are keys or values, and none of them has a schema.
func areAllPlain(latest []records.Record, partOf func(*records.Record) part) bool {
	return slices.ContainsFunc(latest, func(r records.Record) bool { return *partOf(&r).data != nil }) && !hasSchema(latest, partOf)
}

func (c *EncodingCheck) numberWarning(r *records.Record) string {
	if _, err := javaNumber(longBytes).encode(r.Key); err != nil {
		return ""
	}
	kind, isUsual := usualNumber(c.Latest(), keyOf)
	if !isUsual {
		return ""
	}
	data, err := kind.encode(r.Key)
	if err != nil {
		return ""
	}
	const text = `the keys of %s are binary numbers (%s), but %s is written as text, which is another key: ` +
		`use --input json with "key_base64": %q`
	return fmt.Sprintf(text, c.Topic, kind, r.Key, base64.StdEncoding.EncodeToString(data))
}

// versionWarning compares the ids of schemas at the beginning of keys.
func (c *EncodingCheck) versionWarning(ctx context.Context, r *records.Record) string {
	size := lengthOfID(r.Key)
	if size == 0 || c.Decoder.registry == nil {
		return ""
	}
	latest := slices.DeleteFunc(slices.Clone(c.Latest()), func(old records.Record) bool {
		return old.Value == nil || old.KeyAs.JSON == nil || lengthOfID(old.Key) == 0
	})
	other := slices.IndexFunc(latest, func(old records.Record) bool { return !bytes.HasPrefix(old.Key, r.Key[:size]) })
	if other < 0 || slices.ContainsFunc(latest, func(old records.Record) bool { return bytes.Equal(old.Key, r.Key) }) {
		return ""
	}

	own := c.Decoder.value(ctx, keyOf(&records.Record{Topic: c.Topic, Key: r.Key}), 0)
	used := withoutType(latest[other].KeyAs.Schema)
	const text = "%s has keys with %s, but these are written with %s. Another version is another key, also for a tombstone: " +
		"use --key-subject %s"
	return fmt.Sprintf(text, c.Topic, used, cmp.Or(withoutType(own.Schema), "another schema"), shell.Quote(used))
}
