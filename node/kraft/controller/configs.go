package controller

import (
	"context"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
)

// resource is the owner of a configuration: a topic, a broker, all brokers (an empty name), a group, or a subscription
// of client metrics.
type resource struct {
	kind kmsg.ConfigResourceType
	name string
}

// incrementalAlterConfigs serves IncrementalAlterConfigs, versions 0 and 1.
func (t *term) incrementalAlterConfigs(ctx context.Context, req *kmsg.IncrementalAlterConfigsRequest) (*kmsg.IncrementalAlterConfigsResponse, error) {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	seen := map[resource]bool{}
	for _, r := range req.Resources {
		on := resource{r.ResourceType, r.ResourceName}
		err := t.tryUnless(req.ValidateOnly, func() error {
			if seen[on] {
				return errTwice
			}
			next, err := check.Increment(t.settings.Values, on.kind, t.ahead.Config(int8(on.kind), on.name), r.Configs)
			if err != nil {
				return err
			}
			return t.setConfigs(ctx, on, next)
		})
		seen[on] = true
		answer := kmsg.NewIncrementalAlterConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp, nil
}

var errTwice = refusal.New(kerr.InvalidRequest, "each resource must appear at most once")

// alterConfigs serves AlterConfigs, versions 0 to 2. Configurations that a resource does not list return to their
// defaults.
func (t *term) alterConfigs(ctx context.Context, req *kmsg.AlterConfigsRequest) (*kmsg.AlterConfigsResponse, error) {
	resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
	seen := map[resource]bool{}
	for _, r := range req.Resources {
		on := resource{r.ResourceType, r.ResourceName}
		err := t.tryUnless(req.ValidateOnly, func() error {
			if seen[on] {
				return errTwice
			}
			next := map[string]*string{}
			for key := range t.ahead.Config(int8(on.kind), on.name) {
				next[key] = nil
			}
			for _, c := range r.Configs {
				if c.Value == nil {
					return refusal.New(kerr.InvalidRequest, "null value not supported for %s", c.Name)
				}
				next[c.Name] = c.Value
			}
			return t.setConfigs(ctx, on, next)
		})
		seen[on] = true
		answer := kmsg.NewAlterConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = r.ResourceType, r.ResourceName
		answer.ErrorCode, answer.ErrorMessage = refusal.Code(err), refusal.Text(err)
		resp.Resources = append(resp.Resources, answer)
	}
	return resp, nil
}

// setConfigs writes the changed configurations of a resource. A nil value removes one.
func (t *term) setConfigs(ctx context.Context, on resource, changes map[string]*string) error {
	now := t.ahead.Config(int8(on.kind), on.name)
	all := maps.Clone(now)
	var set []record.Record
	for _, key := range slices.Sorted(maps.Keys(changes)) {
		value := changes[key]
		old, had := now[key]
		delete(all, key)
		if value != nil {
			all[key] = *value
			if len(*value) > math.MaxInt16 {
				return refusal.New(kerr.InvalidConfig, "the value of %s is longer than %d bytes", key, math.MaxInt16)
			}
		}
		if err := t.checkMinISR(on, key, value); err != nil {
			return err
		}
		// Brokers read their key stores again when the same value is set.
		if same := value == nil && !had || value != nil && had && *value == old; !same || on.kind == kmsg.ConfigResourceTypeBroker {
			set = append(set, &record.Config{ResourceType: int8(on.kind), ResourceName: on.name, Name: key, Value: value})
		}
	}
	if err := t.checkConfigs(ctx, on, now, all); err != nil {
		return err
	}
	t.writeConfigs(set)
	return nil
}

// checkConfigs checks the complete new configuration of a resource. Brokers check their own before they forward it.
func (t *term) checkConfigs(ctx context.Context, on resource, now, all map[string]string) error {
	switch on.kind {
	case kmsg.ConfigResourceTypeTopic:
		if err := check.TopicName(on.name); err != nil {
			return err
		}
		if t.ahead.Topic(on.name) == nil {
			return refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", on.name)
		}
		return check.TopicConfigs(t.settings.Values.Topics(), all)
	case kmsg.ConfigResourceTypeBroker:
		if id, err := strconv.Atoi(on.name); on.name != "" && (err != nil || id < 0) {
			return refusal.New(kerr.InvalidRequest, "%q is not the id of a broker", on.name)
		}
		if isForwarded(ctx) {
			return nil
		}
		values, _ := t.settings.Values.With(nil, t.ahead.Config(record.ResourceBroker, ""))
		return check.BrokerConfigs(values, on.name, now, all)
	case kmsg.ConfigResourceTypeClientMetrics, kmsg.ConfigResourceTypeGroupConfig:
		if on.name == "" {
			return refusal.New(kerr.InvalidRequest, "the name of a group or of client metrics cannot be empty")
		}
		if on.kind == kmsg.ConfigResourceTypeGroupConfig {
			return check.GroupConfigs(t.settings.Values, all)
		}
		return nil
	}
	return refusal.New(kerr.InvalidRequest, "resources of type %v have no configuration that the controller can change", on.kind)
}

// checkMinISR refuses what eligible leader replicas cannot live with: brokers that disagree about min.insync.replicas.
func (t *term) checkMinISR(on resource, key string, value *string) error {
	switch {
	case !t.elr() || key != "min.insync.replicas" || on.kind != kmsg.ConfigResourceTypeBroker:
	case on.name != "":
		return refusal.New(kerr.InvalidConfig, "Broker-level min.insync.replicas cannot be altered while ELR is enabled.")
	case value == nil:
		return refusal.New(kerr.InvalidConfig, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
	}
	return nil
}

// writeConfigs writes configurations. Another min.insync.replicas makes the eligible leader replicas wrong.
func (t *term) writeConfigs(set []record.Record) {
	t.write(set...)
	for _, r := range set {
		if c := r.(*record.Config); c.Name == "min.insync.replicas" && t.elr() {
			topic := ""
			if c.ResourceType == record.ResourceTopic {
				topic = c.ResourceName
			}
			t.write(&record.ClearELR{TopicName: topic})
		}
	}
}
