package schemas

import (
	"context"
	"fmt"
)

// restore gives a printed key or value the id that its schema has in this registry, and reports whether that is done. Otherwise it was
// edited, and must be encoded with the named schema.
//
// Another registry may number the versions of a subject differently. So a version counts only if it reads the bytes as the printed JSON.
func (d *Decoder) restore(ctx context.Context, p part) (isDone bool, err error) {
	from, was, isFramed := p.unwrap()
	if !p.as.IsPrinted || !isFramed || len(*p.data) == 0 {
		return false, nil
	}
	message := RefOf(p.as.Schema).Message
	reads := func(s *schema) bool {
		text, kind, err := s.Decode(was)
		return err == nil && kind == message && equal(beforeEdit(s.Codec, was, text, p.as.JSON), p.as.JSON)
	}
	named, _, notFound := d.find(ctx, p.as.Schema, p.subject())
	if notFound == nil && reads(named) {
		return true, p.wrap(named, was)
	}

	for _, s := range d.versionsOf(ctx, SubjectOf(p.as.Schema)) {
		switch {
		case !reads(s):
		case notFound == nil && s.id == from.id: // the user may have changed the name
			const text = "its bytes have the schema %s, not %s: correct %s_schema, or remove %[3]s_base64 to encode it again"
			return false, fmt.Errorf(text, s.name, named.name, p.kind)
		default:
			return true, p.wrap(s, was)
		}
	}

	const advice = "add its schema with kdrill schema register, or use kdrill copy --create"
	if isMissing(notFound) {
		return false, fmt.Errorf("%w; %s", notFound, advice)
	}
	if notFound != nil {
		return false, notFound
	}
	if _, _, err := named.Decode(was); err != nil {
		return false, fmt.Errorf("its bytes do not fit %s: %s; to encode it again, remove %s_base64", named.name, advice, p.kind)
	}
	return false, nil
}

// versionsOf returns the usable versions of a subject, the latest first. It reads them once.
func (d *Decoder) versionsOf(ctx context.Context, subject string) []*schema {
	d.mu.Lock()
	defer d.mu.Unlock()
	if all, isRead := d.versions[subject]; isRead || subject == "" {
		return all
	}

	asking, stop := context.WithTimeout(ctx, patience)
	defer stop()
	registered, _ := d.registry.Versions(asking, subject) // the caller reports the named version
	var all []*schema
	for _, v := range registered {
		if s, err := d.compile(asking, subject, v.SubjectSchema); err == nil && !v.Deleted && v.Problem == "" {
			all = append(all, s)
		}
	}
	if d.versions == nil {
		d.versions = map[string][]*schema{}
	}
	d.versions[subject] = all
	return all
}
