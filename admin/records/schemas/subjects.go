package schemas

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/security"
	"kdrill/internal/background"
)

// Registries differ: Confluent's returns long lists in pages, Karapace ignores the parameters for pages and has no
// check against all versions, and Apicurio does not list all schemas. The functions here work with each of them.

// Subject is a name under which a registry keeps the versions of a schema.
type Subject struct {
	Name    string
	Deleted bool              // softly, so it can be restored or deleted permanently
	Latest  *sr.SubjectSchema // the latest version, nil if it is unknown
	empty   bool              // it never had a version
}

const (
	pageSize     = 500 // schemas in an answer
	mostPages    = 200
	mostSingles  = 100 // schemas that are read one by one for a list
	singlesAtOne = 8
)

// Subjects returns all subjects by name, with the deleted ones.
func (g *Registry) Subjects(ctx context.Context) ([]Subject, error) {
	active, err := g.names(ctx, false)
	if err != nil {
		return nil, err
	}
	all, err := g.names(ctx, true)
	if err != nil {
		return nil, err
	}
	latest, err := g.latest(ctx)
	if err != nil {
		return nil, err
	}
	subjects := make([]Subject, 0, len(all))
	var unknown []*Subject
	for _, name := range all {
		subjects = append(subjects, Subject{Name: name, Deleted: !slices.Contains(active, name), Latest: latest[name]})
	}
	for i := range subjects {
		if s := &subjects[i]; s.Latest == nil && len(unknown) < mostSingles {
			unknown = append(unknown, s)
		}
	}
	g.readLatest(ctx, unknown)
	return slices.DeleteFunc(subjects, func(s Subject) bool { return s.empty }), nil
}

// Names returns the sorted names of the subjects that are not deleted.
func (g *Registry) Names(ctx context.Context) ([]string, error) { return g.names(ctx, false) }

// names returns the sorted names of the subjects. It reads pages until one has nothing new.
func (g *Registry) names(ctx context.Context, deleted bool) (all []string, err error) {
	seen := map[string]bool{}
	for range mostPages {
		before := len(all)
		page, err := call(ctx, g, func(ctx context.Context, c *sr.Client) ([]string, error) {
			params := []sr.Param{sr.Offset(before)}
			if deleted {
				params = append(params, sr.ShowDeleted)
			}
			return c.Subjects(sr.WithParams(ctx, params...))
		})
		if err != nil {
			return nil, err
		}
		for _, name := range page {
			if !seen[name] {
				seen[name] = true
				all = append(all, name)
			}
		}
		if len(all) == before {
			break
		}
	}
	slices.Sort(all)
	return all, nil
}

// latest returns the latest schemas by subject. It is empty if the registry does not list them.
func (g *Registry) latest(ctx context.Context) (map[string]*sr.SubjectSchema, error) {
	all := map[string]*sr.SubjectSchema{}
	for asked := 0; asked < mostPages*pageSize; {
		page, err := call(ctx, g, func(ctx context.Context, c *sr.Client) ([]sr.SubjectSchema, error) {
			return c.AllSchemas(sr.WithParams(ctx, sr.LatestOnly, sr.Offset(asked), sr.Limit(pageSize)))
		})
		if lacks(err) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		before := len(all)
		for i := range page {
			if s := &page[i]; all[s.Subject] == nil || all[s.Subject].Version < s.Version {
				all[s.Subject] = s
			}
		}
		if asked += len(page); len(page) < pageSize || len(all) == before {
			break
		}
	}
	return all, nil
}

// readLatest reads the latest versions one by one. Those that fail stay unknown. Karapace also lists subjects that only
// have a compatibility level; these are marked as empty.
func (g *Registry) readLatest(ctx context.Context, of []*Subject) {
	var all background.Group
	slots := make(chan struct{}, singlesAtOne)
	for _, s := range of {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			if found, err := g.newest(ctx, s); err == nil {
				s.Latest = &found
			} else {
				s.empty = isMissing(err) && !dangling(err, s.Name)
			}
		})
	}
	all.Wait()
}

// newest returns the latest version of a subject. For Confluent's registry, a deleted subject has no version "latest".
func (g *Registry) newest(ctx context.Context, s *Subject) (sr.SubjectSchema, error) {
	if !s.Deleted {
		return g.Version(ctx, s.Name, -1)
	}
	ctx = sr.WithParams(ctx, sr.ShowDeleted)
	numbers, err := ask(ctx, g, func(ctx context.Context, c *sr.Client) ([]int, error) { return c.SubjectVersions(ctx, s.Name) })
	if err != nil {
		return sr.SubjectSchema{}, err
	}
	return g.Version(ctx, s.Name, slices.Max(append(numbers, -1)))
}

// elsewhere reports whether an answer is about another context. If the default context lacks a schema, Confluent's
// registry searches all others for a subject of the same name. It does not if its URL selects a context.
func (g *Registry) elsewhere(subject string, found sr.SubjectSchema) bool {
	return ContextOf(subject) == "" && ContextOf(found.Subject) != "" && unqualified(found.Subject) == unqualified(subject) &&
		!strings.Contains(g.urls[g.last.Load()].Path, "/contexts/")
}

// dangling reports whether an error is about a schema to which the requested one refers. Apicurio's registry deletes such
// schemas, and can no longer return what refers to them.
func dangling(err error, subject string) bool {
	return isMissing(err) && strings.Contains(err.Error(), "artifact with ID '") && !strings.Contains(err.Error(), "'"+subject+"'")
}

// lacks reports whether an error means that the registry does not have a function of Confluent's API.
func lacks(err error) bool {
	refused, ok := errors.AsType[*sr.ResponseError](err)
	return ok && (refused.StatusCode == http.StatusNotFound && !isMissing(err) || refused.StatusCode == http.StatusMethodNotAllowed || refused.StatusCode == http.StatusNotImplemented)
}

// IsMissing reports whether an error means that a subject or version does not exist.
func IsMissing(err error) bool { return isMissing(err) }

// Registered is a version of a subject.
type Registered struct {
	sr.SubjectSchema
	Deleted bool   `json:"deleted,omitempty"` // softly
	Problem string `json:"problem,omitempty"` // why the schema is unknown, for example because it refers to one that is deleted
}

// Versions returns the versions of a subject, the newest first.
func (g *Registry) Versions(ctx context.Context, subject string) ([]Registered, error) {
	list := func(params ...sr.Param) ([]int, error) {
		return call(ctx, g, func(ctx context.Context, c *sr.Client) ([]int, error) {
			return c.SubjectVersions(sr.WithParams(ctx, params...), subject)
		})
	}
	active, err := list()
	if err != nil && !isMissing(err) { // all versions may be deleted
		return nil, err
	}
	numbers, err := list(sr.ShowDeleted)
	if err != nil {
		return nil, err
	}
	slices.Sort(numbers)
	slices.Reverse(numbers)
	all := make([]Registered, len(numbers))
	for i, number := range numbers {
		deleted := !slices.Contains(active, number)
		found, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (sr.SubjectSchema, error) {
			if deleted {
				ctx = sr.WithParams(ctx, sr.ShowDeleted)
			}
			return c.SchemaByVersion(ctx, subject, number)
		})
		problem := ""
		if dangling(err, subject) {
			problem, found = err.Error(), sr.SubjectSchema{Subject: subject, Version: number}
		} else if err != nil {
			return nil, err
		}
		all[i] = Registered{found, deleted, problem}
	}
	return all, nil
}

// Version returns a version of a subject, the latest for -1.
func (g *Registry) Version(ctx context.Context, subject string, version int) (sr.SubjectSchema, error) {
	found, err := call(ctx, g, func(ctx context.Context, c *sr.Client) (sr.SubjectSchema, error) {
		return c.SchemaByVersion(ctx, subject, version)
	})
	if g.elsewhere(subject, found) {
		return sr.SubjectSchema{}, &sr.ResponseError{StatusCode: http.StatusNotFound, ErrorCode: sr.ErrVersionNotFound.Code, Message: "only " + found.Subject + " has it"}
	}
	return found, err
}

// ReferencedBy returns the schemas that refer to a version, as "subject v3".
func (g *Registry) ReferencedBy(ctx context.Context, subject string, version int) (names []string, err error) {
	found, err := call(ctx, g, func(ctx context.Context, c *sr.Client) ([]sr.SubjectSchema, error) {
		return c.SchemaReferences(ctx, subject, version)
	})
	if lacks(err) {
		return nil, nil
	}
	for _, s := range found {
		names = append(names, fmt.Sprintf("%s v%d", s.Subject, s.Version))
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// AccessError is the error for a registry that does not answer, or refuses the user.
type AccessError struct {
	Err    error
	Advice string
}

func (e *AccessError) Error() string { return e.Err.Error() + "; " + e.Advice }
func (e *AccessError) Unwrap() error { return e.Err }

// call is [ask] with an error for users: it names the registry and says what to do.
func call[T any](ctx context.Context, g *Registry, question func(context.Context, *sr.Client) (T, error)) (T, error) {
	answer, err := ask(ctx, g, question)
	refused, answered := errors.AsType[*sr.ResponseError](err)
	_, noToken := errors.AsType[security.NoToken](err)
	switch {
	case err == nil || ctx.Err() != nil || noToken:
	case !answered:
		if _, isWrongURL := errors.AsType[wrongURLError](err); !notJSON(err) && !isWrongURL {
			const advice = "start it, or set another URL with --registry"
			if failed, ok := errors.AsType[*url.Error](err); ok { // the library's own text only repeats the URL
				err = failed
			}
			err = &AccessError{fmt.Errorf("the schema registry %s does not answer: %w", g, security.Cause(err)), advice}
		}
	case refused.StatusCode == http.StatusUnauthorized || refused.StatusCode == http.StatusForbidden:
		setting := "basic.auth.user.info"
		if g.usesToken {
			setting = "bearer.auth.*"
		}
		advice := "the login is " + setting + " in the file of --command-config"
		err = &AccessError{fmt.Errorf("the schema registry %s refuses this user: %w", g, err), advice}
	}
	return answer, err
}

// Ping sends a small request with the login.
func (g *Registry) Ping(ctx context.Context) error {
	_, err := call(ctx, g, func(ctx context.Context, c *sr.Client) ([]string, error) {
		return c.Subjects(sr.WithParams(ctx, sr.Limit(1)))
	})
	return err
}

// String returns the URLs of the registry, without logins.
func (g *Registry) String() string {
	all := make([]string, len(g.urls))
	for i, at := range g.urls {
		all[i] = at.URL.String()
	}
	return strings.Join(all, ",")
}

// Addresses returns the host of each URL, with its port if the URL has one.
func (g *Registry) Addresses() []string {
	all := make([]string, len(g.urls))
	for i, at := range g.urls {
		all[i] = at.Host
	}
	return all
}

// Before returns the version before another one.
func (g *Registry) Before(ctx context.Context, subject string, version int) (int, error) {
	numbers, err := call(ctx, g, func(ctx context.Context, c *sr.Client) ([]int, error) { return c.SubjectVersions(ctx, subject) })
	best := 0
	for _, n := range numbers {
		if n < version {
			best = max(best, n)
		}
	}
	if err == nil && best == 0 {
		err = fmt.Errorf("%s has no version before %d", subject, version)
	}
	return best, err
}
