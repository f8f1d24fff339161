package state

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"kdrill/internal/layout"
	"kdrill/internal/testkit/synctest"
)

func TestConfigurationsThatCouldNotBeReadAreReadLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		changed := make(chan string, 1)
		c := NewTopicConfigs(nil, func(topic string) { changed <- topic }, nil, slog.New(slog.DiscardHandler))
		back := time.Now().Add(time.Minute) // when ZooKeeper answers again
		c.read = func(ctx context.Context, topic string) (map[string]string, error) {
			select {
			case <-time.After(time.Until(back)):
				return map[string]string{"min.insync.replicas": "2"}, nil
			case <-ctx.Done():
				return nil, errors.New("no connection")
			}
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go c.catchUp(ctx)
		limit, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		topics := map[string]bool{"orders": true}
		if err := c.Load(limit, topics); err == nil {
			t.Fatal("loaded")
		}
		c.LoadLater(topics)
		if topic := <-changed; topic != "orders" || c.Overrides("orders")["min.insync.replicas"] != "2" || time.Now().Before(back) {
			t.Errorf("%s has %v", topic, c.Overrides("orders"))
		}
	})
}

// A broker starts with a topic whose configuration makes no sense, and keeps its records until it does again.
func TestAMalformedConfigurationDeletesNothing(t *testing.T) {
	changed := make(chan string, 1)
	c := NewTopicConfigs(nil, func(topic string) { changed <- topic }, nil, slog.New(slog.DiscardHandler))
	data := "{\"version\":1,"
	c.read = func(context.Context, string) (map[string]string, error) {
		e, err := layout.Decode[layout.EntityConfiguration]("/config/topics/orders", []byte(data))
		return e.Config, err
	}
	if err := c.Load(t.Context(), map[string]bool{"orders": true}); err != nil {
		t.Fatalf("the broker does not start: %v", err)
	}
	if now := c.Overrides("orders"); now["retention.ms"] != "-1" || now["retention.bytes"] != "-1" {
		t.Errorf("records may be deleted: %v", now)
	}
	data = `{"version":1,"config":{"cleanup.policy":"compact"}}`
	c.takeTopic(t.Context(), "orders")
	if topic, now := <-changed, c.Overrides("orders"); topic != "orders" || len(now) != 1 {
		t.Errorf("%s has %v", topic, now)
	}
}

// The read would wait behind the broker's own writes.
func TestACreatedTopicIsNotReadAgain(t *testing.T) {
	c := NewTopicConfigs(nil, nil, nil, slog.New(slog.DiscardHandler))
	c.read = func(context.Context, string) (map[string]string, error) { return nil, errors.New("it was read") }
	c.Created("orders", map[string]string{"min.insync.replicas": "2"})
	c.Created("returns", nil)
	if err := c.Load(t.Context(), map[string]bool{"orders": true, "returns": true}); err != nil {
		t.Fatal(err)
	}
	if now := c.Overrides("orders"); now["min.insync.replicas"] != "2" {
		t.Errorf("orders has %v", now)
	}
}
