package contract

import (
	"net/url"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// Scope selects records of several topics. Its text is the subject of a screen: "orders,payments /key:42".
type Scope struct {
	Topics []string // empty for all; a single one may be a partition, such as orders/2
	Filter string

	Since, Until time.Time // zero for no limit; the text has neither
}

// ParseScope is the inverse of [Scope.String]. Spaces may separate the topics, too.
func ParseScope(text string) Scope {
	names, filter, _ := strings.Cut(" "+text, " /")
	return Scope{Topics: strings.FieldsFunc(names, func(r rune) bool { return r == ',' || r == ' ' || r == '*' }), Filter: filter}
}

// IsScope reports whether the subject of the screen of records is more than a topic, a partition or a position.
func IsScope(subject string) bool { return strings.ContainsAny(subject, ", *") }

func (s Scope) String() string {
	text := "*"
	if len(s.Topics) > 0 {
		text = strings.Join(s.Topics, ",")
	}
	if s.Filter != "" {
		text += " /" + s.Filter
	}
	return text
}

// Title names the topics for the user.
func (s Scope) Title() string {
	switch names := strings.Join(s.Topics, ", "); {
	case len(s.Topics) == 0:
		return "all topics"
	case len(s.Topics) == 1 || ui.Width(names) <= 30:
		return names
	}
	return human.Plural(len(s.Topics), "topic")
}

// Spec returns the tail of the last matching records.
func (s Scope) Spec(last int) (records.Spec, error) {
	spec := records.Spec{Topics: s.Topics, AllTopics: len(s.Topics) == 0, Start: records.Start{Kind: records.StartLast, Last: last}, Partial: true}
	if len(s.Topics) == 1 {
		if one, ok := admin.ParsePartition(s.Topics[0]); ok {
			spec.Topics, spec.Partitions = []string{one.Topic}, []int32{one.Partition}
		}
	}
	spec.Start.Time, spec.Until = s.Since, s.Until
	var err error
	spec.Filters, err = filter.Parse(s.Filter)
	return spec, err
}

// Search opens the records of the scope.
func (s Scope) Search() []ui.Request {
	return []ui.Request{ui.Open{Screen: RecordsScreen, Arg: s.String()}}
}

// CountKey returns the key that counts the newest records of the scope by key. not says why there are none.
func (s Scope) CountKey(not string) ui.Key {
	return ui.Key{
		Keys: "#", Does: "count the newest records by key, to find hot keys",
		Label: "count records by key", Not: not, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: KeysScreen, Arg: s.String()}}
		},
	}
}

const groupMark = "@group="

// AsReadBy returns the subject of a tail that begins at a group's commit in a partition, such as orders/2.
func AsReadBy(partition, group string) string { return partition + groupMark + url.QueryEscape(group) }

// CutGroup is the inverse of [AsReadBy]. Another subject has no group.
func CutGroup(subject string) (partition, group string) {
	partition, group, _ = strings.Cut(subject, groupMark)
	group, _ = url.QueryUnescape(group)
	return partition, group
}

// AskFilter opens the line for the filter of the open screen.
type AskFilter struct{}
