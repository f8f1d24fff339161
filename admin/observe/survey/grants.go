package survey

import (
	"context"
	"errors"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/optional"
	"kdrill/admin/security/access"
)

const (
	// stoppedLately is how long the end of some work makes each survey read the ACLs.
	stoppedLately = 5 * time.Minute
	// fruitlessEvery is the interval for a cluster without an authorizer, and a login that may not read the ACLs.
	fruitlessEvery = 30 * time.Minute
	// mostPrincipals limits each list of a grant.
	mostPrincipals = 50
)

// grants returns who may write and read each topic and group, and when that was read. A console reads the ACLs at its start, and
// then only after some work has stopped, or after a request has failed.
func (r *reader) grants(writes []admin.Writes) ([]admin.Grant, time.Time) {
	isKnown := !r.cluster.Observed.IsZero() && !r.before.GrantsAt.IsZero()
	wasFruitless := len(r.before.Grants) == 0 && r.now.Sub(r.before.GrantsAt) < fruitlessEvery
	if isKnown && (wasFruitless || !r.hasWorkStopped(writes)) {
		r.keepGaps(admin.Denied)
		return r.before.Grants, r.before.GrantsAt
	}
	if len(r.cluster.Topics) == 0 {
		return nil, time.Time{}
	}
	list, err := r.readACLs()
	if err != nil {
		if _, isOff := errors.AsType[*optional.OffError](err); isOff {
			return nil, r.now
		}
		r.noteGap(admin.Denied, "ACLs", err)
		if !kclient.Refused(err) {
			return nil, time.Time{}
		}
		return nil, r.now
	}
	rules := rulesByResource{}
	for _, rule := range list {
		rules[rule.Resource] = append(rules[rule.Resource], rule)
	}
	areWildcardsIgnored := r.worksDespiteWildcards(rules, writes)
	var all []admin.Grant
	add := func(resourceType, name, operation string) {
		key := admin.GrantKey{Type: resourceType, Name: name, Operation: operation}
		grant := rules.grant(key)
		grant.IsUnguarded = grant.IsUnguarded || areWildcardsIgnored && rules.hasOnlyOtherWildcards(key)
		all = append(all, r.continueGrant(grant))
	}
	for i := range r.cluster.Groups {
		add(access.Group, r.cluster.Groups[i].ID, access.Read)
	}
	for _, t := range r.cluster.Topics {
		add(access.Topic, t.Name, access.Read)
		add(access.Topic, t.Name, access.Write)
	}
	return all, r.now
}

// confirmDeniedWrites watches the topics that seem to have stopped for lack of an ACL. Their timestamps may only be old.
func (r *reader) confirmDeniedWrites(ctx context.Context, s *admin.Survey) {
	suspects := selectWrites(s.Writes, func(w *admin.Writes) bool {
		grant, isKnown := s.Grant(admin.GrantKey{Type: access.Topic, Name: w.Topic, Operation: access.Write})
		mayBeDenied := isKnown && (len(grant.Allowed) == 0 || len(grant.Denied)+len(grant.Lost) > 0)
		quiet := r.now.Sub(w.QuietSince())
		seemsQuiet := w.DatedAt.Equal(r.now) && quiet >= admin.SuspectAfter && quiet < time.Hour
		return mayBeDenied && seemsQuiet
	})
	suspects = r.within(suspects, mostExamined)
	r.confirmQuiet(ctx, suspects, max(confirmQuietFor, admin.CommitsWithin-r.watchedFor(suspects)))
}

func (r *reader) hasWorkStopped(writes []admin.Writes) bool {
	hasPaused := func(w admin.Writes) bool {
		quiet := r.now.Sub(w.QuietSince())
		return w.DatedEnd == w.End && quiet >= admin.SuspectAfter && quiet < stoppedLately
	}
	hasStopped := func(g admin.Group) bool { return hasWaited(&g, stoppedLately) }
	blamesACLs := func(f admin.Finding) bool { return f.Kind == admin.Denied || f.Kind == admin.Refused && f.Stopped }
	return slices.ContainsFunc(writes, hasPaused) || slices.ContainsFunc(r.cluster.Groups, hasStopped) ||
		slices.ContainsFunc(r.cluster.Judgement.Findings, blamesACLs)
}

// worksWithoutACL reports whether a topic or group without any rule is in use. Brokers hide allow.everyone.if.no.acl.found.
func (r *reader) worksWithoutACL(s *admin.Survey) bool {
	isUnguarded := func(resourceType, name, operation string) bool {
		grant, _ := s.Grant(admin.GrantKey{Type: resourceType, Name: name, Operation: operation})
		return grant.IsUnguarded
	}
	isWritten := func(w admin.Writes) bool {
		return r.hasNewRecords(&w) && isUnguarded(access.Topic, w.Topic, access.Write)
	}
	reads := func(g admin.Group) bool { return keepsUp(&g) && isUnguarded(access.Group, g.ID, access.Read) }
	return slices.ContainsFunc(s.Writes, isWritten) || slices.ContainsFunc(r.cluster.Groups, reads)
}

// worksDespiteWildcards reports whether records are written or read although only rules for all names and other operations apply, such
// as Describe on *. Such a rule ends allow.everyone.if.no.acl.found, so these clients are exempt, and it explains no stop.
func (r *reader) worksDespiteWildcards(rules rulesByResource, writes []admin.Writes) bool {
	written := map[string]bool{}
	for i := range writes {
		if w := &writes[i]; r.hasNewRecords(w) {
			written[w.Topic] = true
			if rules.hasOnlyOtherWildcards(admin.GrantKey{Type: access.Topic, Name: w.Topic, Operation: access.Write}) {
				return true
			}
		}
	}
	return slices.ContainsFunc(r.cluster.Groups, func(g admin.Group) bool {
		hasInput := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return written[p.Topic] })
		key := admin.GrantKey{Type: access.Group, Name: g.ID, Operation: access.Read}
		return hasInput && keepsUp(&g) && rules.hasOnlyOtherWildcards(key)
	})
}

func (r *reader) hasNewRecords(w *admin.Writes) bool {
	hasGrown := !w.GrewAfter.IsZero() && w.GrewAfter.Equal(r.before.At) && w.DatedEnd != w.End
	return hasGrown || r.now.Sub(w.Timestamp).Abs() < admin.SuspectAfter
}

func keepsUp(g *admin.Group) bool {
	return g.HasOwners() && g.Delay() >= 0 && g.Delay() < admin.SuspectAfter
}

type rulesByResource map[access.Resource][]access.Rule

// matching returns the rules for a name, for all names, and for each of its prefixes.
func (all rulesByResource) matching(key admin.GrantKey) []access.Rule {
	rules := slices.Concat(
		all[access.Resource{Type: key.Type, Name: key.Name, Pattern: access.Literal}],
		all[access.Resource{Type: key.Type, Name: access.Any, Pattern: access.Literal}],
	)
	for i := range len(key.Name) {
		rules = append(rules, all[access.Resource{Type: key.Type, Name: key.Name[:i+1], Pattern: access.Prefixed}]...)
	}
	return rules
}

// hasOnlyOtherWildcards reports whether a resource has rules, but only for all names and for other operations.
func (all rulesByResource) hasOnlyOtherWildcards(key admin.GrantKey) bool {
	rules := all.matching(key)
	return len(rules) > 0 && !slices.ContainsFunc(rules, func(rule access.Rule) bool {
		return rule.Name != access.Any || rule.Operation == key.Operation || rule.Operation == access.All
	})
}

// grant returns the principals of an operation. A rule that denies only some hosts leaves the others their permission.
func (all rulesByResource) grant(key admin.GrantKey) admin.Grant {
	rules := all.matching(key)
	g := admin.Grant{GrantKey: key, IsUnguarded: len(rules) == 0}
	for _, rule := range rules {
		switch {
		case rule.Operation != key.Operation && rule.Operation != access.All:
		case rule.Permission == access.Allow:
			g.Allowed = append(g.Allowed, rule.Principal)
		case rule.Host == access.Any:
			g.Denied = append(g.Denied, rule.Principal)
		}
	}
	g.Denied = firstPrincipals(g.Denied)
	g.Allowed = firstPrincipals(slices.DeleteFunc(g.Allowed, func(principal string) bool { return includes(g.Denied, principal) }))
	return g
}

func includes(principals []string, one string) bool {
	return slices.Contains(principals, one) || slices.Contains(principals, access.Everyone)
}

func firstPrincipals(all []string) []string {
	slices.Sort(all)
	all = slices.Compact(all)
	return slices.Clone(all[:min(len(all), mostPrincipals)])
}

// continueGrant adds the principals that have lost the permission since the survey before, or had lost it then.
func (r *reader) continueGrant(g admin.Grant) admin.Grant {
	was, _ := r.before.Grant(g.GrantKey)
	mayBeAllowed := func(principal string) bool { return includes(g.Allowed, principal) || len(g.Allowed) == mostPrincipals }
	if lost := slices.DeleteFunc(slices.Clone(was.Allowed), mayBeAllowed); len(lost) > 0 {
		g.Lost = lost
		g.LostAfter = r.before.GrantsAt
		g.LostAt = r.now
		return g
	}
	g.Lost = slices.DeleteFunc(slices.Clone(was.Lost), mayBeAllowed)
	g.LostAfter = was.LostAfter
	g.LostAt = was.LostAt
	return g
}
