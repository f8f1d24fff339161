package kclient

import "testing"

// Apache's brokers report all of these as read-only.
func TestUpdateModesOfConfigsThatAreCalledReadOnly(t *testing.T) {
	for _, c := range []struct {
		name, source string
		want         UpdateMode
	}{
		{"log.dirs", SourceFile, ReadOnly},
		{"listener.name.outside.ssl.keystore.location", SourceFile, PerBroker},
		{"listener.name.outside.max.connections", SourceFile, ClusterWide},
		{"leader.replication.throttled.rate", SourceThisBroker, ClusterWide},
	} {
		if got := updateMode(ConfigEntry{Name: c.name, Source: c.source}, true); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
