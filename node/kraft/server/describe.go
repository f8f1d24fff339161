package server

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
	"kdrill/node/kafka/settings"
)

// Administrators read configurations and access control lists from a controller if no broker runs.

// describeConfigs serves DescribeConfigs, versions 1 to 4: of topics, of this controller, and of all nodes.
func (s *server) describeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	im, self := s.controller.Image(), strconv.Itoa(int(s.settings.NodeID))
	values, _ := s.settings.Values.With(im.Config(record.ResourceBroker, self), im.Config(record.ResourceBroker, ""))
	resp := respond.DescribeConfigs(req, func(kind kmsg.ConfigResourceType, name string) ([]settings.Entry, error) {
		switch {
		case kind == kmsg.ConfigResourceTypeTopic && im.Topic(name) == nil:
			return nil, refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", name)
		case kind == kmsg.ConfigResourceTypeTopic:
			return values.DescribeTopic(im.Config(record.ResourceTopic, name)), nil
		case kind == kmsg.ConfigResourceTypeBroker && name == "":
			return values.DescribeDefault(), nil
		case kind == kmsg.ConfigResourceTypeBroker && name == self:
			return values.DescribeBroker(), nil
		case kind == kmsg.ConfigResourceTypeBroker:
			return nil, refusal.New(kerr.InvalidRequest, "unexpected broker id, expected %s or an empty string, but received %s", self, name)
		}
		return nil, refusal.New(kerr.InvalidRequest, "resources of type %v have no configuration here", kind)
	})
	resp.SetVersion(req.Version)
	return resp
}

// describeACLs serves DescribeAcls, versions 1 to 3.
func (s *server) describeACLs(req *kmsg.DescribeACLsRequest) kmsg.Response {
	var rules *authorizer.Rules
	if s.access != nil {
		rules = s.access.current(s.controller.Image())
	}
	resp := respond.DescribeACLs(rules, req)
	resp.SetVersion(req.Version)
	return resp
}
