package schemas

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/security"
)

const (
	patience   = 5 * time.Second // for a request to the registry
	mostAnswer = 16 << 20        // bytes
)

// Registry is a schema registry. It may have several URLs, and the one that answered last is tried first.
type Registry struct {
	urls  []security.URL
	opts  []sr.ClientOpt
	http  *http.Client
	token string
	last  atomic.Int32

	transport http.RoundTripper
	usesToken bool
}

// newRegistry returns a registry without connecting to it. warn is called as in [security.Settings.TLSTo].
func newRegistry(r security.Server, warn func(string)) (*Registry, error) {
	urls, err := r.RegistryURLs()
	if err != nil {
		return nil, err
	}
	transport := r.Transport(warn)
	g := Registry{urls: urls, http: &http.Client{Transport: bounded{transport}, Timeout: patience}, token: r.Token}
	g.transport = transport
	g.usesToken = r.Token != "" || r.NewToken != nil
	g.opts = []sr.ClientOpt{sr.HTTPClient(g.http)}
	if r.Token != "" {
		g.opts = append(g.opts, sr.BearerToken(r.Token))
	}
	return &g, nil
}

func (g *Registry) client(at security.URL) (*sr.Client, error) {
	opts := append(slices.Clip(g.opts), sr.URLs(at.String()))
	if at.Login != nil {
		password, _ := at.Login.Password()
		opts = append(opts, sr.BasicAuth(at.Login.Username(), password))
	}
	return sr.NewClient(opts...)
}

// awaitToken waits for the registry's token, if it needs one. That time does not count as the registry's.
func (g *Registry) awaitToken(ctx context.Context) error {
	return security.AwaitToken(ctx, g.transport)
}

// ask tries the URLs in turn until one answers. As in Java's client, a server error counts as no answer.
func ask[T any](ctx context.Context, g *Registry, question func(context.Context, *sr.Client) (T, error)) (answer T, err error) {
	if err := g.awaitToken(ctx); err != nil {
		return answer, err
	}
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	first := int(g.last.Load())
	for i := range g.urls {
		at := (first + i) % len(g.urls)
		client, failed := g.client(g.urls[at])
		if failed != nil {
			return answer, failed
		}
		until, _ := ctx.Deadline()
		one, stop := context.WithTimeout(ctx, time.Until(until)/time.Duration(len(g.urls)-i)) // leave time for the others
		answer, err = question(one, client)
		stop()
		if answered(err) {
			g.last.Store(int32(at))
			return answer, g.misplaced(ctx, g.urls[at], err)
		}
	}
	return answer, err
}

func answered(err error) bool {
	refused, ok := errors.AsType[*sr.ResponseError](err)
	if !ok {
		return err == nil || notJSON(err)
	}
	return refused.StatusCode < 500 && refused.StatusCode != http.StatusRequestTimeout && refused.StatusCode != http.StatusTooManyRequests
}

func notJSON(err error) bool {
	_, ok := errors.AsType[*json.SyntaxError](err)
	return ok
}

// isMissing reports whether a registry's error means that a subject, version or schema does not exist.
func isMissing(err error) bool {
	refused, ok := errors.AsType[*sr.ResponseError](err)
	return ok && refused.StatusCode == http.StatusNotFound && refused.ErrorCode > 40400 && refused.ErrorCode < 40500
}

// apicurioPaths are the paths of Confluent's API in Apicurio's registry, newest first.
var apicurioPaths = []string{"/apis/ccompat/v7", "/apis/ccompat/v6"}

// misplaced explains an answer that cannot come from a registry: the URL lacks a path, has a wrong one, or belongs to
// another server.
func (g *Registry) misplaced(ctx context.Context, at security.URL, err error) error {
	refused, _ := errors.AsType[*sr.ResponseError](err)
	strange := notJSON(err) || refused != nil && refused.StatusCode == http.StatusNotFound && !isMissing(err)
	if !strange || g.isRegistry(ctx, at) {
		return err
	}
	for _, path := range append([]string{""}, apicurioPaths...) {
		other := *at.URL
		other.Path, other.RawPath = path, ""
		if path == "" && strings.Trim(at.Path, "/") == "" {
			continue
		}
		if g.isRegistry(ctx, security.URL{URL: &other, Login: at.Login}) {
			return wrongURLError{fmt.Errorf("%s is not the URL of the schema registry: write %s", at, &other)}
		}
	}
	return wrongURLError{fmt.Errorf("%s is not the URL of a schema registry, whose port usually is 8081", at)}
}

// wrongURLError is the error for a server that answers, but has no registry at the user's URL.
type wrongURLError struct{ error }

func (g *Registry) isRegistry(ctx context.Context, at security.URL) bool {
	client, err := g.client(at)
	if err == nil {
		_, err = client.Subjects(sr.WithParams(ctx, sr.Limit(1)))
	}
	return err == nil
}

// origin identifies the schema of a record. Ids are unique within a context of the registry, which is part of the
// subject.
type origin struct {
	id            int
	guid, subject string
	apicurio      string // the kind of an id of Apicurio's own API
}

func (o origin) String() string {
	if o.apicurio == "" {
		return "schema " + o.identifier()
	}
	return o.identifier()
}

// identifier returns the id, with its kind if Apicurio has several.
func (o origin) identifier() string {
	return strings.TrimSpace(o.apicurio + " " + cmp.Or(o.guid, fmt.Sprint(o.id)))
}

// find returns a schema, and its subject and version if the registry knows them.
func (g *Registry) find(ctx context.Context, o origin) (found sr.SubjectSchema, err error) {
	if o.guid != "" {
		found, err = ask(ctx, g, func(ctx context.Context, c *sr.Client) (sr.SubjectSchema, error) { return c.SchemaByGUID(ctx, o.guid) })
	} else {
		found, err = ask(ctx, g, o.byID)
		if isMissing(err) && o.subject != "" { // some registries only find ids within their subject
			o.subject = ""
			found, err = ask(ctx, g, o.byID)
		}
		found.ID = o.id
	}
	if err != nil || found.Subject != "" {
		return found, err
	}
	used, failed := ask(ctx, g, o.versions) // not every registry supports this
	if len(used) == 0 && (failed == nil || isMissing(failed)) {
		used, _ = ask(sr.WithParams(ctx, sr.ShowDeleted), g, o.versions) // the subject has the context of the references
	}
	if len(used) > 0 {
		best := used[max(0, slices.IndexFunc(used, func(v sr.SubjectVersion) bool { return unqualified(v.Subject) == o.subject }))]
		found.Subject, found.Version = best.Subject, best.Version
	}
	return found, nil
}

// versions returns the versions that have the schema.
func (o origin) versions(ctx context.Context, c *sr.Client) ([]sr.SubjectVersion, error) {
	if o.guid == "" {
		return c.SchemaVersionsByID(o.scoped(ctx), o.id)
	}
	ids, err := c.SchemaIDsByGUID(ctx, o.guid)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	return c.SchemaVersionsByID(sr.InContext(ctx, ids[0].Context), ids[0].ID)
}

func (o origin) scoped(ctx context.Context) context.Context {
	if o.subject == "" {
		return ctx
	}
	return sr.WithParams(ctx, sr.Subject(o.subject))
}

// byID is like [sr.Client.SchemaByID], but also returns subject, version and GUID.
func (o origin) byID(ctx context.Context, c *sr.Client) (found sr.SubjectSchema, err error) {
	err = c.Do(o.scoped(ctx), http.MethodGet, fmt.Sprintf("/schemas/ids/%d", o.id), nil, &found)
	return found, err
}

// unqualified returns a subject without its context, which is a prefix between colons.
func unqualified(subject string) string { return subject[len(contextOf(subject)):] }

func contextOf(subject string) string {
	if strings.HasPrefix(subject, ":.") {
		if end := strings.IndexByte(subject[1:], ':'); end > 0 {
			return subject[:end+2]
		}
	}
	return ""
}

const mostReferences = 200

// references returns all schemas that a schema needs, ordered so that each follows the ones that it refers to. As in Confluent's
// AbstractSchemaProvider, the first reference with a name supplies it.
func (g *Registry) references(ctx context.Context, of sr.SubjectSchema) ([]codecs.Reference, error) {
	var all []codecs.Reference
	seen := map[string]bool{}
	var add func(parent sr.SubjectSchema) error
	add = func(parent sr.SubjectSchema) error {
		for _, r := range parent.References {
			if seen[r.Name] {
				continue
			}
			if seen[r.Name] = true; len(seen) > mostReferences {
				return fmt.Errorf("it refers to more than %d others", mostReferences)
			}
			found, err := g.referred(ctx, parent.Subject, r)
			if err != nil {
				return err
			}
			if err := add(found); err != nil {
				return err
			}
			all = append(all, codecs.Reference{Name: r.Name, Text: found.Schema.Schema})
		}
		return nil
	}
	err := add(of)
	return all, err
}

// referred returns the version to which a schema of the subject parent refers. It may be deleted softly: old records still need it.
func (g *Registry) referred(ctx context.Context, parent string, r sr.SchemaReference) (sr.SubjectSchema, error) {
	if r.Version != -1 { // the latest version is never a deleted one
		ctx = sr.WithParams(ctx, sr.ShowDeleted)
	}
	subject := inContextOf(parent, r.Subject)
	found, err := g.version(ctx, subject, r.Version)
	if err != nil {
		return found, fmt.Errorf("it refers to %s v%d: %w", r.Subject, r.Version, err)
	}
	if contextOf(found.Subject) == "" {
		found.Subject = subject
	}
	return found, nil
}

// inContextOf returns the subject of a reference. Without a context of its own, it has that of the schema that refers to it.
func inContextOf(parent, subject string) string {
	if contextOf(subject) != "" {
		return subject
	}
	return contextOf(parent) + subject
}

func (g *Registry) version(ctx context.Context, subject string, version int) (sr.SubjectSchema, error) {
	return ask(ctx, g, func(ctx context.Context, c *sr.Client) (sr.SubjectSchema, error) {
		return c.SchemaByVersion(ctx, subject, version)
	})
}

// bounded limits the size of an answer.
type bounded struct{ http.RoundTripper }

func (b bounded) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := b.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = struct {
			io.Reader
			io.Closer
		}{io.LimitReader(answer.Body, mostAnswer), answer.Body}
	}
	return answer, err
}
