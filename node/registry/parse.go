package registry

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/node/registry/compat"
)

const (
	// workTimeout limits the parsing of one schema, and the comparison of two.
	workTimeout = 10 * time.Second
	// largeSource is the size from which schemas are parsed one at a time. The parser of Protobuf needs about 100 times this size.
	largeSource = 256 << 10
)

var errTooSlow = fmt.Errorf("kdrill could not parse it within %s: split it into smaller schemas", workTimeout)

// source collects the references of a schema, each after its own ones.
type source struct {
	references []codecs.Reference
	bytes      int
	seen       map[sr.SchemaReference]bool
}

func (s *source) addReferences(from *state, v *version) error {
	s.bytes += len(v.Schema)
	if s.bytes > mostSource {
		return fmt.Errorf("it has more than %d MiB with its references", mostSource>>20)
	}
	for _, reference := range v.References {
		if s.seen[reference] {
			continue
		}
		s.seen[reference] = true
		if len(s.seen) > mostReferences {
			return fmt.Errorf("it refers to more than %d others", mostReferences)
		}
		target, err := from.find(reference.Subject, reference.Version, true)
		if err != nil {
			return missingReference(reference)
		}
		if err := s.addReferences(from, target); err != nil {
			return err
		}
		s.references = append(s.references, codecs.Reference{Name: reference.Name, Text: target.Schema})
	}
	return nil
}

// parse parses the schema of a version, and notes its identity. The caller must not hold the lock.
func (r *registry) parse(ctx context.Context, v *version) (parsed *compat.Schema, err error) {
	err = r.withSource(ctx, v, r.parsingLarge, func(ctx context.Context, references []codecs.Reference) (err error) {
		parsed, err = compat.Parse(ctx, v.Type, v.Schema, references)
		return err
	})
	if err != nil {
		return nil, err
	}
	v.hashes.identity.Store(new(parsed.Identity)) // a copy, so that the model can be freed
	return parsed, nil
}

// convertProtobuf returns a Protobuf schema as a descriptor in base64, or as text. The caller must not hold the lock.
func (r *registry) convertProtobuf(ctx context.Context, v *version, wantsDescriptor bool) (string, error) {
	if _, isDescriptor := protobuf.DecodeDescriptor(v.Schema); isDescriptor == wantsDescriptor {
		return v.Schema, nil
	}
	if known := v.hashes.converted.Load(); known != nil {
		return *known, nil
	}
	var converted string
	err := r.withSource(ctx, v, r.convertingLarge, func(ctx context.Context, references []codecs.Reference) error {
		parsed, err := compat.Parse(ctx, v.Type, v.Schema, references)
		switch {
		case err != nil:
		case wantsDescriptor:
			converted, err = parsed.Serialized()
		default:
			converted, err = parsed.Printed(ctx)
		}
		return err
	})
	switch {
	case err == nil:
		v.hashes.converted.Store(&converted)
	case !wantsDescriptor:
		return v.Schema, nil // a stored schema always stays readable, and most clients understand a descriptor
	}
	return converted, err
}

// withSource calls a parser with the references of a version and with a deadline. For a large source, it first takes a semaphore.
func (r *registry) withSource(
	ctx context.Context, v *version, large chan struct{}, parse func(context.Context, []codecs.Reference) error,
) error {
	from := source{seen: map[sr.SchemaReference]bool{}}
	r.mu.Lock()
	err := from.addReferences(&r.state, v)
	r.mu.Unlock()
	if err != nil {
		return err
	}
	if from.bytes >= largeSource {
		select {
		case large <- struct{}{}:
			defer func() { <-large }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()
	err = parse(ctx, from.references)
	if errors.Is(err, context.DeadlineExceeded) {
		return errTooSlow
	}
	return err
}
