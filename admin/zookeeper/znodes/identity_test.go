package znodes

import (
	"strings"
	"testing"

	"kdrill/admin/security/identity"
	"kdrill/admin/zookeeper/ensemble"
)

func TestOnlyTheFirstClusterIsChanged(t *testing.T) {
	server := serve(t)
	setup := dial(t, server)
	for _, name := range []string{"dev", "live"} {
		for _, at := range []string{"", "/cluster", "/cluster/id"} {
			if _, err := setup.Create(t.Context(), "/"+name+at, []byte(`{"version":"1","id":"`+name+`"}`), false); err != nil {
				t.Fatal(err)
			}
		}
	}
	access := ensemble.Access{Identity: new(identity.Pin)}
	for _, step := range []struct{ chroot, problem string }{
		{"/dev", ""}, {"/live", "id live instead of dev"}, {"/empty", "id unknown instead of dev"}, {"/dev", ""},
	} {
		c, err := Dial(t.Context(), Config{Connect: server + step.chroot, Access: access})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Create(t.Context(), "/change", nil, true)
		c.Close()
		if (err == nil) != (step.problem == "") || err != nil && !strings.Contains(err.Error(), step.problem) {
			t.Errorf("%s: %v, want %q", step.chroot, err, step.problem)
		}
	}
	root, err := setup.Get(t.Context(), "/")
	if got := strings.Count(strings.Join(root.Children, " "), "change"); err != nil || got != 2 {
		t.Errorf("%d changes, want 2: %v", got, err)
	}
}
