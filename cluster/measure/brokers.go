package measure

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/kclient"
	"kdrill/admin/security"
	"kdrill/cluster"
)

// brokers is a connection to a cluster.
type brokers struct {
	*kgo.Client
	gated *kclient.Client // for requests that can keep a broker's thread, which the other client would repeat
}

// dial connects to the brokers. The client also gets control records, because one may be the last record of a partition.
func dial(status cluster.Status, more ...kgo.Opt) (*brokers, error) {
	options := append(more, kgo.SeedBrokers(status.Bootstrap...), kgo.ClientID("kdrill"), kgo.KeepControlRecords(),
		kgo.MetadataMinAge(100*time.Millisecond)) // by default, an unknown topic is cached for as long as settled waits for it
	cfg := kclient.Config{
		Bootstrap: status.Bootstrap, Embedded: status.IsEmbedded(), Memos: cluster.MemosOf(status),
		Deadline: 5 * time.Second,
	}
	a := status.Attached
	login, err := a.Security()
	if err != nil {
		return nil, err
	}
	login.Identity = status.Identity()
	cfg.Identity = login.Identity
	if a != nil {
		cfg.Properties = a.Properties
		cfg.Tokens = a.Tokens
		cfg.Route = a.Over()
	}
	options = append(options, security.Options(login, a.Over())...)
	gated, err := kclient.Open(cfg)
	if err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		gated.Close()
		return nil, err
	}
	return &brokers{client, gated}, nil
}

// Close ends all connections.
func (b *brokers) Close() {
	b.Client.Close()
	b.gated.Close()
}

// configsOf returns the configs of a topic.
func (b *brokers) configsOf(ctx context.Context, topic string) ([]kclient.ConfigEntry, error) {
	configs, err := b.gated.TopicConfigs(ctx, topic)
	if err != nil && !kclient.Refused(err) { // a refusal names the topic
		err = fmt.Errorf("read the configs of %s: %w", topic, err)
	}
	return configs, err
}
