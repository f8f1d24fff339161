// Package compat parses schemas, and decides whether a reader with one schema can read the records of a writer with another.
//
// It gives the verdicts of Confluent's schema registry. For Avro, they are those of Apache's library for Java. A change that it cannot
// judge counts as a problem. [Parse] builds a model of a schema, [Problems] compares two models, and an [Identity] recognizes a schema
// after its model was dropped.
//
// Schemas are untrusted input: their depth is limited, and all work ends with its context. A [Schema] is safe for concurrent use.
package compat

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/records/schemas"
	"kdrill/admin/records/schemas/codecs"
)

// Schema is a parsed schema. It is immutable.
type Schema struct {
	Type     sr.SchemaType
	Text     string // as a registry returns it: JSON has no spaces
	Identity Identity

	// Invalid is the first mistake for which Confluent's registry refuses the schema. Earlier releases of kdrill have stored such
	// schemas, so they can still be compared.
	Invalid error

	avro  *avroType
	proto protoreflect.FileDescriptor
	json  *jsonSchema

	references []codecs.Reference
}

// Parse parses a schema. Each reference must follow those that it refers to.
func Parse(ctx context.Context, kind sr.SchemaType, text string, references []codecs.Reference) (*Schema, error) {
	s := &Schema{Type: kind, Text: text, references: references}
	var err error
	switch kind {
	case sr.TypeAvro:
		err = s.parseAvro(ctx, references)
	case sr.TypeProtobuf:
		err = s.parseProtobuf(ctx, references)
	default:
		err = s.parseJSON(ctx, references)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Digest is a hash of a schema, or of a part of it.
type Digest [sha256.Size]byte

func digestOf(text string) Digest { return sha256.Sum256([]byte(text)) }

// Identity is what remains of a schema without its notation. For Avro, it includes the referenced types.
type Identity struct {
	form       Digest
	options    Digest // of the custom options of Protobuf; zero if there are none
	descriptor bool   // the schema is a serialized descriptor of Protobuf
}

// Equal reports whether two schemas of one type differ only in their notation.
func (i Identity) Equal(other Identity) bool {
	if i.descriptor == other.descriptor {
		return i == other
	}
	// A descriptor has custom options as bytes, which cannot be compared with a text.
	var none Digest
	return i.form == other.form && (i.options == none) == (other.options == none)
}

// Outline returns a hash that is the same for equal schemas, and differs for most others. It needs no references, so it is much cheaper
// than [Parse]. It is zero for a text that cannot be read.
func Outline(kind sr.SchemaType, text string) Digest {
	if kind == sr.TypeProtobuf {
		return outlineProtobuf(text)
	}
	tree, _, err := decode(text, kind)
	switch {
	case err != nil:
		return Digest{}
	case kind == sr.TypeAvro:
		return outlineAvro(tree)
	}
	return digestOf(asJSON(tree))
}

// mostProblems limits the result of [Problems].
const mostProblems = 20

// Problems returns why a reader cannot read all records of a writer, nothing if it can.
func Problems(ctx context.Context, reader, writer *Schema) (texts []string) {
	work := &budget{ctx: ctx}
	var problems []mismatch
	switch {
	case reader.Type != writer.Type:
		return []string{fmt.Sprintf("the reader uses %s, the writer %s", schemas.TypeName(reader.Type), schemas.TypeName(writer.Type))}
	case reader.Type == sr.TypeAvro:
		problems = avroProblems(work, reader.avro, writer.avro)
	case reader.Type == sr.TypeProtobuf:
		problems = protobufProblems(reader.proto, writer.proto)
	default:
		problems = jsonProblems(work, reader.json, writer.json)
	}
	if work.exhausted {
		problems = cannotJudge("#", "the schemas are too complex")
	}
	for _, p := range firstProblems(problems) {
		texts = append(texts, p.String())
	}
	return texts
}

// mismatch is a problem with the path of its place. The path is empty for the whole schema.
type mismatch struct{ at, text string }

func (m mismatch) String() string {
	if m.at == "" {
		return m.text
	}
	return m.at + ": " + m.text
}

func firstProblems(problems []mismatch) []mismatch {
	return problems[:min(len(problems), mostProblems)]
}

func problem(at, format string, args ...any) []mismatch {
	return []mismatch{{at, fmt.Sprintf(format, args...)}}
}

func cannotJudge(at, why string) []mismatch {
	return problem(at, "kdrill cannot judge this change, because %s", why)
}

// below returns the path of a part. It shortens long paths, so that deep schemas need no quadratic memory.
func below(at, part string) string {
	const longest = 300
	path := at + "/" + part
	if len(path) > longest {
		return "..." + path[len(path)-longest:]
	}
	return path
}

// The limits of a schema.
const (
	mostDepth     = 200       // levels of nesting in a text
	mostRecursion = 5000      // levels of nesting through names and references
	mostSteps     = 2_000_000 // of one walk; alternatives could otherwise take exponential time
)

var (
	errTooDeep    = fmt.Errorf("it is nested more than %d levels deep", mostDepth)
	errTooComplex = errors.New("it is too complex: use fewer nested unions and references")
)

// budget limits a recursive walk over schemas.
type budget struct {
	ctx       context.Context
	steps     int
	depth     int
	exhausted bool
}

// spend reports whether the walk may take more steps.
func (b *budget) spend(steps int) bool {
	b.steps += steps
	if b.steps > mostSteps || b.ctx.Err() != nil {
		b.exhausted = true
	}
	return !b.exhausted
}

// enter reports whether the walk may descend a level. If so, the caller must call leave.
func (b *budget) enter() bool {
	if b.depth >= mostRecursion {
		b.exhausted = true
	}
	if !b.spend(1) {
		return false
	}
	b.depth++
	return true
}

func (b *budget) leave() { b.depth-- }

// mistakes keeps the first mistake in a schema, while its parser continues.
type mistakes struct{ first error }

func (m *mistakes) reject(format string, args ...any) {
	if m.first == nil {
		m.first = fmt.Errorf(format, args...)
	}
}
