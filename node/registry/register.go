package registry

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/node/registry/compat"
)

// posted returns the parsed schema in the body of a request.
func (r *registry) posted(q request) (*version, error) {
	var body struct {
		Schema            string
		SchemaType        string
		References        []sr.SchemaReference
		ID, Version       int
		Metadata, RuleSet map[string]any
	}
	if err := q.decode(&body); err != nil {
		return nil, err
	}
	v := &version{Subject: q.subject(), Schema: body.Schema, References: body.References}
	switch {
	case v.Type.UnmarshalText([]byte(body.SchemaType)) != nil:
		return nil, refuse(invalidSchema, "Invalid schema type %s: use AVRO, PROTOBUF or JSON.", body.SchemaType)
	case strings.TrimSpace(body.Schema) == "":
		return nil, refuse(invalidSchema, "Empty schema")
	case hasContent(body.Metadata) || hasContent(body.RuleSet):
		return nil, refuse(notPermitted, "kdrill's schema registry does not support metadata and rules: leave them out.")
	case body.ID > 0 || body.Version > 0:
		return nil, refuse(notPermitted, "kdrill's schema registry cannot import schemas: leave out id and version.")
	case len(record(v.key(), v).Value) > mostSchema:
		return nil, errTooLarge
	}
	for i, reference := range v.References {
		target, err := r.state.find(reference.Subject, reference.Version, reference.Version != latest)
		if err != nil {
			return nil, refuse(invalidSchema, "Invalid schema: it refers to version %d of %s, which does not exist", reference.Version, reference.Subject)
		}
		v.References[i].Version = target.Version
	}
	parsed, err := r.state.parse(q.Context(), v)
	if err != nil {
		return nil, refuse(invalidSchema, "Invalid schema: %v", err)
	}
	v.Schema = parsed.Text
	return v, nil
}

// hasContent reports whether an object has a field that is not empty. Some clients send empty ones.
func hasContent(object map[string]any) bool {
	for _, value := range object {
		if !slices.Contains([]string{"<nil>", "[]", "map[]", ""}, fmt.Sprint(value)) {
			return true
		}
	}
	return false
}

// lookUp returns the newest version of a subject that has the posted schema.
func (r *registry) lookUp(q request) (*version, error) {
	asked, err := r.posted(q)
	if err != nil {
		return nil, err
	}
	return r.match(q, asked, q.flag("deleted"))
}

func (r *registry) match(q request, asked *version, deleted bool) (*version, error) {
	all := r.state.versions(asked.Subject, deleted)
	if len(all) == 0 {
		return nil, noSubject(asked.Subject)
	}
	for _, v := range slices.Backward(all) {
		if r.state.same(q.Context(), v, asked) {
			return v, nil
		}
	}
	return nil, refuse(schemaNotFound, "Schema not found")
}

// registering answers for a known schema without waiting for other changes. So a new producer can start while the brokers are unavailable.
func (r *registry) registering(q request) (any, error) {
	if known, err := r.reading(r.asSchema(r.lookUp))(q); err == nil && !known.(version).Deleted {
		return known, nil
	}
	return r.writing(r.register)(q)
}

func checkSubject(subject string) error {
	const longest = 1000
	switch {
	case strings.HasPrefix(subject, ":."):
		return refuse(invalidSubject, "kdrill's schema registry does not support contexts: use a subject without the prefix ':.'")
	case len(subject) > longest || !utf8.ValidString(subject) || strings.ContainsFunc(subject, unicode.IsControl):
		return refuse(invalidSubject, "The subject is not valid: use up to %d bytes of UTF-8, without control characters.", longest)
	}
	return nil
}

func (r *registry) register(q request) (change, error) {
	if err := checkSubject(q.subject()); err != nil {
		return change{}, err
	}
	v, err := r.posted(q)
	if err != nil {
		return change{}, err
	}
	if known, err := r.match(q, v, false); err == nil {
		return change{answer: *known}, nil
	}
	if problems := r.problems(q, v, r.earlier(v.Subject)); problems != nil {
		return change{}, refuse(http.StatusConflict, "Schema being registered is incompatible with an earlier schema for subject %q, details: [%s]", v.Subject, strings.Join(problems, "; "))
	}
	v.Version, v.ID, v.GUID = 1, r.state.lastID+1, v.guid()
	var replaced []*kgo.Record
	versions, bytes := 0, len(v.Schema)
	for other := range r.state.all(true) {
		versions, bytes = versions+1, bytes+len(other.Schema)
		if other.Subject == v.Subject {
			v.Version = other.Version + 1
		}
		if !r.state.same(q.Context(), other, v) {
			continue
		}
		v.ID, v.GUID, v.Schema = other.ID, other.GUID, other.Schema
		if other.Subject == v.Subject && len(r.state.referrers(other.Subject, other.Version)) == 0 { // it was deleted softly
			replaced = append(replaced, record(other.key(), nil))
		}
	}
	if versions >= mostVersions || bytes > mostBytes {
		return change{}, refuse(notPermitted, "The registry is full: it keeps up to %d versions with %d MiB. Delete some permanently.", mostVersions, mostBytes>>20)
	}
	return change{*v, append([]*kgo.Record{record(v.key(), v)}, replaced...)}, nil
}

// earlier returns the versions with which a new one must be compatible.
func (r *registry) earlier(subject string) []*version {
	all := r.state.versions(subject, false)
	if strings.HasSuffix(r.levelOf(subject), "_TRANSITIVE") {
		return all
	}
	return all[max(0, len(all)-1):]
}

// problems returns why the level of a subject does not allow a schema after other versions. It stops at the newest version with problems.
func (r *registry) problems(q request, v *version, earlier []*version) (all []string) {
	level := r.levelOf(v.Subject)
	if level == "NONE" {
		return nil
	}
	for _, old := range slices.Backward(earlier) {
		parsed, err := r.state.parse(q.Context(), old)
		if err != nil {
			return []string{fmt.Sprintf("kdrill cannot judge this change, because it cannot parse version %d: %v", old.Version, err)}
		}
		if !strings.HasPrefix(level, "FORWARD") {
			for _, p := range compat.Problems(v.parsed, parsed) {
				all = append(all, fmt.Sprintf("the new schema cannot read records of version %d (%s): %s", old.Version, level, p))
			}
		}
		if !strings.HasPrefix(level, "BACKWARD") {
			for _, p := range compat.Problems(parsed, v.parsed) {
				all = append(all, fmt.Sprintf("version %d cannot read records of the new schema (%s): %s", old.Version, level, p))
			}
		}
		if all != nil {
			break
		}
	}
	return all
}

func (r *registry) testCompatibility(q request) (any, error) {
	earlier := r.earlier(q.subject())
	if q.PathValue("version") != "" {
		number, err := q.number()
		if err != nil {
			return nil, err
		}
		switch old, err := r.state.find(q.subject(), number, false); {
		case err == nil:
			earlier = []*version{old}
		case number != latest:
			return nil, refuse(versionNotFound, "Version %d not found.", number)
		}
	}
	v, err := r.posted(q)
	if err != nil {
		return nil, err
	}
	problems := r.problems(q, v, earlier)
	answer := map[string]any{"is_compatible": problems == nil}
	if q.flag("verbose") {
		answer["messages"] = append([]string{}, problems...)
	}
	return answer, nil
}

func (r *registry) levelOf(subject string) string {
	return cmp.Or(r.state.levels[subject], r.state.levels[""], r.level)
}
