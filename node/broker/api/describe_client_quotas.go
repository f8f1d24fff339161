package api

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/refusal"
)

// describeQuotas serves DescribeClientQuotas, versions 0 and 1.
func (b *Broker) describeQuotas(_ context.Context, req *kmsg.DescribeClientQuotasRequest) *kmsg.DescribeClientQuotasResponse {
	resp := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse)
	if err := checkComponents(req.Components); err != nil {
		resp.ErrorCode, resp.ErrorMessage = refusal.Code(err), refusal.Text(err)
		return resp
	}
	resp.Entries = []kmsg.DescribeClientQuotasResponseEntry{} // nil means an error
	for path, config := range b.Entities.All() {
		e, ok := entityOf(path)
		if !ok || !e.matches(req.Components, req.Strict) {
			continue
		}
		entry := kmsg.NewDescribeClientQuotasResponseEntry()
		for key, text := range config {
			if _, known := quota.Named(key); !known {
				continue
			}
			if value, err := strconv.ParseFloat(text, 64); err == nil {
				entry.Values = append(entry.Values, kmsg.DescribeClientQuotasResponseEntryValue{Key: key, Value: value})
			}
		}
		if len(entry.Values) == 0 {
			continue
		}
		for _, kind := range []string{ofClient, ofIP, ofUser} {
			if name, ok := e[kind]; ok {
				entry.Entity = append(entry.Entity, kmsg.DescribeClientQuotasResponseEntryEntity{Type: kind, Name: name})
			}
		}
		slices.SortFunc(entry.Values, func(a, b kmsg.DescribeClientQuotasResponseEntryValue) int { return strings.Compare(a.Key, b.Key) })
		resp.Entries = append(resp.Entries, entry)
	}
	return resp
}

// The ways in which a component of a filter matches.
const (
	matchExact   = 0
	matchDefault = 1
	matchAny     = 2
)

func checkComponents(components []kmsg.DescribeClientQuotasRequestComponent) error {
	seen := map[string]bool{}
	for _, c := range components {
		switch {
		case c.EntityType != ofUser && c.EntityType != ofClient && c.EntityType != ofIP:
			return refusal.New(kerr.UnsupportedVersion, "entities have type user, client-id or ip, not %q", c.EntityType)
		case seen[c.EntityType]:
			return refusal.New(kerr.InvalidRequest, "%s occurs more than once", c.EntityType)
		case c.MatchType < matchExact || c.MatchType > matchAny || c.MatchType == matchExact && c.Match == nil:
			return refusal.New(kerr.InvalidRequest, "%s has an unknown match type", c.EntityType)
		}
		seen[c.EntityType] = true
	}
	if seen[ofIP] && len(seen) > 1 {
		return refusal.New(kerr.InvalidRequest, "an ip cannot be combined with a user or client-id")
	}
	return nil
}

// matches reports whether a filter selects an entity. A strict filter excludes entities with additional types.
func (e quotaEntity) matches(components []kmsg.DescribeClientQuotasRequestComponent, strict bool) bool {
	for _, c := range components {
		name, ok := e[c.EntityType]
		switch {
		case !ok,
			c.MatchType == matchExact && (name == nil || *name != *c.Match),
			c.MatchType == matchDefault && name != nil:
			return false
		}
	}
	return !strict || len(e) == len(components)
}
