package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/security/identity"
	"kdrill/cluster"
)

func TestNoSettingFreesANodeFromItsCluster(t *testing.T) {
	for _, role := range []cluster.Role{cluster.Measuring, cluster.Proxying, cluster.Registry} {
		s := trialSpec(1, 1, cluster.Brisk)
		s.Settings = cluster.Settings{"n": {identity.IDSetting: "live", identity.NodesSetting: "/live"}}
		expect := func(line string) {
			files := fmt.Sprint(embedded{}.Plan(&s, cluster.Node{Name: "n", Role: role}, "/dev/nodes/n").Files)
			if !strings.Contains(files, line+"\n") {
				t.Errorf("a %s lacks %s:\n%s", role, line, files)
			}
		}
		expect(identity.NodesSetting + "=/dev/nodes")
		s.Attached = &cluster.Attached{ID: "staging"}
		expect(identity.IDSetting + "=staging")
		expect(identity.NodesSetting + "=")
	}
}

func TestAProgramGetsAllVariablesOfItsCluster(t *testing.T) {
	s := trialSpec(1, 1, cluster.Brisk)
	n := s.AddClient("billing", map[string]string{cluster.RunSetting: "./billing", cluster.ProxySetting: "localhost:1"})
	got := planClient(&s, n, "").Env
	for _, want := range []string{"SPRING_KAFKA_BOOTSTRAP_SERVERS=localhost:1", "KDRILL_CONTEXT=", "KDRILL_CLUSTER=" + s.Name} {
		if !slices.Contains(got, want) {
			t.Errorf("%q lacks %s", got, want)
		}
	}

	s.Attached = &cluster.Attached{ID: "staging"}
	got = planClient(&s, n, "").Env
	if !slices.Contains(got, "KAFKA_BOOTSTRAP_SERVERS=localhost:1") || slices.Contains(got, "KDRILL_CLUSTER="+s.Name) {
		t.Errorf("on an attached cluster: got %q", got)
	}
}
