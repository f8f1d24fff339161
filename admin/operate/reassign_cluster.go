package operate

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
	"kdrill/admin/reassign/writerates"
	"kdrill/internal/background"
)

// Executor returns the executor of a cluster's reassignments.
func Executor(c *kclient.Client) reassign.Executor {
	return reassign.Executor{Cluster: reassignCluster{c}, Supervisor: c.Config().Supervisor, Folder: c.Config().ThrottleNotes}
}

// reassignCluster translates between package reassign and Kafka's requests. It decides nothing.
type reassignCluster struct{ client *kclient.Client }

func (c reassignCluster) Allowed() error { return c.client.Config().Allowed() }

func (c reassignCluster) Snapshot(ctx context.Context, interest interests.Interest) (*admin.Snapshot, error) {
	return observe.Once(ctx, c.client, interest)
}

func (c reassignCluster) EpochEnds(
	ctx context.Context, s *admin.Snapshot, leader int32, epochs map[admin.TopicPartition]int32,
) map[admin.TopicPartition]int64 {
	return observe.EpochEnds(ctx, c.client, s, leader, epochs)
}

func (c reassignCluster) RecentWrites(ctx context.Context, s *admin.Snapshot) map[admin.TopicPartition]float64 {
	return writerates.Read(ctx, c.client, s)
}

func (c reassignCluster) Writes(ctx context.Context, s *admin.Snapshot) map[admin.TopicPartition]float64 {
	return measureWrites(ctx, c.client, s)
}

func (c reassignCluster) Metadata(ctx context.Context, topics []string) (reassign.Metadata, error) {
	var resp *kmsg.MetadataResponse
	var err error
	if len(topics) == 0 {
		resp, err = c.client.Brokers(ctx)
	} else {
		resp, err = c.client.Metadata(ctx, topics...)
	}
	if err != nil {
		return reassign.Metadata{}, err
	}
	m := reassign.Metadata{Controller: resp.ControllerID, Brokers: map[int32]string{}, Topics: map[string]reassign.TopicMetadata{}}
	m.ClusterID = *cmp.Or(resp.ClusterID, new(strings.Join(c.client.Config().Bootstrap, ",")))
	for _, b := range resp.Brokers {
		m.Brokers[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	for _, t := range resp.Topics {
		if t.Topic != nil && t.ErrorCode != kerr.UnknownTopicOrPartition.Code {
			m.Topics[*t.Topic] = topicMetadata(t)
		}
	}
	return m, nil
}

func topicMetadata(t kmsg.MetadataResponseTopic) reassign.TopicMetadata {
	topic := reassign.TopicMetadata{IsDenied: t.ErrorCode == kerr.TopicAuthorizationFailed.Code, Partitions: map[int32]admin.Partition{}}
	if t.TopicID != [16]byte{} {
		topic.ID = base64.RawURLEncoding.EncodeToString(t.TopicID[:])
	}
	for _, p := range t.Partitions {
		topic.Partitions[p.Partition] = admin.Partition{ID: p.Partition, Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR}
	}
	return topic
}

func (c reassignCluster) Reassignments(ctx context.Context) (all []reassign.Ongoing, err error) {
	resp, err := c.client.ListMoves(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			o := reassign.Ongoing{Replicas: p.Replicas, Adding: p.AddingReplicas, Removing: p.RemovingReplicas}
			o.TopicPartition = admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			all = append(all, o)
		}
	}
	return all, nil
}

func (c reassignCluster) LogDirs(ctx context.Context, wanted map[int32][]admin.TopicPartition) map[int32]reassign.LogDirs {
	all := map[int32]reassign.LogDirs{}
	var mu sync.Mutex
	var asking background.Group
	for id, partitions := range wanted {
		asking.Go(func() {
			answer := c.logDirsOf(ctx, id, partitions)
			mu.Lock()
			defer mu.Unlock()
			all[id] = answer
		})
	}
	asking.Wait()
	return all
}

func (c reassignCluster) logDirsOf(ctx context.Context, broker int32, partitions []admin.TopicPartition) reassign.LogDirs {
	addr := c.client.Addr(broker)
	if addr == "" {
		return reassign.LogDirs{Err: fmt.Errorf("%s does not run", admin.NodeName(broker))}
	}
	answer, err := kclient.ReadLogDirs(ctx, c.client.To(addr), slices.Values(partitions))
	dirs := reassign.LogDirs{Err: err, Futures: map[admin.TopicPartition]reassign.FutureReplica{}}
	dirs.PausesRetention = !answer.KnowsCordons && !c.client.Config().Embedded
	for _, d := range answer.Dirs {
		if d.ErrorCode == 0 {
			dirs.Dirs = append(dirs.Dirs, readDir(d, dirs.Futures))
		}
		dirs.HasFailedDir = dirs.HasFailedDir || d.ErrorCode == kerr.KafkaStorageError.Code
	}
	slices.SortFunc(dirs.Dirs, func(a, b planner.Dir) int { return cmp.Compare(a.Path, b.Path) })
	return dirs
}

// readDir adds the directory's future replicas to futures.
func readDir(d kmsg.DescribeLogDirsResponseDir, futures map[admin.TopicPartition]reassign.FutureReplica) planner.Dir {
	dir := planner.Dir{LogDir: admin.LogDir{Cordoned: d.IsCordoned}, Path: d.Dir, Sizes: map[admin.TopicPartition]int64{}}
	if d.TotalBytes > 0 && d.UsableBytes >= 0 {
		dir.Total = d.TotalBytes
		dir.Usable = d.UsableBytes
	}
	for _, t := range d.Topics {
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			dir.Bytes += p.Size
			if p.IsFuture {
				futures[at] = reassign.FutureReplica{Dir: d.Dir, Size: p.Size}
			} else {
				dir.Sizes[at] = p.Size
			}
		}
	}
	return dir
}

func (c reassignCluster) Reassign(ctx context.Context, replicas map[admin.TopicPartition][]int32) (map[admin.TopicPartition]error, error) {
	req := kadm.AlterPartitionAssignmentsReq{}
	for at, brokers := range replicas {
		req.Assign(at.Topic, at.Partition, brokers)
	}
	answer, err := c.client.Reassign(ctx, req)
	if whole, ok := errors.AsType[*kadm.ErrAndMessage](err); ok {
		err = kclient.Permission(kclient.InWords(whole.Err, whole.ErrMessage), int16(kmsg.AlterPartitionAssignments), "")
	}
	refused := map[admin.TopicPartition]error{}
	answer.Each(func(r kadm.AlterPartitionAssignmentsResponse) {
		if r.Err != nil {
			refused[admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}] = kclient.InWords(r.Err, r.ErrMessage)
		}
	})
	return refused, err
}

func (c reassignCluster) AlterDirs(ctx context.Context, broker int32, dirs map[admin.TopicPartition]string) error {
	byDir := map[string]map[string][]int32{}
	for at, path := range dirs {
		if byDir[path] == nil {
			byDir[path] = map[string][]int32{}
		}
		byDir[path][at.Topic] = append(byDir[path][at.Topic], at.Partition)
	}
	req := kmsg.NewPtrAlterReplicaLogDirsRequest()
	for path, topics := range byDir {
		dir := kmsg.AlterReplicaLogDirsRequestDir{Dir: path}
		for topic, partitions := range topics {
			dir.Topics = append(dir.Topics, kmsg.AlterReplicaLogDirsRequestDirTopic{Topic: topic, Partitions: partitions})
		}
		req.Dirs = append(req.Dirs, dir)
	}
	resp, err := c.client.AtLeader(ctx, broker, req)
	if err != nil {
		return err
	}
	for _, t := range resp.(*kmsg.AlterReplicaLogDirsResponse).Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 && p.ErrorCode != kerr.ReplicaNotAvailable.Code {
				return fmt.Errorf("%s/%d: %w", t.Topic, p.Partition, kclient.ProtocolError(p.ErrorCode, nil))
			}
		}
	}
	return nil
}

// Elect returns the first failure, or waits until the brokers report the elected leaders.
func (c reassignCluster) Elect(ctx context.Context, partitions []admin.TopicPartition) error {
	o := Elect{planned: map[admin.TopicPartition]bool{}}
	for _, at := range partitions {
		o.planned[at] = true
	}
	elections, err := o.hold(ctx, c.client)
	if err != nil {
		return err
	}
	elected := kadm.TopicsSet{}
	for _, e := range elections {
		if e.Error != "" {
			return fmt.Errorf("%s: %s", e.TopicPartition, e.Error)
		}
		elected.Add(e.Topic, e.Partition)
	}
	if len(elected) == 0 {
		return nil
	}
	return waitForLeaders(ctx, c.client, elected, func(p *partitionState) bool { return len(p.Replicas) > 0 && p.Leader == p.Replicas[0] })
}

func (c reassignCluster) AwaitReplicas(ctx context.Context, replicas map[admin.TopicPartition][]int32) {
	topics := map[string]bool{}
	for at := range replicas {
		topics[at.Topic] = true
	}
	limited, cancel := context.WithTimeout(ctx, 2*spreadTimeout)
	defer cancel()
	reportsAll := func(m *kmsg.MetadataResponse) bool { return reportsReplicas(m, replicas) }
	_ = until(limited, c.client, "other replicas", reportsAll, slices.Collect(maps.Keys(topics))...) // the caller reads the result
}

// reportsReplicas ignores the order, which a cancellation can change.
func reportsReplicas(m *kmsg.MetadataResponse, wanted map[admin.TopicPartition][]int32) bool {
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			replicas, isWanted := wanted[admin.TopicPartition{Topic: *cmp.Or(t.Topic, new("")), Partition: p.Partition}]
			if isWanted && !slices.Equal(slices.Sorted(slices.Values(replicas)), slices.Sorted(slices.Values(p.Replicas))) {
				return false
			}
		}
	}
	return true
}
