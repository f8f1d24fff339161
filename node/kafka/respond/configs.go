package respond

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// DescribeConfigs serves DescribeConfigs, versions 0 to 4. entries returns the configurations of a resource.
func DescribeConfigs(req *kmsg.DescribeConfigsRequest, entries func(kind kmsg.ConfigResourceType, name string) ([]settings.Entry, error)) *kmsg.DescribeConfigsResponse {
	response := kmsg.NewPtrDescribeConfigsResponse()
	response.Resources = make([]kmsg.DescribeConfigsResponseResource, len(req.Resources))
	InParallel(len(req.Resources), func(i int) {
		r, answer := req.Resources[i], &response.Resources[i]
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		entries, err := entries(r.ResourceType, r.ResourceName)
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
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
