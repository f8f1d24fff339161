package apps

import (
	"strings"
	"testing"
)

func TestInvalidFaults(t *testing.T) {
	for _, tt := range []struct {
		fault Injection
		want  string
	}{
		{Injection{Request: "produced"}, "there is no request produced: did you mean produce?"},
		{Injection{Request: "x"}, "there is no request x: use add-partitions-to-txn, "},
		{
			Injection{Request: "produce", Error: "REBALANCE_IN_PROGRESS"},
			"brokers do not return REBALANCE_IN_PROGRESS for produce: use CLUSTER_AUTHORIZATION_FAILED, ",
		},
		{Injection{Request: "produce", Error: "not_enough_replica"}, "did you mean NOT_ENOUGH_REPLICAS?"},
		{Injection{Error: "REQUEST_TIMED_OUT"}, "an error needs the name of a request"},
		{Injection{Request: "metadata", Error: "REQUEST_TIMED_OUT"}, "no error can be returned for metadata"},
		{Injection{Silent: true, Delay: 1}, "exclude each other"},
		{Injection{Delay: 1, After: true}, "after cannot be combined with delay"},
		{Injection{Request: "produce", Corrupt: true}, "corrupt cannot be combined with produce: use fetch"},
		{Injection{Request: "metadata", Rate: 1}, "rate cannot be combined with metadata: use produce or fetch"},
		{Injection{Request: "heartbeat", Topic: "orders"}, "topic cannot be combined with heartbeat"},
		{Injection{Request: "offset-commit", Redeliver: true}, "redeliver needs consumer"},
		{Injection{Request: "consumer", Silent: true}, "removes it from its group"},
		{Injection{Share: 101}, "1% to 100%"},
	} {
		if err := tt.fault.Check(); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: %v, want %s", tt.fault, err, tt.want)
		}
	}
}

func TestUnseenNamesGetWarnings(t *testing.T) {
	r := Report{Brokers: []int32{1, 2}, Clients: []Client{{Identity: Identity{Application: "billing", Client: "producer-1"}, Groups: []string{"mail"}, Writes: []string{"orders"}}}}
	known, unknown := int32(2), int32(3)
	for _, tt := range []struct {
		fault Injection
		want  string
	}{
		{Injection{Client: "billing", Group: "mail", Topic: "orders", Broker: &known}, ""},
		{Injection{Client: "billng"}, "no application has used the proxy with the client billng yet: did you mean billing?"},
		{Injection{Topic: "logs"}, "no application has used the proxy with the topic logs yet"},
		{Injection{Broker: &unknown}, "the proxy does not know broker-3 yet, only broker-1, broker-2"},
	} {
		if got := strings.Join(r.Unseen(tt.fault), "\n"); got != tt.want {
			t.Errorf("%+v: %q, want %q", tt.fault, got, tt.want)
		}
	}
}
