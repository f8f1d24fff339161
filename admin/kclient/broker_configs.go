package kclient

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// AllBrokers stands for the configs that apply to every broker without its own value. Apache's tools call them
// --entity-default.
const AllBrokers = "default"

// The sources of a broker's config, by priority. The last one is default, as for topics.
const (
	SourceThisBroker = "this broker" // changed while running, for this broker only
	SourceAllBrokers = "all brokers" // changed while running, for all brokers
	SourceFile       = "file"        // server.properties
)

// UpdateMode is how a config of a broker can be changed. Kafka's documentation uses the same words.
type UpdateMode string

// The update modes.
const (
	ReadOnly    UpdateMode = "read-only"    // in the broker's file, with a restart
	PerBroker   UpdateMode = "per-broker"   // while running, for one broker at a time
	ClusterWide UpdateMode = "cluster-wide" // while running, for one broker or for all
)

// perBroker has the beginnings of all configs that Kafka only accepts for a single broker. The protocol does not report
// them: see DynamicBrokerConfig in Kafka's source.
var perBroker = []string{"advertised.listeners", "cordoned.log.dirs", "listener.name.", "listener.security.protocol.map", "listeners", "principal.builder.class", "sasl.", "ssl."}

// ofAllListeners has the configs of a listener that can also be set for all brokers.
var ofAllListeners = []string{"max.connections", "max.connection.creation.rate", "num.network.threads"}

// ListenerConfig returns what follows listener.name.NAME. in the name of a config, and whether it has that prefix.
func ListenerConfig(name string) (base string, ok bool) {
	rest, ok := strings.CutPrefix(name, "listener.name.")
	_, base, _ = strings.Cut(rest, ".")
	return base, ok
}

// updateMode corrects the flag readOnly. Apache's brokers set it for every name that is not in their list of dynamic
// configs, although they accept changes of listeners' configs, of replication throttles and of plugins' configs.
func updateMode(e ConfigEntry, readOnly bool) UpdateMode {
	base, ofListener := ListenerConfig(e.Name)
	switch config := e.Name; {
	case ofListener && slices.Contains(ofAllListeners, base):
		return ClusterWide
	case readOnly && !ofListener && e.Source != SourceThisBroker && e.Source != SourceAllBrokers:
		return ReadOnly
	case slices.ContainsFunc(perBroker, func(prefix string) bool { return strings.HasPrefix(config, prefix) }):
		return PerBroker
	}
	return ClusterWide
}

// BrokerConfigs returns the named configs of a broker by its ID, or all configs if none is named. For [AllBrokers], it
// returns the values that are set for all brokers.
func (c *Client) BrokerConfigs(ctx context.Context, broker string, names ...string) ([]ConfigEntry, error) {
	request := func() kmsg.Request {
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.IncludeDocumentation, req.IncludeSynonyms = true, true
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ConfigNames = kmsg.ConfigResourceTypeBroker, names
		if broker != AllBrokers {
			r.ResourceName = broker
		}
		req.Resources = append(req.Resources, r)
		return req
	}
	var resp kmsg.Response
	var err error
	if broker == AllBrokers {
		resp, err = c.AskAny(ctx, request, Answered)
	} else {
		resp, err = c.askBroker(ctx, broker, request())
	}
	if err != nil {
		return nil, err
	}
	var entries []ConfigEntry
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		if err := Permission(ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), ""); err != nil {
			return nil, fmt.Errorf("read the configs of %s: %w", BrokerWords(broker), err)
		}
		for _, one := range r.Configs {
			e := configEntry(one, brokerSourceOf)
			e.Default, e.UpdateMode = e.Source == sourceDefault, updateMode(e, one.ReadOnly)
			entries = append(entries, e)
		}
	}
	slices.SortFunc(entries, func(a, b ConfigEntry) int { return cmp.Compare(a.Name, b.Name) })
	return entries, nil
}

// askBroker sends a read-only request to a broker, which alone can answer it.
func (c *Client) askBroker(ctx context.Context, broker string, req kmsg.Request) (kmsg.Response, error) {
	id, err := strconv.ParseInt(broker, 10, 32)
	if err != nil {
		return nil, fmt.Errorf("%q is not the ID of a broker", broker)
	}
	m, err := c.Brokers(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == int32(id) }) {
		return nil, fmt.Errorf("%s does not run, and only that broker knows its configs", BrokerWords(broker))
	}
	return c.Ask(ctx, c.Addr(int32(id)), req)
}

// BrokerWords returns the name of a broker, or of all brokers.
func BrokerWords(broker string) string {
	if broker == AllBrokers {
		return "all brokers"
	}
	return "broker-" + broker
}

func brokerSourceOf(s kmsg.ConfigSource) string {
	switch s {
	case kmsg.ConfigSourceDynamicBrokerConfig:
		return SourceThisBroker
	case kmsg.ConfigSourceDynamicDefaultBrokerConfig:
		return SourceAllBrokers
	case kmsg.ConfigSourceStaticBrokerConfig:
		return SourceFile
	}
	return sourceDefault
}
