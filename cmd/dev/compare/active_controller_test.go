package compare

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/need"
	"kdrill/node/kafka/wire"
)

// BenchmarkActiveController kills the active controller of both engines in turn, each in a quorum of three with the same
// timeouts. It measures the time until another controller has committed a change.
func BenchmarkActiveController(b *testing.B) {
	jars := need.Kafka(b, need.Kafka4)
	engines := []string{cluster.Embedded, "apache-" + need.Kafka4}
	clusters := make([]*stage.Cluster, len(engines))
	for i, engine := range engines {
		clusters[i] = stage.New(b, "KAFKA_HEAP_OPTS=")
		clusters[i].Run("engine", "add", jars)
		clusters[i].Run("up", "--mode", "kraft", "--engine", engine, "--brokers", "1", "--timing", "apache", "--timeout", longTimeout.String())
	}
	replaced := make([][]float64, len(engines))
	for b.Loop() {
		for i, c := range clusters {
			replaced[i] = append(replaced[i], replaceController(b, c).Seconds()*1e3)
		}
	}
	for i, engine := range engines {
		fmt.Printf("\n%-12s median %5.0f ms of %.0f", engine, median(replaced[i]), replaced[i]) // the log of a benchmark is cut
	}
	fmt.Println()
	b.ReportMetric(median(replaced[0])/median(replaced[1]), "kdrill/apache")
	b.ReportMetric(0, "ns/op")
}

// replaceController kills the active controller, waits for the next one, and starts the killed one again.
func replaceController(b *testing.B, c *stage.Cluster) time.Duration {
	var active cluster.NodeStatus
	controllers := map[int32]cluster.NodeStatus{}
	for _, n := range c.Status().Nodes {
		if n.Role == cluster.Controller {
			controllers[int32(n.ID)] = n
		}
	}
	eventually(b, "all controllers follow the active one", func() bool {
		for _, n := range controllers {
			if q := quorumOf(b, n.Address); q.ErrorCode == 0 && inStep(q) {
				active = controllers[q.LeaderID]
				return true
			}
		}
		return false
	})
	var others []*wire.Client
	for _, n := range controllers {
		if n.ID != active.ID {
			conn, err := (wire.Dialer{}).Dial(b.Context(), n.Address, "benchmark")
			if err != nil {
				b.Fatal(err)
			}
			defer conn.Close()
			others = append(others, conn)
		}
	}
	changed := make(chan time.Time, len(others))
	killed := time.Now()
	if err := syscall.Kill(active.PID, syscall.SIGKILL); err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(b.Context())
	defer cancel()
	for _, conn := range others {
		go func() {
			for tick := time.NewTicker(5 * time.Millisecond); ctx.Err() == nil; <-tick.C {
				if changes(ctx, conn) {
					changed <- time.Now()
					return
				}
			}
		}()
	}
	took := (<-changed).Sub(killed)
	c.Run("restart", active.Name, "--yes")
	return took
}

// quorumOf returns what a controller knows of the quorum. Only the active one answers without an error.
func quorumOf(b *testing.B, controller string) kmsg.DescribeQuorumResponseTopicPartition {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 1
	req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	var resp kmsg.Response
	conn, err := (wire.Dialer{}).Dial(b.Context(), controller, "benchmark")
	if err == nil {
		defer conn.Close()
		resp, err = conn.Request(b.Context(), req)
	}
	if err != nil {
		return kmsg.DescribeQuorumResponseTopicPartition{ErrorCode: -1}
	}
	return resp.(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0]
}

// inStep reports whether all voters have fetched just now, and have everything that is committed.
func inStep(q kmsg.DescribeQuorumResponseTopicPartition) bool {
	for _, v := range q.CurrentVoters {
		if v.LogEndOffset < q.HighWatermark || time.Since(time.UnixMilli(v.LastFetchTimestamp)) > time.Second {
			return false
		}
	}
	return len(q.CurrentVoters) == 3
}

// changes reports whether a controller commits a change.
func changes(ctx context.Context, controller *wire.Client) bool {
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Version = 1
	req.Entries = []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: new("benchmark")}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: float64(time.Now().UnixNano())}},
	}}
	resp, err := controller.Request(ctx, req)
	return err == nil && resp.(*kmsg.AlterClientQuotasResponse).Entries[0].ErrorCode == 0
}
