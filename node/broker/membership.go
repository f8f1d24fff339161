package broker

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/api"
	"kdrill/node/broker/state"
	"kdrill/node/kafka/wire"
)

// membership connects a broker to its cluster. Where the cluster keeps its metadata makes a difference only here: each
// place has one file with one implementation.
type membership interface {
	// join connects to the cluster. It returns the cluster's ID and its state.
	join(ctx context.Context) (clusterID string, source state.Source, err error)
	// assemble creates the parts that need those of the broker.
	assemble()
	// adapt sets the parts of the API that depend on the cluster.
	adapt(*api.Broker)
	// versions returns the supported requests, given those of Kafka 3.9 with ZooKeeper.
	versions(wire.Table) wire.Table
	// features adds the levels of features to the supported requests.
	features(*kmsg.ApiVersionsResponse)
	// bumpsEpochs reports whether each transaction ends with a higher epoch (KIP-890).
	bumpsEpochs() bool

	// register announces the broker, whose logs are open.
	register(ctx context.Context) error
	// announce updates the registration after a change of the listeners.
	announce(ctx context.Context) error
	// epoch returns the epoch of the registration, -1 before the first one.
	epoch() int64
	// health returns nil while the broker is registered and serves; otherwise it returns the reason.
	health() error
	// serves reports whether a broker can join an ISR.
	serves(broker int32) bool
	// run keeps the registration, and takes part in the control of the cluster, until ctx ends.
	run(ctx context.Context) error

	// controls reports whether this broker is the controller.
	controls() bool
	// replicaMoved informs the controllers that a replica is in another log directory, if they need it.
	replicaMoved()
	// groupConfig returns the configurations that a group sets itself.
	groupConfig(group string) map[string]string
	// configChanged informs the controllers of a changed configuration.
	configChanged()
	// alterPartition sends a leader's request to the controller.
	alterPartition(context.Context, *kmsg.AlterPartitionRequest) (*kmsg.AlterPartitionResponse, error)
	// handOver moves leadership to other brokers before this one stops.
	handOver(ctx context.Context)
	// halt lets the broker stop as if it were killed: the cluster only notices that when its session expires.
	halt()
	// collect adds the metrics of the controller on this broker.
	collect(sink)
	// close ends the connection to the cluster. Calls that wait for it fail.
	close()
}

// newMembership returns the membership that the broker's properties ask for.
func newMembership(b *Broker) membership {
	if len(b.settings.Controllers) > 0 {
		return &kraftMember{Broker: b}
	}
	return &zookeeperMember{Broker: b}
}
