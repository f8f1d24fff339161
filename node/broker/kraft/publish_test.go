package kraft

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/metadata"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
)

var orders, later = record.UUID{1}, record.UUID{2}

func apply(t *testing.T, im *image.Image, records ...record.Record) *image.Image {
	t.Helper()
	l := image.NewLoader(im)
	if err := l.Load(im.Offset+int64(len(records)), 5, records...); err != nil {
		t.Fatal(err)
	}
	return l.Image()
}

func topic(id record.UUID, replicas ...int32) []record.Record {
	return []record.Record{
		&record.Topic{Name: "orders", TopicID: id},
		&record.Partition{TopicID: id, Replicas: replicas, ISR: replicas, Leader: replicas[0]},
	}
}

func broker(id int32, fenced bool) record.Record {
	return &record.RegisterBroker{BrokerID: id, Fenced: fenced, EndPoints: []record.Endpoint{{Name: "PLAINTEXT", Host: "localhost", Port: uint16(9000 + id)}}}
}

// TestMetadata updates a metadata cache from images. A topic that is deleted and created again at once keeps its new
// partitions.
func TestMetadata(t *testing.T) {
	cache := metadata.New()
	tell := func(old, now *image.Image) (deleted []string) {
		for _, r := range Metadata(old, now, 1) {
			gone, err := cache.Update(r)
			if err != nil {
				t.Fatal(err)
			}
			deleted = append(deleted, gone...)
		}
		return deleted
	}
	first := apply(t, image.New(), append(topic(orders, 1, 2), broker(1, false), broker(2, true))...)
	tell(image.New(), first)
	now := cache.Current()
	if now.ControllerID != 1 || !now.Alive(1) || now.Alive(2) || now.Brokers[1].Endpoints[0].Address() != "localhost:9001" {
		t.Errorf("brokers %+v, controller %d", now.Brokers, now.ControllerID)
	}
	if name, _ := now.TopicName(orders); name != "orders" || now.Topics["orders"].Partitions[0].Leader != 1 {
		t.Errorf("topics %+v", now.Topics)
	}
	idle := apply(t, first, &record.NoOp{})
	if requests := Metadata(first, idle, 1); len(requests) != 0 {
		t.Errorf("%d requests without a change", len(requests))
	}
	again := apply(t, idle, append([]record.Record{&record.RemoveTopic{TopicID: orders}}, topic(later, 2, 1)...)...)
	if deleted := tell(idle, again); len(deleted) != 1 || cache.Current().Topics["orders"].ID != later || cache.Current().Topics["orders"].Partitions[0].Leader != 2 {
		t.Errorf("deleted %v, topics %+v", deleted, cache.Current().Topics["orders"])
	}
	if deleted := tell(again, apply(t, again, &record.RemoveTopic{TopicID: later})); len(deleted) != 1 || len(cache.Current().Topics) != 0 {
		t.Errorf("deleted %v, topics %+v", deleted, cache.Current().Topics)
	}
}

// TestRoles lists what a broker has to do with its replicas after each change.
func TestRoles(t *testing.T) {
	start := apply(t, image.New(), topic(orders, 1, 2)...)
	for _, c := range []struct {
		name   string
		old    *image.Image
		change record.Record
		self   int32
		want   string
	}{
		{"start", image.New(), &record.NoOp{}, 1, "role"},
		{"start without a replica", image.New(), &record.NoOp{}, 3, ""},
		{"another leader", start, &record.PartitionChange{TopicID: orders, Leader: new(int32(2))}, 1, "role"},
		{"a smaller isr", start, &record.PartitionChange{TopicID: orders, ISR: []int32{1}}, 1, "same"},
		{"a replica is added elsewhere", start, &record.PartitionChange{TopicID: orders, Replicas: []int32{1, 2, 3}, AddingReplicas: []int32{3}}, 1, "same"},
		{"a replica is added here", start, &record.PartitionChange{TopicID: orders, Replicas: []int32{1, 2, 3}, AddingReplicas: []int32{3}}, 3, "new role"},
		{"the replica here is removed", start, &record.PartitionChange{TopicID: orders, Replicas: []int32{1}, ISR: []int32{1}, Leader: new(int32(1))}, 2, "delete epoch 1"},
		{"the topic is deleted", start, &record.RemoveTopic{TopicID: orders}, 2, "delete epoch -2"},
	} {
		got := ""
		changes := Roles(c.old, apply(t, start, c.change), c.self)
		if r := changes.Roles; r != nil {
			got = "role"
			if r.TopicStates[0].PartitionStates[0].IsNew && c.old.Offset >= 0 {
				got = "new role"
			}
		}
		if s := changes.Stop; s != nil {
			got += map[int32]string{1: "delete epoch 1", duringDelete: "delete epoch -2"}[s.Topics[0].PartitionStates[0].LeaderEpoch]
		}
		if len(changes.Same) > 0 {
			got += "same"
		}
		if got != c.want {
			t.Errorf("%s: broker %d gets %q, want %q", c.name, c.self, got, c.want)
		}
	}
}

func TestSource(t *testing.T) {
	images := image.NewImages()
	s := &Source{Images: images}
	follow, _ := s.OverridesChange(t.Context())
	images.Publish(apply(t, image.New(), append(topic(orders, 1, 2), broker(1, false), broker(2, true),
		&record.Config{ResourceType: record.ResourceTopic, ResourceName: "orders", Name: "retention.ms", Value: new("1")},
		&record.Config{ResourceType: record.ResourceBroker, ResourceName: "", Name: "log.cleaner.threads", Value: new("2")},
		&record.ClientQuota{Entity: []record.QuotaEntity{{EntityType: "client-id"}, {EntityType: "user", EntityName: new("a b")}}, Key: "producer_byte_rate", Value: 1024},
		&record.UserSCRAMCredential{Name: "alice", Mechanism: 1, Salt: []byte("s"), StoredKey: []byte("k"), ServerKey: []byte("v"), Iterations: 4096},
		&record.AccessControlEntry{ID: orders, ResourceType: 2, ResourceName: "orders", PatternType: 3, Principal: "User:alice", Host: "*", Operation: 3, PermissionType: 3},
	)...))
	want := map[string]map[string]string{
		"topics/orders":                 {"retention.ms": "1"},
		"brokers/<default>":             {"log.cleaner.threads": "2"},
		"brokers/1":                     {},
		"users/a%20b/clients/<default>": {"producer_byte_rate": "1024"},
		"users/alice":                   {"SCRAM-SHA-256": "salt=cw==,stored_key=aw==,server_key=dg==,iterations=4096"},
	}
	for entity, config := range want {
		got, err := s.Overrides(t.Context(), entity)
		if diff := cmp.Diff(config, got); err != nil || diff != "" {
			t.Errorf("%s: %v %s", entity, err, diff)
		}
	}
	if users, _ := s.Entities(t.Context(), "users"); !cmp.Equal(users, []string{"a%20b", "alice"}) {
		t.Errorf("users %q", users)
	}
	if a, _, err := s.Assignment(t.Context(), "orders"); err != nil || !cmp.Equal(a.Replicas(0), []int32{1, 2}) {
		t.Errorf("assignment %+v, %v", a, err)
	}
	if live, _ := s.Brokers(t.Context()); !cmp.Equal(live, []int32{1}) {
		t.Errorf("live brokers %v", live)
	}
	on, _ := s.ACLs(t.Context())
	if entries, _ := s.ACL(t.Context(), on[0]); len(on) != 1 || len(entries) != 1 || entries[0].Operation != kmsg.ACLOperationRead {
		t.Errorf("ACLs of %v: %v", on, entries)
	}
	changed := map[string]bool{}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_ = follow(ctx, func(entity string) {
		changed[entity] = true
		if len(changed) == 4 {
			cancel()
		}
	})
	if len(changed) != 4 || !changed["users/alice"] || !changed["brokers/<default>"] {
		t.Errorf("changed entities %v", changed)
	}
}
