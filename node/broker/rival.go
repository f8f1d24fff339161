package broker

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
)

// between returns the address where a registered broker listens for other brokers.
func (m *zookeeperMember) between(registered layout.BrokerRegistration) (address string, ok bool) {
	for _, e := range registered.Endpoints {
		if address, ok := strings.CutPrefix(e, m.settings.InterBrokerListener+"://"); ok {
			return address, true
		}
	}
	return "", false
}

// runs reports whether another broker with this one's id answers at its registered address. A killed broker does not
// answer; a paused one does when it resumes. If the address belongs to this broker, no other can answer there.
func (m *zookeeperMember) runs(ctx context.Context, registered layout.BrokerRegistration) bool {
	address, ok := m.between(registered)
	if own, _ := m.between(m.describe(time.Now())); !ok || address == own {
		return false
	}
	conn, err := m.settings.Dialer.Dial(ctx, address, "broker-"+strconv.Itoa(int(m.settings.BrokerID)))
	if err != nil {
		return false
	}
	defer conn.Close()
	cluster := kmsg.NewPtrMetadataRequest()
	cluster.Version, cluster.Topics = 2, []kmsg.MetadataRequestTopic{}
	answer, err := conn.Request(ctx, cluster)
	if err != nil {
		return false
	}
	if id := answer.(*kmsg.MetadataResponse).ClusterID; id == nil || *id != m.clusterID {
		return false
	}
	own := kmsg.NewPtrDescribeConfigsRequest() // a broker with another id refuses this request
	own.Version, own.Resources = 1, []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(m.settings.BrokerID)), ConfigNames: []string{"broker.id"},
	}}
	answer, err = conn.Request(ctx, own)
	if err != nil {
		return false
	}
	described := answer.(*kmsg.DescribeConfigsResponse).Resources
	return len(described) == 1 && described[0].ErrorCode == 0
}
