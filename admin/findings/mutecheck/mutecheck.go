// Package mutecheck finds mutes that match no finding.
//
// A useless mute gets a warning, and no error: its subject may appear later, or exist in another cluster that shares the file.
// All functions are pure.
package mutecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/admin/values/configset"
	"kdrill/internal/lazy"
)

// fixedSubjects has the subjects of findings and aliases that are words, and not names.
var fixedSubjects = map[admin.FindingKind][]string{
	admin.Unreachable: {"cluster", "addresses", "connect"},
	admin.Unavailable: {"ZooKeeper", "controllers"},
	admin.Skewed:      {"leaders", "disk"},
	admin.Expiring:    {admin.Login},
	admin.Fragile:     {"cluster"},
}

var (
	topicPattern     = lazy.Regexp(`^[\w.*-]+$`)
	partitionPattern = lazy.Regexp(`^[\w.*-]+/[\d*]+$|^[\w.*-]*\*\d*$`)
	notDigits        = lazy.Regexp(`\D`)
)

// mutedKinds returns the kinds that a pattern applies to.
func mutedKinds(pattern string) []admin.FindingKind {
	kind, _, _ := strings.Cut(pattern, ":")
	return slices.DeleteFunc(slices.Clone(admin.FindingKinds), func(k admin.FindingKind) bool { return !mutesAny(kind+":*", k, "") })
}

func mutesAny(pattern string, kind admin.FindingKind, subjects ...string) bool {
	return slices.ContainsFunc(subjects, func(subject string) bool {
		return listing.Mutes{pattern}.Match(&admin.Finding{Kind: kind, Subject: subject}) != ""
	})
}

// isBrokerAlias reports whether a pattern matches the [admin.Finding.Alias] of a broker's throttles.
func isBrokerAlias(pattern string) bool {
	broker := "broker-" + cmp.Or(notDigits().ReplaceAllString(pattern, ""), "1")
	return !strings.HasPrefix(pattern, "*") && listing.Mutes{pattern}.Match(&admin.Finding{Alias: "throttled:" + broker}) != ""
}

// WhyNeverMatched returns why no finding of any cluster can match a pattern, or "".
func WhyNeverMatched(pattern string) (why string) {
	for _, kind := range mutedKinds(pattern) {
		form, fits := subjectForm(pattern, kind)
		if fits || mutesAny(pattern, kind, fixedSubjects[kind]...) || isBrokerAlias(pattern) {
			return ""
		}
		why = fmt.Sprintf("the subject of %s is %s", kind, form)
	}
	return why
}

// subjectForm describes the subjects of a kind, and reports whether a pattern can match one.
func subjectForm(pattern string, kind admin.FindingKind) (form string, fits bool) {
	_, subject, _ := strings.Cut(pattern, ":")
	switch kind.Subject() {
	case admin.OfCluster:
		return "one of " + strings.Join(fixedSubjects[kind], ", "), false
	case admin.OfBroker:
		id := cmp.Or(notDigits().ReplaceAllString(subject, ""), "1")
		return "a broker, such as broker-2", mutesAny(pattern, kind, "broker-"+id)
	case admin.OfTopic:
		return "a topic, such as orders or test-*", topicPattern().MatchString(subject)
	case admin.OfPartition:
		isWholeTopic := kind == admin.Truncated && topicPattern().MatchString(subject)
		return "a partition, such as orders/0 or orders/*", isWholeTopic || partitionPattern().MatchString(subject)
	}
	return "any name", true
}

// FindIdle returns a warning for each pattern that could match a finding, but has no subject in this cluster.
func FindIdle(texts []string, s *admin.Snapshot) (lines []string) {
	if len(texts) == 0 {
		return nil
	}
	subjects := subjectsOf(s)
	for _, text := range texts {
		pattern, _ := listing.ParseMute(text)
		isAlias := pattern == admin.AbandonedGroups || isBrokerAlias(pattern)
		isUsed := slices.ContainsFunc(s.Judgement.Findings, func(f admin.Finding) bool { return listing.Mutes{pattern}.Match(&f) != "" })
		kinds := mutedKinds(pattern)
		wasReported := len(kinds) == 0 || WhyNeverMatched(pattern) != ""
		if isAlias || isUsed || wasReported {
			continue
		}
		if !slices.ContainsFunc(kinds, func(k admin.FindingKind) bool { return subjects.mayMatch(pattern, k) }) {
			lines = append(lines, fmt.Sprintf("%s mutes nothing now: no visible %s has such a name", pattern, kinds[0].Subject()))
		}
	}
	return lines
}

// subjectNames has the names in a cluster. Types whose names are not read, such as connectors, are missing.
type subjectNames map[admin.SubjectType][]string

func subjectsOf(s *admin.Snapshot) subjectNames {
	names := subjectNames{admin.OfGroup: nil, admin.OfTopic: slices.Collect(maps.Keys(configset.InternalTopicFactors))}
	for i := range s.Brokers {
		names[admin.OfBroker] = append(names[admin.OfBroker], admin.NodeName(s.Brokers[i].ID))
	}
	for i := range s.Groups {
		names[admin.OfGroup] = append(names[admin.OfGroup], s.Groups[i].ID)
	}
	for _, t := range s.Topics {
		names[admin.OfTopic] = append(names[admin.OfTopic], t.Name)
		names[admin.OfPartition] = append(names[admin.OfPartition], t.Name)
		for i := range t.Partitions {
			names[admin.OfPartition] = append(names[admin.OfPartition], t.Name+"/"+strconv.Itoa(i))
		}
	}
	return names
}

func (n subjectNames) mayMatch(pattern string, kind admin.FindingKind) bool {
	names, isKnown := n[kind.Subject()]
	return !isKnown || mutesAny(pattern, kind, fixedSubjects[kind]...) || mutesAny(pattern, kind, names...)
}
