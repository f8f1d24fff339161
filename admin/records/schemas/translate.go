package schemas

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

// Translator gives copied records the ids that their schemas have in the registry of another cluster. An id only means something in its
// own registry. It is not safe for concurrent use.
type Translator struct {
	From, To *Decoder
	// Create is called before a subject is copied to the target's registry, and reports whether to do that now. Without it, a missing
	// subject is an error.
	Create func(ctx context.Context, subject string) (bool, error)
	// KeepsIDs accepts records whose ids cannot be translated, because one of the registries is unknown.
	KeepsIDs bool

	targets map[translation]*schema
	copying int // depth of references
}

// translation identifies a schema of the source, and the usual subject of the target topic.
type translation struct {
	origin
	subject string
}

// UnknownRegistryError is the error for a record with the id of a schema, if the registry of one cluster is unknown.
type UnknownRegistryError struct{ Side string }

func (e UnknownRegistryError) Error() string {
	return "it has the id of a schema, which may mean another one in the target, and the registry of the " + e.Side + " is unknown"
}

// IsNeeded reports whether the clusters may have different registries.
func (t *Translator) IsNeeded() bool {
	from, to := t.From.registry, t.To.registry
	if from == nil || to == nil {
		return from != to && !t.KeepsIDs
	}
	return from.String() != to.String()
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
	if *p.data == nil || p.as.IsLong {
		return nil
	}
	if t.From.registry != nil && t.From.apicurio(ctx, p) != nil {
		return errors.New("it has one of Apicurio's own ids, which kdrill cannot translate for another registry")
	}
	from, data, isFramed := p.unwrap()
	switch {
	case !isFramed:
		return nil
	case t.From.registry == nil:
		if _, isMissing := errors.AsType[missingError](t.To.schema(ctx, from).err); isMissing { // no reader can mistake it
			return nil
		}
		return UnknownRegistryError{"source"}
	}

	source := t.From.schema(ctx, from)
	if _, isMissing := errors.AsType[missingError](source.err); isMissing { // binary data that looks like an id
		return nil
	}
	switch {
	case source.err != nil:
		return source.err
	case p.as.JSON == nil && p.kind == "key": // the same, if its beginning happens to be a known id
		return nil
	case t.To.registry == nil:
		return UnknownRegistryError{"target"}
	}
	target, err := t.targetOf(ctx, translation{from, topic + "-" + p.kind}, source)
	if err != nil || target == nil {
		return err
	}
	return p.wrap(target, data)
}

// targetOf returns the same schema in the target's registry, or nil if a dry run would create it.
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
	same, err := t.findOrCopy(ctx, found, subjects)
	if err != nil {
		return nil, fmt.Errorf("its schema %s: %w", source.name, err)
	}

	var target *schema
	if same.ID > 0 {
		target = &schema{id: same.ID, guid: same.GUID, Codec: source.Codec}
	}
	if t.targets == nil {
		t.targets = map[translation]*schema{}
	}
	t.targets[key] = target
	return target, nil
}

// findOrCopy returns a schema of the source from the target's registry. It belongs under the first subject, but the others will do, too.
// The result is zero if a dry run would create it.
func (t *Translator) findOrCopy(ctx context.Context, s sr.SubjectSchema, subjects []string) (sr.SubjectSchema, error) {
	translated, isComplete, err := t.withReferences(ctx, s.Schema)
	if err != nil || !isComplete {
		return sr.SubjectSchema{}, err
	}
	subject := subjects[0]
	_, err = t.To.registry.Version(ctx, subject, -1)
	if isMissing(err) && t.Create != nil {
		if creates, err := t.Create(ctx, subject); !creates || err != nil {
			return sr.SubjectSchema{}, err
		}
		if err := t.copySubject(ctx, s.Subject, subject); err != nil {
			return sr.SubjectSchema{}, fmt.Errorf("create subject %s in the target's registry: %w", subject, err)
		}
		return t.To.registry.Register(ctx, subject, translated) // the source may have deleted this version
	}

	for _, candidate := range slices.DeleteFunc(slices.Clone(subjects), func(name string) bool { return name == "" }) {
		if found, exists, err := t.To.registry.Find(ctx, candidate, translated); exists || err != nil {
			return found, err
		}
	}
	if isMissing(err) {
		return sr.SubjectSchema{}, fmt.Errorf("the target's registry has no subject %s: to copy it, too, add --create", subject)
	}
	const text = "%s in the target's registry has only other schemas, and a new version could affect its producers: " +
		"add this one with kdrill schema register"
	return sr.SubjectSchema{}, errors.Join(err, fmt.Errorf(text, subject))
}

// withReferences returns a schema that refers to the versions in the target's registry, unless a dry run would create one of them.
func (t *Translator) withReferences(ctx context.Context, s sr.Schema) (_ sr.Schema, isComplete bool, err error) {
	if t.copying++; t.copying > mostReferences {
		return s, false, fmt.Errorf("it refers to more than %d others", mostReferences)
	}
	defer func() { t.copying-- }()

	s.References = slices.Clone(s.References)
	for i, r := range s.References {
		referred, err := t.From.registry.Version(ctx, r.Subject, r.Version)
		if err == nil {
			referred, err = t.findOrCopy(ctx, referred, []string{r.Subject})
		}
		if err != nil || referred.ID == 0 {
			return s, false, err
		}
		s.References[i].Version = referred.Version
	}
	return s, true, nil
}

// copySubject registers the versions of a subject in their order, so that the latest one is the same as in the source.
func (t *Translator) copySubject(ctx context.Context, from, to string) error {
	if from == "" { // the source's registry does not name the subjects of an id
		return nil
	}
	versions, err := t.From.registry.Versions(ctx, from)
	if err != nil {
		return err
	}
	level, err := t.From.registry.Compatibility(ctx, from)
	if err != nil {
		return err
	}
	if inherited, err := t.To.registry.Inherited(ctx, to); err != nil || level.Own || inherited.Name != level.Name {
		if err := t.To.registry.SetCompatibility(ctx, to, level.Name); err != nil {
			return err
		}
	}

	for _, v := range slices.Backward(versions) {
		if v.Deleted || v.Problem != "" {
			continue
		}
		translated, _, err := t.withReferences(ctx, v.Schema)
		if err == nil {
			_, err = t.To.registry.Register(ctx, to, translated)
		}
		if err != nil {
			return fmt.Errorf("version %d: %w", v.Version, err)
		}
	}
	return nil
}
