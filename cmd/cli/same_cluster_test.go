package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestAFlagMayRepeatOnlyItsCluster(t *testing.T) {
	for second, isRefused := range map[string]bool{"shop": false, "prod": true} {
		root := NewRoot(&App{})
		RefuseSecondValues(root)
		if err := root.ParseFlags([]string{"--cluster", "shop", "--cluster", second}); (err != nil) != isRefused {
			t.Errorf("shop and %s: got %v", second, err)
		}
	}
}

func TestAChangeRefusesTheWorkersOfOtherBrokers(t *testing.T) {
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID("own"))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	workersOf := func(id string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"version":"3.9.1","kafka_cluster_id":%q}`, id)
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	broker, other := kafka.ListenAddrs()[0], workersOf("other")
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers="+broker)
	saved := computer{contexts: fmt.Sprintf("current: prod\ncontexts: {prod: {bootstrap-server: ['%s'], connect: '%s'}}", broker, other)}

	for name, test := range map[string]struct {
		computer  computer
		flags     []string
		isRefused bool
	}{
		"other brokers":             {computer{}, []string{"--bootstrap-server", broker, "--connect", other}, true},
		"the brokers of a file":     {computer{}, []string{"--command-config", file, "--connect", other}, true},
		"the same brokers":          {computer{}, []string{"--bootstrap-server", broker, "--connect", workersOf("own")}, false},
		"workers without an id":     {computer{}, []string{"--bootstrap-server", broker, "--connect", workersOf("")}, false},
		"no flag names the brokers": {saved, []string{"--connect", other}, false},
		"no flag names the workers": {saved, []string{"--context", "prod"}, false},
	} {
		a, _ := test.computer.start(t, Services, test.flags...)
		if err := a.Settle(); err != nil {
			t.Fatal(err)
		}
		if err := checkServersAgree(a); (ExitStatus(err) == ExitUsage) != test.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
