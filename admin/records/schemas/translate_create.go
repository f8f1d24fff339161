package schemas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/sr"
)

// changes are those in the target's registry for one schema of the source. They are undone if a step fails: a second attempt would
// accept half a subject as it is.
type changes struct {
	subjects []string
	levels   []string // subjects that have got a level of their own
	versions []addedVersion
}

type addedVersion struct {
	subject   string
	number    int
	isDeleted bool // in the source
}

// copySubject copies the subject of a schema. It registers the versions in their order, so that the latest one is that of the source.
func (t *Translator) copySubject(ctx context.Context, s sr.SubjectSchema, to string) (err error) {
	if t.created == nil {
		t.created = map[string]bool{}
	}
	t.created[to] = true
	t.pending.subjects = append(t.pending.subjects, to)

	versions := []Registered{{SubjectSchema: s}}
	if s.Subject != "" { // some registries do not name the subjects of an id
		if versions, err = t.From.registry.Versions(ctx, s.Subject); err != nil {
			return err
		}
		if err := t.copyLevel(ctx, s.Subject, to); err != nil {
			return err
		}
	}

	latest := 0
	for _, v := range slices.Backward(versions) {
		if v.Deleted {
			continue
		}
		if latest, err = t.copyVersion(ctx, v, to, latest); err != nil {
			return fmt.Errorf("version %d: %w", v.Version, err)
		}
	}
	return nil
}

func (t *Translator) copyLevel(ctx context.Context, from, to string) error {
	level, err := t.From.registry.Compatibility(ctx, from)
	if err != nil {
		return err
	}
	current, err := t.To.registry.Compatibility(ctx, to)
	isSame := err == nil && current.Name == level.Name && (current.Own || !level.Own)
	if isSame {
		return nil
	}

	if err := t.To.registry.SetCompatibility(ctx, to, level.Name); err != nil {
		return err
	}
	if !current.Own {
		t.pending.levels = append(t.pending.levels, to)
	}
	return nil
}

// copyVersion makes a version the latest one of a subject in the target, and returns its number there.
func (t *Translator) copyVersion(ctx context.Context, v Registered, subject string, latest int) (int, error) {
	if v.Problem != "" {
		return 0, errors.New(v.Problem)
	}
	translated, _, err := t.withReferences(ctx, v.SubjectSchema, subject)
	if err != nil {
		return 0, err
	}

	added, err := t.register(ctx, subject, translated)
	if err == nil && added.Version < latest { // the target takes it for an earlier version, as when it normalizes schemas
		if _, err = t.To.registry.Delete(ctx, subject, []int{added.Version}, false); err != nil {
			return 0, err
		}
		t.pending.versions = slices.DeleteFunc(t.pending.versions, func(v addedVersion) bool {
			return v.subject == subject && v.number == added.Version
		})
		added, err = t.register(ctx, subject, translated)
	}
	return added.Version, err
}

// registerDeleted adds a version that the source has deleted softly, and that a record still needs. [Translator.finish] deletes it, too.
func (t *Translator) registerDeleted(ctx context.Context, subject string, s sr.Schema) (sr.SubjectSchema, error) {
	added, err := t.register(ctx, subject, s)
	for i, v := range t.pending.versions {
		if v.subject == subject && v.number == added.Version {
			t.pending.versions[i].isDeleted = true
		}
	}
	return added, err
}

// register adds a version to a subject that this copy has created.
func (t *Translator) register(ctx context.Context, subject string, s sr.Schema) (sr.SubjectSchema, error) {
	added, err := t.To.registry.Register(ctx, subject, s)
	if errors.Is(err, errConflict) { // the source had another level at that time
		added, err = t.registerUnchecked(ctx, subject, s)
	}
	if v := (addedVersion{subject: subject, number: added.Version}); v.number > 0 && !slices.Contains(t.pending.versions, v) {
		t.pending.versions = append(t.pending.versions, v)
	}
	return added, err
}

// registerUnchecked switches off the subject's check of compatibility for one version.
func (t *Translator) registerUnchecked(ctx context.Context, subject string, s sr.Schema) (sr.SubjectSchema, error) {
	target := t.To.registry
	level, err := target.Compatibility(ctx, subject)
	if err == nil {
		err = target.SetCompatibility(ctx, subject, "NONE")
	}
	if err != nil {
		return sr.SubjectSchema{}, fmt.Errorf("%w, and the level cannot be lifted for it: %w", errConflict, err)
	}

	added, err := target.Register(ctx, subject, s)
	if !level.Own {
		level.Name = ""
	}
	if failed := target.SetCompatibility(context.WithoutCancel(ctx), subject, level.Name); failed != nil {
		err = errors.Join(err, fmt.Errorf("subject %s keeps the level NONE: %w", subject, failed))
	}
	return added, err
}

// finish deletes the added versions that the source has deleted, or after a failure all of them. Each is deleted before those that it
// refers to. The deletions are soft, so an id that the target knew before stays readable.
func (t *Translator) finish(ctx context.Context, failure error) error {
	ctx = context.WithoutCancel(ctx)
	done := t.pending
	t.pending = changes{}

	var left error
	for _, v := range slices.Backward(done.versions) {
		if failure == nil && !v.isDeleted {
			continue
		}
		if _, err := t.To.registry.Delete(ctx, v.subject, []int{v.number}, false); err != nil {
			const text = "%s v%d is left in the target's registry: %w; remove it with kdrill schema delete"
			left = fmt.Errorf(text, v.subject, v.number, err)
			break
		}
	}
	if failure == nil || left != nil {
		return errors.Join(failure, left)
	}

	for _, subject := range done.levels {
		if err := t.To.registry.SetCompatibility(ctx, subject, ""); !isMissing(err) {
			left = cmp.Or(left, err)
		}
	}
	for _, subject := range done.subjects {
		delete(t.created, subject)
	}
	return errors.Join(failure, left)
}
