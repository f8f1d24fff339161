package cli

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheFlagsAndVariablesChooseOneCluster(t *testing.T) {
	const refused = "(refused)"
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers=kafka:9092")
	c := computer{contexts: currentProd, local: []string{"shop"}}
	for _, test := range []struct {
		scope                 Scope
		flags, variable, want string
	}{
		{Brokers, "--cluster shop", "", "shop"},
		{Brokers, "--bootstrap-server kafka:9092", "", "kafka:9092"},
		{Brokers, "--context prod --cluster shop", "", refused},
		{Brokers, "--context prod --bootstrap-server kafka:9092", "", refused},
		{Brokers, "--context prod", "shop", "prod"},
		{Brokers, "--cluster shop --bootstrap-server localhost:19093", "", "localhost:19093"},
		{Brokers, "--cluster shop --bootstrap-server localhost:19093 --ssh bastion", "", refused},
		{Brokers, "--cluster shop --bootstrap-server kafka:9092", "", refused},
		{NoCluster, "--command-config " + file, "", "prod"},
	} {
		a, _ := c.start(t, test.scope, strings.Fields(test.flags)...)
		t.Setenv(ClusterVariable, test.variable)
		err := cmp.Or(a.Settle(), a.Settle()) // the second call must not take the result for flags
		got := a.Name()
		if ExitStatus(err) == ExitUsage {
			got = refused
		}
		if got != test.want {
			t.Errorf("%+v: got %s, %v", test, got, err)
		}
	}
}

func TestOnlyTheChosenContextWarnsOfUnknownKeys(t *testing.T) {
	c := computer{contexts: currentProd + "    flavour: mild\n  test:\n    bootstrap-server: [test:9092]\n"}
	for name, want := range map[string]bool{"prod": true, "test": false} {
		a, warnings := c.start(t, Brokers, "--context", name)
		if err := a.Settle(); err != nil || strings.Contains(warnings.String(), "flavour") != want {
			t.Errorf("%s: got %q, %v", name, warnings, err)
		}
	}

	a, warnings := c.start(t, Brokers)
	a.warnOf = nil
	if err := a.Settle(); err != nil || warnings.Len() > 0 {
		t.Errorf("a quiet connection: got %q, %v", warnings, err)
	}
}

func TestAChangeByAddressIsCheckedUnlessAContextAllowsIt(t *testing.T) {
	c := computer{contexts: currentProd + "    read-only: true\n  open:\n    bootstrap-server: [prod:9092]\n    read-only: false\n"}
	for flags, isChecked := range map[string]bool{"--bootstrap-server prod:9092": true, "--context open": false, "--cluster shop": false} {
		a, _ := c.start(t, Brokers, strings.Fields(flags)...)
		if err := a.Settle(); err != nil {
			t.Fatal(err)
		}
		if check := changeCheck(a); (check != nil) != isChecked {
			t.Errorf("%s: a change is checked: %t", flags, check != nil)
		}
	}
}
