package controller

import (
	"time"

	"kdrill/node/kafka/record"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/token"
)

// Settings are a controller's properties in server.properties, with Apache's names.
type Settings struct {
	NodeID    int32
	ClusterID string

	SessionTimeout time.Duration // broker.session.timeout.ms
	MaxIdle        time.Duration // metadata.max.idle.interval.ms: without other records, one shows that the controller works
	Rebalance      time.Duration // leader.imbalance.check.interval.seconds; 0 without auto.leader.rebalance.enable
	UncleanCheck   time.Duration // unclean.leader.election.interval.ms

	SnapshotBytes    int           // metadata.log.max.record.bytes.between.snapshots
	SnapshotInterval time.Duration // metadata.log.max.snapshot.interval.ms

	// Values has the properties that are defaults of topics, such as min.insync.replicas.
	Values settings.Values
	// Bootstrap has the first records of an empty log, such as the levels of features.
	Bootstrap []record.Record
}

// DefaultSettings returns Apache's defaults.
func DefaultSettings() Settings {
	values, _ := settings.NewValues(nil)
	return Settings{
		Values:         values,
		SessionTimeout: 9 * time.Second, MaxIdle: 500 * time.Millisecond,
		Rebalance: 300 * time.Second, UncleanCheck: 5 * time.Minute,
		SnapshotBytes: 20 << 20, SnapshotInterval: time.Hour,
		Bootstrap: Bootstrap(),
	}
}

// Bootstrap returns the first records of a cluster that Apache 4.4 has formatted with its defaults.
func Bootstrap() []record.Record {
	var levels []record.Record
	for _, f := range supported {
		if f.fresh > 0 {
			levels = append(levels, &record.FeatureLevel{Name: f.name, Level: f.fresh})
		}
	}
	return levels
}

// TokenKey returns the key of delegation tokens. Its secret is empty if they are disabled.
func (s *Settings) TokenKey() token.Key {
	return token.Key{
		Secret:      s.Values.Text("delegation.token.secret.key"),
		MaxLifetime: s.Values.Int("delegation.token.max.lifetime.ms"), Lifetime: s.Values.Int("delegation.token.expiry.time.ms"),
	}
}
