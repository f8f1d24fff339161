package kclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/phrases"
	"kdrill/internal/lazy"
)

// ConfigEntry is one config of a topic or a broker.
type ConfigEntry struct {
	Name      string `json:"name"`
	Value     string `json:"value"` // empty if it is a secret
	Default   bool   `json:"default"`
	Source    string `json:"source"` // where the value is set: topic, broker or default; for brokers, see [SourceThisBroker]
	Sensitive bool   `json:"sensitive,omitempty"`
	Doc       string `json:"doc,omitempty"` // the broker's documentation
	// Instead is the value that would apply without the topic's own setting, and InsteadOf is its source. Both are
	// empty if the topic has no setting or the value is unknown.
	Instead   string `json:"instead,omitempty"`
	InsteadOf string `json:"instead_of,omitempty"`
	// UpdateMode is how a broker's config can be changed, empty for topics.
	UpdateMode UpdateMode `json:"update_mode,omitempty"`

	sources []configSource // all values by priority, the first one applies
}

// configSource is a value with the place where it is set.
type configSource struct{ value, source string }

// From returns the value that is set at a source, if there is one.
func (e ConfigEntry) From(source string) (value string, set bool) {
	for _, s := range e.sources {
		if s.source == source {
			return s.value, true
		}
	}
	return "", e.Source == source
}

// Applied reports whether the broker uses the value that is set. After a change, it reports the new source a little earlier than it uses the value.
func (e ConfigEntry) Applied() bool {
	return len(e.sources) == 0 || e.sources[0].source != e.Source || e.sources[0].value == e.Value
}

// Below returns the value that applies if neither this source nor one with a higher priority sets it.
func (e ConfigEntry) Below(source string) (value, from string) {
	i := slices.IndexFunc(e.sources, func(s configSource) bool { return priority(s.source) > priority(source) })
	if i < 0 {
		return "", ""
	}
	return e.sources[i].value, e.sources[i].source
}

func priority(source string) int {
	return slices.Index([]string{SourceTopic, SourceThisBroker, SourceAllBrokers, SourceFile, sourceBroker, sourceDefault}, source)
}

// Without returns the value that would apply if it were not set at a source, and where that value comes from. Both are
// empty if the broker does not report it.
func (e ConfigEntry) Without(source string) (value, from string) {
	for _, s := range e.sources {
		if s.source != source {
			return s.value, s.source
		}
	}
	return "", ""
}

// The sources of a config's value.
const (
	SourceTopic   = "topic"
	sourceBroker  = "broker"
	sourceDefault = "default"
)

// TopicConfigs returns all configs of a topic by name, with their documentation.
func (c *Client) TopicConfigs(ctx context.Context, topic string) ([]ConfigEntry, error) {
	resp, err := c.describeConfigs(ctx, true, []string{topic})
	if err != nil {
		return nil, err
	}
	var entries []ConfigEntry
	for _, r := range resp.Resources {
		if err := Permission(ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), topic); err != nil {
			return nil, fmt.Errorf("read the configs of %s: %w", topic, err)
		}
		for _, c := range r.Configs {
			entries = append(entries, configEntry(c, sourceOf))
		}
	}
	slices.SortFunc(entries, func(a, b ConfigEntry) int { return cmp.Compare(a.Name, b.Name) })
	return entries, nil
}

func configEntry(c kmsg.DescribeConfigsResponseResourceConfig, sourceOf func(kmsg.ConfigSource) string) ConfigEntry {
	e := ConfigEntry{Name: c.Name, Sensitive: c.IsSensitive, Source: sourceOf(c.Source)}
	if c.Source == 0 && c.IsDefault { // answers before Kafka 1.1 contain no source
		e.Source = sourceDefault
	}
	e.Default = e.Source != SourceTopic
	if c.Value != nil && !c.IsSensitive {
		e.Value = *c.Value
	}
	for _, s := range c.ConfigSynonyms {
		if s.Value != nil && !c.IsSensitive {
			e.sources = append(e.sources, configSource{inUnitOf(c.Name, s.Name, *s.Value), sourceOf(s.Source)})
		}
	}
	if e.Source == SourceTopic {
		e.Instead, e.InsteadOf = e.Without(SourceTopic)
	}
	if c.Documentation != nil { // Apache's documentation contains HTML
		e.Doc = strings.Join(strings.Fields(markup().ReplaceAllString(*c.Documentation, "")), " ")
	}
	return e
}

// inUnitOf converts the value of a synonym, such as log.retention.hours, to the unit of a config, such as retention.ms.
func inUnitOf(config, synonym, value string) string {
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n <= 0 || !strings.HasSuffix(config, ".ms") {
		return value
	}
	switch {
	case strings.HasSuffix(synonym, ".hours"):
		n *= time.Hour.Milliseconds()
	case strings.HasSuffix(synonym, ".minutes"):
		n *= time.Minute.Milliseconds()
	}
	return strconv.FormatInt(n, 10)
}

func sourceOf(s kmsg.ConfigSource) string {
	switch s {
	case kmsg.ConfigSourceDynamicTopicConfig:
		return SourceTopic
	case kmsg.ConfigSourceGroupConfig:
		return SourceGroup
	case kmsg.ConfigSourceDefaultConfig:
		return sourceDefault
	}
	return sourceBroker
}

var markup = lazy.Regexp(`<[^<>]*>`)

// SessionTimeout returns how long the cluster waits for a silent broker before other brokers take over, as configured
// on one of them.
func (c *Client) SessionTimeout(ctx context.Context) (time.Duration, error) {
	m, err := c.Brokers(ctx)
	if err != nil {
		return 0, err
	}
	const connect, zookeeper, kraft = "zookeeper.connect", "zookeeper.session.timeout.ms", "broker.session.timeout.ms"
	for _, b := range m.Brokers {
		req := kmsg.NewPtrDescribeConfigsRequest()
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ResourceName, r.ConfigNames = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(b.NodeID)), []string{connect, zookeeper, kraft}
		req.Resources = append(req.Resources, r)
		var resp kmsg.Response
		if resp, err = c.Ask(ctx, c.Addr(b.NodeID), req); err != nil {
			continue // another broker may be reachable
		}
		values := map[string]string{}
		for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
			err = ProtocolError(r.ErrorCode, r.ErrorMessage)
			for _, e := range r.Configs {
				values[e.Name] = configEntry(e, sourceOf).Value
			}
		}
		key := kraft
		if values[connect] != "" {
			key = zookeeper
		}
		if limit, wrong := time.ParseDuration(values[key] + "ms"); wrong == nil {
			return limit, nil
		}
	}
	return 0, cmp.Or(err, errors.New("no broker reports its session timeout"))
}

// DescribeConfigs returns the named configs of topics, or all configs if none is named. Any broker knows them.
func (c *Client) DescribeConfigs(ctx context.Context, topics []string, names ...string) (*kmsg.DescribeConfigsResponse, error) {
	return c.describeConfigs(ctx, false, topics, names...)
}

func (c *Client) describeConfigs(ctx context.Context, explained bool, topics []string, names ...string) (*kmsg.DescribeConfigsResponse, error) {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.IncludeDocumentation, req.IncludeSynonyms = explained, explained
		for _, t := range topics {
			r := kmsg.NewDescribeConfigsRequestResource()
			r.ResourceType, r.ResourceName, r.ConfigNames = kmsg.ConfigResourceTypeTopic, t, names
			req.Resources = append(req.Resources, r)
		}
		return req
	}, Answered)
	if err != nil {
		return nil, err
	}
	return resp.(*kmsg.DescribeConfigsResponse), nil
}

// Words returns the value for readers.
func (e ConfigEntry) Words() string {
	words := phrases.ConfigWords(e.Name, e.Value)
	switch {
	case e.Sensitive && !e.Default:
		return "hidden"
	case words == "" || e.Sensitive:
		return "not set"
	}
	return words
}
