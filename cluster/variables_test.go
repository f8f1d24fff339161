package cluster

import "testing"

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
