package compare

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"kdrill/node/kafka/log"
	"kdrill/node/kafka/wire"
)

// readReport is the report of a reader that only looks for the ends of batches. A full client in any language would use
// more processor time than the broker, on the same processors.
type readReport struct {
	Bytes  int64
	Took   time.Duration
	Answer []time.Duration // response time of each fetch
}

// readTopic reads a topic several times from its start to its current end. It sends one fetch at a time to each broker,
// with the default sizes of consumers. It runs as a separate process and prints its report.
//
//	drain BOOTSTRAP,... TOPIC
func readTopic(args []string) int {
	var total readReport
	var err error
	for range passes {
		var once readReport
		once, err = readOnce(context.Background(), strings.Split(args[0], ","), args[1])
		if err != nil {
			break
		}
		total.Bytes, total.Took, total.Answer = total.Bytes+once.Bytes, total.Took+once.Took, append(total.Answer, once.Answer...)
	}
	slices.Sort(total.Answer)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(total)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// measureReads runs readTopic in a separate process.
func (c *contender) measureReads(topic string) readReport {
	out, err := exec.Command("drain", strings.Join(c.bootstrap(), ","), topic).Output()
	if err != nil {
		c.T.Fatalf("%s: drain %s: %v", c.engine, topic, err)
	}
	var result readReport
	if err := json.Unmarshal(out, &result); err != nil {
		c.T.Fatal(err)
	}
	return result
}

func readOnce(ctx context.Context, bootstrap []string, topic string) (readReport, error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap...))
	if err != nil {
		return readReport{}, err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	known, err := admin.Metadata(ctx, topic)
	if err != nil {
		return readReport{}, err
	}
	ends, err := admin.ListEndOffsets(ctx, topic)
	if err != nil {
		return readReport{}, err
	}
	var parts []*partitionReader
	for _, b := range known.Brokers {
		conn, err := (wire.Dialer{}).Dial(ctx, fmt.Sprintf("%s:%d", b.Host, b.Port), "drain")
		if err != nil {
			return readReport{}, err
		}
		defer conn.Close()
		conn.Recycle()
		part := &partitionReader{conn: conn, topic: topic, next: map[int32]int64{}, ends: map[int32]int64{}}
		for _, p := range known.Topics[topic].Partitions {
			if end, _ := ends.Lookup(topic, p.Partition); p.Leader == b.NodeID && end.Offset > 0 {
				part.next[p.Partition], part.ends[p.Partition] = 0, end.Offset
			}
		}
		parts = append(parts, part)
	}
	began := time.Now()
	var group errgroup.Group
	for _, p := range parts {
		group.Go(func() error { return p.run(ctx) })
	}
	err = group.Wait()
	all := readReport{Took: time.Since(began)}
	for _, p := range parts {
		all.Bytes += p.result.Bytes
		all.Answer = append(all.Answer, p.result.Answer...)
	}
	return all, err
}

// partitionReader reads the partitions of one leader.
type partitionReader struct {
	conn       *wire.Client
	topic      string
	next, ends map[int32]int64 // for each partition that has not been read to its end
	result     readReport
}

// The defaults of consumers.
const (
	fetchBytes     = 50 << 20
	partitionBytes = 1 << 20
)

func (s *partitionReader) run(ctx context.Context) error {
	for len(s.next) > 0 {
		began := time.Now()
		answer, err := s.conn.Request(ctx, s.request())
		if err != nil {
			return err
		}
		s.result.Answer = append(s.result.Answer, time.Since(began))
		for _, t := range answer.(*kmsg.FetchResponse).Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return fmt.Errorf("fetch %s/%d: %w", s.topic, p.Partition, err)
				}
				s.took(p.Partition, p.RecordBatches)
			}
		}
	}
	return nil
}

func (s *partitionReader) request() *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionEpoch, req.MaxWaitMillis, req.MinBytes, req.MaxBytes = 12, -1, 500, 1, fetchBytes
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic = s.topic
	for id, offset := range s.next {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = id, offset, partitionBytes
		topic.Partitions = append(topic.Partitions, p)
	}
	req.Topics = append(req.Topics, topic)
	return req
}

// took counts the complete batches of a response. Apache's brokers cut off the last batch at the maximum size.
func (s *partitionReader) took(partition int32, batches []byte) {
	for b, err := range log.Batches(batches) {
		if err != nil {
			break
		}
		s.next[partition] = b.LastOffset() + 1
		s.result.Bytes += int64(b.Size())
	}
	if s.next[partition] >= s.ends[partition] {
		delete(s.next, partition)
	}
}
