package api

import (
	"context"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/settings"
)

func (b *Broker) describeConfigs(ctx context.Context, req *kmsg.DescribeConfigsRequest) *kmsg.DescribeConfigsResponse {
	plain := sync.OnceValue(func() []settings.Entry { return b.Values().DescribeTopic(nil) })
	return DescribeConfigs(req, func(kind kmsg.ConfigResourceType, name string) ([]settings.Entry, error) {
		return b.entries(ctx, kind, name, plain)
	})
}

// DescribeConfigs serves DescribeConfigs, versions 0 to 4. entries returns the configurations of a resource.
func DescribeConfigs(req *kmsg.DescribeConfigsRequest, entries func(kind kmsg.ConfigResourceType, name string) ([]settings.Entry, error)) *kmsg.DescribeConfigsResponse {
	response := kmsg.NewPtrDescribeConfigsResponse()
	response.Resources = make([]kmsg.DescribeConfigsResponseResource, len(req.Resources))
	each(len(req.Resources), func(i int) {
		r, answer := req.Resources[i], &response.Resources[i]
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		entries, err := entries(r.ResourceType, r.ResourceName)
		answer.ErrorCode, answer.ErrorMessage = codeOf(err), textOf(err)
		if len(r.ConfigNames) > 0 {
			entries = slices.DeleteFunc(slices.Clone(entries), func(e settings.Entry) bool { return !slices.Contains(r.ConfigNames, e.Name) })
		}
		answer.Configs = make([]kmsg.DescribeConfigsResponseResourceConfig, len(entries))
		for i, e := range entries {
			answer.Configs[i] = describeConfig(e, req)
		}
	})
	return response
}

// entries returns the configurations of a resource. plain returns the shared entries for topics without overrides.
func (b *Broker) entries(ctx context.Context, kind kmsg.ConfigResourceType, name string, plain func() []settings.Entry) ([]settings.Entry, error) {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		if err := check.TopicName(name); err != nil {
			return nil, err
		}
		if b.Cache.Current().Topics[name] == nil {
			return nil, Refuse(kerr.UnknownTopicOrPartition, "there is no topic %s", name)
		}
		overrides, err := b.State.Overrides(ctx, "topics/"+name)
		switch {
		case err != nil:
			return nil, err
		case len(overrides) == 0:
			return plain(), nil
		}
		return b.Values().DescribeTopic(overrides), nil
	case kmsg.ConfigResourceTypeBroker:
		if name == "" {
			return b.Values().DescribeDefault(), nil
		}
		if err := b.isOwnName(name); err != nil {
			return nil, err
		}
		return b.Values().DescribeBroker(), nil
	case kmsg.ConfigResourceTypeBrokerLogger:
		if err := b.isOwnLogger(name); err != nil {
			return nil, err
		}
		return b.describeLoggers(), nil
	case kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics:
		if b.Shares == nil {
			break // with ZooKeeper neither has configurations
		}
		if kind == kmsg.ConfigResourceTypeClientMetrics {
			overrides, err := b.State.Overrides(ctx, "client-metrics/"+name)
			return b.Values().DescribeClientMetrics(overrides), err
		}
		overrides, err := b.State.Overrides(ctx, "groups/"+name)
		return b.Values().DescribeGroup(overrides), err
	}
	return nil, Refuse(kerr.InvalidRequest, "resources of type %v have no configuration here", kind)
}

func describeConfig(e settings.Entry, req *kmsg.DescribeConfigsRequest) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name, c.Value, c.Source, c.ConfigType = e.Name, e.Value, e.Source, e.Type
	c.IsSensitive = e.Type == kmsg.ConfigTypePassword
	c.ReadOnly = e.ReadOnly
	c.IsDefault = e.Source == kmsg.ConfigSourceDefaultConfig
	if c.IsSensitive {
		c.Value = nil
	}
	if req.IncludeDocumentation && e.Doc != "" {
		c.Documentation = &e.Doc
	}
	for _, s := range e.Synonyms {
		if !req.IncludeSynonyms {
			break
		}
		synonym := kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym()
		synonym.Name, synonym.Value, synonym.Source = s.Name, s.Value, s.Source
		if c.IsSensitive {
			synonym.Value = nil
		}
		c.ConfigSynonyms = append(c.ConfigSynonyms, synonym)
	}
	return c
}

func guardDescribeConfigs(a requester, req *kmsg.DescribeConfigsRequest, serve func() *kmsg.DescribeConfigsResponse) *kmsg.DescribeConfigsResponse {
	yes, no := split(req.Resources, func(r *kmsg.DescribeConfigsRequestResource) bool {
		may, _ := a.configs(toDescribeConfigs, r.ResourceType, r.ResourceName)
		return may
	})
	req.Resources = yes
	resp := serve()
	for _, r := range no {
		answer := kmsg.NewDescribeConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		_, answer.ErrorCode = a.configs(toDescribeConfigs, r.ResourceType, r.ResourceName)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp
}

// configs reports whether the sender may perform an operation on the configuration of a resource, and returns the error
// code if not.
func (a requester) configs(op kmsg.ACLOperation, kind kmsg.ConfigResourceType, name string) (may bool, code int16) {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		return a.mayTopic(op, name), topicDenied
	case kmsg.ConfigResourceTypeGroupConfig:
		return a.mayGroup(op, name), groupDenied
	}
	return a.mayCluster(op), clusterDenied
}
