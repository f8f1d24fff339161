package cluster

import (
	"slices"
	"testing"
)

func TestAProgramGetsTheNameOfALocalClusterOnly(t *testing.T) {
	s := NewSpec("shop", 1, 1, Brisk)
	if got := ValuesOf(s.ProgramVariables("proxy:1")); got[ClusterVariable] != "shop" {
		t.Errorf("a local cluster: got %v", got)
	}
	s.Attached = &Attached{}
	if got := ValuesOf(s.ProgramVariables("proxy:1")); got[ClusterVariable] != "" || got["BOOTSTRAP_SERVERS"] != "proxy:1" {
		t.Errorf("an attached cluster: got %v", got)
	}
}

func TestAProgramDoesNotInheritARealRegistry(t *testing.T) {
	kept := []string{"HOME=/", "SPRING_KAFKA_CONSUMER_PROPERTIES_SCHEMA_REGISTRY_URL=mock://test"}
	removed := []string{"SCHEMA_REGISTRY_URL=https://real", "SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL=https://real"}
	if got := WithoutRegistry(slices.Concat(removed, kept)); !slices.Equal(got, kept) {
		t.Errorf("got %q, want %q", got, kept)
	}
}
