package schemas

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
)

// Levels are the compatibility levels of registries.
var Levels = []string{"NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"}

// Level is the compatibility level that applies to a subject.
type Level struct {
	Name    string
	Own     bool   // it is set for the subject
	Context string // whose level applies, such as :.eu:; empty for the subject's own level and the global one
}

// Compatibility returns the level that applies to a subject. An empty subject stands for the global level.
func (g *Registry) Compatibility(ctx context.Context, subject string) (Level, error) {
	if subject != "" {
		if name, err := g.level(ctx, subject); !isMissing(err) && !lacks(err) {
			return Level{Name: name, Own: err == nil}, err
		}
	}
	return g.Inherited(ctx, subject)
}

// Inherited returns the level that applies to a subject without a level of its own.
func (g *Registry) Inherited(ctx context.Context, subject string) (Level, error) {
	in := ContextOf(subject)
	if in == "" {
		name, err := g.level(ctx, sr.GlobalSubject)
		return Level{Name: name}, err
	}
	if in != subject {
		if name, err := g.level(ctx, in); !isMissing(err) {
			return Level{Name: name, Context: in}, err
		}
	}
	// In Confluent's registry, the level at /config only applies to the default context.
	name, err := g.level(sr.WithParams(ctx, sr.DefaultToGlobal), globalContext)
	if isMissing(err) {
		return g.Inherited(ctx, "")
	}
	return Level{Name: name}, err
}

// globalContext has the level for contexts without one. Older registries answer for it with their configured default.
const globalContext = ":.__GLOBAL:"

func (g *Registry) level(ctx context.Context, subject string) (string, error) {
	found, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (sr.CompatibilityResult, error) {
		found := c.Compatibility(ctx, subject)[0]
		return found, found.Err
	})
	return found.Level.String(), err
}

// Source returns where a level is set, in words.
func (l Level) Source() string {
	switch {
	case l.Own:
		return "set for this subject"
	case l.Context != "":
		return "the level of context " + l.Context
	}
	return "the global level"
}

// ContextOf returns the context of a subject, such as :.eu:, or an empty text for the default context.
func ContextOf(subject string) string {
	if in := contextOf(subject); in != ":.:" {
		return in
	}
	return ""
}

// SetCompatibility sets the level of a subject, or the global one for an empty subject. An empty level removes the
// subject's own setting.
func (g *Registry) SetCompatibility(ctx context.Context, subject, level string) error {
	_, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (struct{}, error) {
		if level == "" {
			return struct{}{}, c.ResetCompatibility(ctx, subject)[0].Err
		}
		var to sr.CompatibilityLevel
		if err := to.UnmarshalText([]byte(level)); err != nil {
			return struct{}{}, err
		}
		return struct{}{}, c.SetCompatibility(ctx, sr.SetCompatibility{Level: to}, subject)[0].Err
	})
	return err
}

// IncompatibleError is the error for a schema that a subject does not accept.
type IncompatibleError struct {
	Subject  string
	Problems []string // from the registry
}

// Error implements error.
func (e IncompatibleError) Error() string {
	why := "the registry does not say why"
	if len(e.Problems) > 0 {
		why = strings.Join(e.Problems, "; ")
	}
	return "the schema is incompatible with " + e.Subject + ": " + why
}

// Check returns an [IncompatibleError] if a subject does not accept a schema. A new subject accepts every schema.
func (g *Registry) Check(ctx context.Context, subject string, s sr.Schema) error {
	check := func(version int) (sr.CheckCompatibilityResult, error) {
		return call(ctx, g, func(ctx context.Context, c *sr.Client) (sr.CheckCompatibilityResult, error) {
			return c.CheckCompatibility(sr.WithParams(ctx, sr.Verbose), subject, version, s)
		})
	}
	const all, latest = -2, -1
	result, err := check(all)
	if lacks(err) { // then the check against the latest version includes the others if the level demands it
		result, err = check(latest)
	}
	switch {
	case isMissing(err):
		return nil
	case err != nil || result.Is:
		return adviseOnImports(err, s)
	}
	return adviseOnImports(IncompatibleError{subject, result.Messages}, s)
}

// Find returns the version of a subject that has a schema, and false if there is none.
func (g *Registry) Find(ctx context.Context, subject string, s sr.Schema) (sr.SubjectSchema, bool, error) {
	found, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (sr.SubjectSchema, error) {
		return c.LookupSchema(ctx, subject, s)
	})
	if isMissing(err) || g.elsewhere(subject, found) {
		return sr.SubjectSchema{}, false, nil
	}
	return found, err == nil, adviseOnImports(err, s)
}

var errConflict = errors.New("it is incompatible with an earlier version")

// Register adds a schema to a subject and returns its version.
func (g *Registry) Register(ctx context.Context, subject string, s sr.Schema) (sr.SubjectSchema, error) {
	id, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (int, error) {
		return c.RegisterSchema(ctx, subject, s, -1, -1)
	})
	if refused, ok := errors.AsType[*sr.ResponseError](err); ok && refused.StatusCode == http.StatusConflict {
		err = fmt.Errorf("%w: %s", errConflict, refused.Error())
	}
	if err != nil {
		return sr.SubjectSchema{}, adviseOnImports(err, s)
	}
	found, _, err := g.Find(ctx, subject, s)
	found.ID = id
	return found, err
}

// Delete deletes versions of a subject, or the whole subject if there are none. Permanent deletion needs a soft one
// before.
func (g *Registry) Delete(ctx context.Context, subject string, versions []int, permanent bool) (deleted []int, err error) {
	how := sr.DeleteHow(permanent)
	if len(versions) == 0 {
		return call(ctx, g, func(ctx context.Context, c *sr.Client) ([]int, error) { return c.DeleteSubject(ctx, subject, how) })
	}
	for _, version := range slices.Sorted(slices.Values(versions)) {
		if _, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (struct{}, error) {
			return struct{}{}, c.DeleteSchema(ctx, subject, version, how)
		}); err != nil {
			return deleted, err
		}
		deleted = append(deleted, version)
	}
	return deleted, nil
}
