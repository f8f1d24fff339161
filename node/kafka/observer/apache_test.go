package observer

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/testkit/apache"
)

// TestImageIsWhatApacheDescribes follows a cluster of Apache's while everything in it changes. After each step the image
// must be what Apache's brokers tell an admin client. An observer that starts late gets a snapshot first.
func TestImageIsWhatApacheDescribes(t *testing.T) {
	c := apache.Start(t, 2, "metadata.log.max.record.bytes.between.snapshots=2000", "metadata.max.retention.bytes=1000", "metadata.log.segment.bytes=8388608")
	admin := c.Admin()
	early := follow(t, c, 100)
	compare := func(step string, newest *atomic.Pointer[image.Image]) {
		var ours, theirs []string
		defer func() {
			if t.Failed() {
				t.Logf("%s: %s", step, cmp.Diff(theirs, ours))
			}
		}()
		c.Await(step+": the image is what Apache describes", func() bool {
			im := newest.Load()
			if im == nil {
				return false
			}
			var err error
			if theirs, err = described(t.Context(), admin); err != nil {
				t.Log(err)
				return false
			}
			ours = texts(im)
			return slices.Equal(ours, theirs)
		})
	}
	compare("start", early)
	for _, s := range apache.Steps() {
		if err := s.Do(t.Context(), admin); err != nil {
			t.Errorf("%s: %v", s.Name, err)
		}
		compare(s.Name, early)
	}
	c.Stop(2, syscall.SIGKILL)
	c.AwaitBrokers(1)
	compare("a broker is killed", early)
	late := follow(t, c, 101)
	compare("an observer starts late", late)
}

// follow runs an observer and returns its newest image.
func follow(t *testing.T, c *apache.Cluster, id int32) *atomic.Pointer[image.Image] {
	var newest atomic.Pointer[image.Image]
	o := New(Config{
		ID: id, Directory: record.UUID{15: byte(id)}, ClusterID: apache.ClusterID, Controllers: []string{c.Controller},
		Publish: newest.Store, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = o.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-ended })
	return &newest
}

// texts describes an image as described does.
func texts(im *image.Image) (all []string) {
	add := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	for id, b := range im.Brokers.All() {
		if !b.Fenced {
			add("broker %d at %s:%d", id, b.EndPoints[0].Host, b.EndPoints[0].Port)
		}
	}
	for _, topic := range im.Topics.All() {
		for id, p := range topic.Partitions.All() {
			add("partition %s-%d %x leader %d epoch %d replicas %v isr %v", topic.Name, id, topic.ID, p.Leader, p.LeaderEpoch, p.Replicas, slices.Sorted(slices.Values(p.ISR)))
		}
	}
	for key, value := range im.Configs.All() {
		if key.Type == record.ResourceTopic || key.Type == record.ResourceBroker {
			add("config %d %s %s=%s", key.Type, key.Name, key.Key, value)
		}
	}
	for _, a := range im.ACLs.All() {
		add("acl %d %s %d %s %s %d %d", a.ResourceType, a.ResourceName, a.PatternType, a.Principal, a.Host, a.Operation, a.PermissionType)
	}
	for _, c := range im.Credentials.All() {
		add("user %s %d %d", c.Name, c.Mechanism, c.Iterations)
	}
	for _, q := range im.Quotas.All() {
		var parts []string
		for _, e := range q.Entity {
			parts = append(parts, kadm.ClientQuotaEntityComponent{Type: e.EntityType, Name: e.EntityName}.String())
		}
		slices.Sort(parts)
		add("quota %v %s=%v", parts, q.Key, q.Value)
	}
	slices.Sort(all)
	return all
}

// described asks the brokers for everything that texts contains.
func described(ctx context.Context, a apache.Admin) (all []string, err error) {
	add := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	meta, err := a.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	names := meta.Topics.Names()
	for _, b := range meta.Brokers {
		add("broker %d at %s:%d", b.NodeID, b.Host, b.Port)
	}
	for _, topic := range meta.Topics {
		for id, p := range topic.Partitions {
			add("partition %s-%d %x leader %d epoch %d replicas %v isr %v", topic.Topic, id, [16]byte(topic.ID), p.Leader, p.LeaderEpoch, p.Replicas, slices.Sorted(slices.Values(p.ISR)))
		}
	}
	configs := func(kind int8, found kadm.ResourceConfigs, err error, name string) error {
		for _, r := range found {
			for _, c := range r.Configs {
				if own := c.Source == kmsg.ConfigSourceDynamicTopicConfig || c.Source == kmsg.ConfigSourceDynamicBrokerConfig || c.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig; own && (kind == record.ResourceBroker || c.Source == kmsg.ConfigSourceDynamicTopicConfig) {
					if kind == record.ResourceBroker && (name == "") != (c.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig) {
						continue
					}
					add("config %d %s %s=%s", kind, r.Name, c.Key, c.MaybeValue())
				}
			}
		}
		return err
	}
	topics, err := a.DescribeTopicConfigs(ctx, names...)
	if err := configs(record.ResourceTopic, topics, err, ""); len(names) > 0 && err != nil {
		return nil, err
	}
	brokers, err := a.DescribeBrokerConfigs(ctx, 1)
	if err := configs(record.ResourceBroker, brokers, err, "1"); err != nil {
		return nil, err
	}
	everywhere, err := a.DescribeBrokerConfigs(ctx)
	if err := configs(record.ResourceBroker, everywhere, err, ""); err != nil {
		return nil, err
	}
	acls := kmsg.NewPtrDescribeACLsRequest()
	acls.ResourceType, acls.ResourcePatternType, acls.Operation, acls.PermissionType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny, kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	found, err := acls.RequestWith(ctx, a.Raw)
	if err != nil {
		return nil, err
	}
	for _, r := range found.Resources {
		for _, e := range r.ACLs {
			add("acl %d %s %d %s %s %d %d", r.ResourceType, r.ResourceName, r.ResourcePatternType, e.Principal, e.Host, e.Operation, e.PermissionType)
		}
	}
	users, err := a.DescribeUserSCRAMs(ctx)
	if err != nil {
		return nil, err
	}
	for _, u := range users {
		for _, c := range u.CredInfos {
			add("user %s %d %d", u.User, c.Mechanism, c.Iterations)
		}
	}
	quotas, err := a.DescribeClientQuotas(ctx, false, nil)
	if err != nil {
		return nil, err
	}
	for _, q := range quotas {
		parts := strings.Split(q.Entity.String(), "/")
		parts = parts[:0]
		for _, e := range q.Entity {
			parts = append(parts, e.String())
		}
		slices.Sort(parts)
		for _, v := range q.Values {
			add("quota %v %s=%v", parts, v.Key, v.Value)
		}
	}
	slices.Sort(all)
	return all, nil
}
