package kclient

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TestNothingChangesAReadOnlyCluster sends what changes one past everything that asks in time: by clients of other makes, and requests that
// no operation knows.
func TestNothingChangesAReadOnlyCluster(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	changed := make(chan int16, 100)
	fake.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		if r.Key() == 0 || r.Key() == 8 || r.Key() == 11 || r.Key() == 20 || r.Key() == 22 {
			changed <- r.Key()
		}
		return nil, nil, false
	})
	locked := errors.New("locked")
	cfg := Config{Bootstrap: fake.ListenAddrs(), MayChange: func() error { return locked }}.WithDefaults()
	opts, err := ClientOptions(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(cfg.Bootstrap...))...)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	if topics, err := admin.ListTopics(ctx); err != nil || !topics.Has("orders") {
		t.Fatal(topics, err)
	}
	offsets := kadm.Offsets{}
	offsets.AddOffset("orders", 0, 1, -1)
	for what, do := range map[string]func() error{
		"produce": func() error { // a producer would try again until its records are too old
			_, err := client.Request(ctx, kmsg.NewPtrProduceRequest())
			return err
		},
		"commit offsets": func() error { return admin.CommitAllOffsets(ctx, "g", offsets) },
		"delete":         func() error { _, err := admin.DeleteTopics(ctx, "orders"); return err },
		"join a group": func() error {
			req := kmsg.NewPtrJoinGroupRequest()
			req.Group, req.ProtocolType = "g", "consumer"
			_, err := client.Request(ctx, req)
			return err
		},
	} {
		if err := do(); !errors.Is(err, locked) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if len(changed) > 0 {
		t.Errorf("the cluster got a request with key %d", <-changed)
	}
}
