package schemas

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
	"kdrill/internal/background"
)

// Translator gives copied records the ids that their schemas have in the registry of another cluster. An id only means something in its
// own registry. It is not safe for concurrent use.
type Translator struct {
	From, To *Decoder
	// Create is called before a subject is copied to the target's registry, and reports whether to do that now. Without it, a missing
	// subject is an error.
	Create func(ctx context.Context, subject string) (bool, error)
	// KeepsIDs accepts records whose ids cannot be translated, because a registry is unknown.
	KeepsIDs bool

	targets map[translation]*schema
	copying int             // depth of references
	created map[string]bool // subjects in the target
	pending changes         // for the current schema
}

// translation identifies a schema of the source, and the usual subject of the target topic.
type translation struct {
	origin
	subject string
}

// UnknownRegistryError is the error for a record with the id of a schema, if the registry of a cluster is unknown.
type UnknownRegistryError struct{ Side string }

func (e UnknownRegistryError) Error() string {
	return "it has the id of a schema, which may mean another one in the target, and the registry of the " + e.Side + " is unknown"
}

// IsNeeded reports whether the clusters may have different registries. One URL proves nothing: the login or a tunnel may select the
// registry.
func (t *Translator) IsNeeded() bool {
	from, to := t.From.registry, t.To.registry
	if from == nil || to == nil {
		return !t.KeepsIDs
	}
	return from != to
}

// Translate changes the ids of a decoded record of the source for a topic of the target. The data after an id stays the same.
func (t *Translator) Translate(ctx context.Context, r *records.Record, topic string) error {
	for _, p := range [...]part{keyOf(r), valueOf(r)} {
		if err := t.translate(ctx, p, topic); err != nil {
			return fmt.Errorf("the %s: %w", p.kind, err)
		}
	}
	return nil
}

func (t *Translator) translate(ctx context.Context, p part, topic string) error {
	if *p.data == nil {
		return nil
	}
	from, data, isFramed := p.unwrap()
	if p.as.IsLong {
		return t.checkLong(ctx, from)
	}
	if t.From.registry != nil {
		if source := t.From.apicurio(ctx, p); source != nil {
			return t.checkApicurio(ctx, p, source)
		}
	}
	key := translation{from, topic + "-" + p.kind}
	switch {
	case !isFramed:
		return nil
	case t.From.registry == nil:
		return t.checkUnknownSource(ctx, p, key)
	}

	source := t.From.schema(ctx, from)
	switch {
	case source.isAbsent():
		return t.checkUnknownID(ctx, p, key, data)
	case source.err != nil:
		return source.err
	case p.as.JSON == nil && p.kind == "key" && !source.fits(data): // binary data whose beginning happens to be a known id
		return nil
	case t.To.registry == nil:
		return UnknownRegistryError{"target"}
	}
	target, err := t.targetOf(ctx, key, source)
	if err != nil || target == nil {
		return err
	}
	return p.wrap(target, data)
}

// checkUnknownSource returns an error if a reader of the target may use a schema for data that begins like an id.
func (t *Translator) checkUnknownSource(ctx context.Context, p part, key translation) error {
	switch {
	case t.To.registry == nil && p.hasLikelyID(key.id):
		return UnknownRegistryError{"source and of the target"}
	case t.To.registry == nil, t.inTarget(ctx, key).isAbsent():
		return nil
	}
	return UnknownRegistryError{"source"}
}

// hasLikelyID reports whether an id is more than the beginning of binary data, if no registry can confirm it. Registries count their
// ids up from 1, or from 100,001 in Confluent Cloud. Keys with the size of a long or a UUID often begin with zeros, and a record whose
// key has a schema usually has one in its value, too.
func (p part) hasLikelyID(id int) bool {
	const maxID, uuidBytes = 10_000_000, 16
	if at, _, _ := p.inHeader(); at >= 0 {
		return true
	}
	isBinaryKey := p.kind == "key" && (len(*p.data) == longBytes || len(*p.data) == uuidBytes)
	return id > 0 && id <= maxID && !isBinaryKey
}

func (s *schema) fits(data []byte) bool {
	_, _, err := s.Decode(data)
	return err == nil
}

// equals reports whether two schemas are known to have the same texts.
func (s *schema) equals(other *schema) bool {
	return s.err == nil && other.err == nil && s.source == other.source && slices.Equal(s.references, other.references)
}

// inTarget returns the schema that a reader of the target would use if the record kept its id.
func (t *Translator) inTarget(ctx context.Context, key translation) *schema {
	from := key.origin
	from.subject = key.subject
	return t.To.schema(ctx, from)
}

// hasOneURL reports whether the clusters may share a registry.
func (t *Translator) hasOneURL() bool {
	return t.To.registry != nil && t.From.registry.String() == t.To.registry.String()
}

// checkLong returns an error if 8 bytes only count as a number because their schema could not be fetched.
func (t *Translator) checkLong(ctx context.Context, from origin) error {
	if t.From.registry == nil || from.id == 0 || t.From.longs.areUsual(from.subject) {
		return nil
	}
	if source := t.From.schema(ctx, from); !source.isAbsent() {
		return source.err
	}
	return nil
}

// checkApicurio returns an error unless an id of Apicurio's own API means the same in the target.
func (t *Translator) checkApicurio(ctx context.Context, p part, source *layout) error {
	if t.hasOneURL() && source.registered != nil {
		if target := t.To.apicurio(ctx, p); target != nil && target.registered != nil {
			isBinary := source.registered.isAbsent() && target.registered.isAbsent()
			if isBinary || source.registered.equals(target.registered) {
				return nil
			}
		}
	}
	return errors.New("it has one of Apicurio's own ids, which kdrill cannot translate for another registry")
}

// checkUnknownID accepts data that begins like an id which the source's registry lacks, unless the target would read it with a schema.
// The source may have deleted the schema for good, or may hide it from this login.
func (t *Translator) checkUnknownID(ctx context.Context, p part, key translation, data []byte) error {
	if t.To.registry == nil {
		return nil
	}
	switch target := t.inTarget(ctx, key); {
	case target.isAbsent():
		return nil
	case target.err != nil:
		return target.err
	case p.kind == "key" && !target.fits(data):
		return nil
	default:
		return fmt.Errorf("the source's registry does not have %s, and the target would read it as %s", key.origin, target.name)
	}
}

// targetOf returns the same schema in the target's registry. It returns nil if the id stays, or a dry run would create the schema.
func (t *Translator) targetOf(ctx context.Context, key translation, source *schema) (*schema, error) {
	if target, isKnown := t.targets[key]; isKnown {
		return target, nil
	}
	found, err := t.From.registry.find(ctx, key.origin)
	if err != nil {
		return nil, err
	}
	subjects := []string{key.subject, found.Subject}
	if found.Subject != "" && unqualified(found.Subject) != key.origin.subject { // another naming strategy, or a shared subject
		slices.Reverse(subjects)
	}

	var target *schema
	keepsID := t.hasOneURL() && source.equals(t.inTarget(ctx, key)) && !t.wouldCreate(ctx, subjects[0])
	if !keepsID {
		defer background.DelayExit()() // or half a subject stays in the target's registry
		same, err := t.findOrCopy(ctx, found, subjects)
		if err == nil {
			err = t.checkContext(ctx, same, key.subject)
		}
		if err = t.finish(ctx, err); err != nil {
			return nil, fmt.Errorf("its schema %s: %w", source.name, err)
		}
		if same.ID > 0 {
			target = &schema{id: same.ID, guid: same.GUID, Codec: source.Codec}
		}
	}

	if t.targets == nil {
		t.targets = map[translation]*schema{}
	}
	t.targets[key] = target
	return target, nil
}

func (t *Translator) wouldCreate(ctx context.Context, subject string) bool {
	if t.Create == nil {
		return false
	}
	_, err := t.To.registry.Version(ctx, subject, -1)
	return isMissing(err)
}

// checkContext returns an error if readers of a subject get another schema for an id. Each context of a registry has its own ids.
func (t *Translator) checkContext(ctx context.Context, same sr.SubjectSchema, subject string) error {
	if ContextOf(same.Subject) == "" {
		return nil
	}
	read, err := t.To.registry.find(ctx, origin{id: same.ID, subject: subject})
	if err == nil && read.Schema.Schema != same.Schema.Schema {
		const text = "the target's registry has it in %s, but its id %d means another schema for readers of %s"
		return fmt.Errorf(text, same.Subject, same.ID, subject)
	}
	return err
}

// findOrCopy returns a schema of the source from the target's registry. It belongs under the first subject, but the others will do, too.
// The result is zero if a dry run would create it.
func (t *Translator) findOrCopy(ctx context.Context, s sr.SubjectSchema, subjects []string) (sr.SubjectSchema, error) {
	subject := subjects[0]
	translated, isComplete, err := t.withReferences(ctx, s, subject)
	if err != nil || !isComplete {
		return sr.SubjectSchema{}, err
	}
	if t.wouldCreate(ctx, subject) && !t.created[subject] {
		if creates, err := t.Create(ctx, subject); !creates || err != nil {
			return sr.SubjectSchema{}, err
		}
		if err := t.copySubject(ctx, s, subject); err != nil {
			return sr.SubjectSchema{}, fmt.Errorf("create subject %s in the target's registry: %w", subject, err)
		}
	}

	// In another context, the same references would lead to other schemas.
	subjects = slices.DeleteFunc(slices.Clone(subjects), func(name string) bool {
		return name == "" || len(s.References) > 0 && ContextOf(name) != ContextOf(subject)
	})
	if t.created[subject] {
		subjects = subjects[:1]
	}
	if found, exists, err := t.findIn(ctx, subjects, translated); exists || err != nil {
		return found, err
	}
	if t.created[subject] && t.isDeleted(ctx, s) {
		return t.registerDeleted(ctx, subject, translated)
	}
	if found, exists, err := t.findIn(sr.WithParams(ctx, sr.ShowDeleted), subjects, translated); exists || err != nil {
		return found, err
	}

	if _, err = t.To.registry.Version(ctx, subject, -1); isMissing(err) {
		return sr.SubjectSchema{}, fmt.Errorf("the target's registry has no subject %s: to copy it, too, add --create", subject)
	}
	const text = "%s in the target's registry has only other schemas, and a new version could affect its producers: " +
		"add this one with kdrill schema register"
	return sr.SubjectSchema{}, errors.Join(err, fmt.Errorf(text, subject))
}

// findIn returns a schema from the first of the target's subjects that has it.
func (t *Translator) findIn(ctx context.Context, subjects []string, s sr.Schema) (found sr.SubjectSchema, exists bool, err error) {
	for _, subject := range subjects {
		if found, exists, err = t.To.registry.Find(ctx, subject, s); exists || err != nil {
			break
		}
	}
	return found, exists, err
}

// isDeleted reports whether the source has deleted a version softly.
func (t *Translator) isDeleted(ctx context.Context, s sr.SubjectSchema) bool {
	if s.Subject == "" {
		return false
	}
	_, err := t.From.registry.Version(ctx, s.Subject, s.Version)
	return isMissing(err)
}

// withReferences returns a schema for a subject of the target that refers to the versions there, unless a dry run would create one of
// them.
func (t *Translator) withReferences(ctx context.Context, of sr.SubjectSchema, subject string) (_ sr.Schema, isComplete bool, err error) {
	s := of.Schema
	t.copying++
	defer func() { t.copying-- }()
	if t.copying > mostReferences {
		return s, false, fmt.Errorf("it refers to more than %d others", mostReferences)
	}

	s.References = slices.Clone(s.References)
	for i, r := range s.References {
		referred, err := t.From.registry.referred(ctx, of.Subject, r)
		if err == nil {
			referred, err = t.findOrCopy(ctx, referred, []string{inContextOf(subject, r.Subject)})
		}
		if err != nil || referred.ID == 0 {
			return s, false, err
		}
		s.References[i].Version = referred.Version
	}
	return s, true, nil
}
