package cmd

import (
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/cmd/cli"
)

func startBroker(t *testing.T, clusterID string) (address string) {
	t.Helper()
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID(clusterID))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(broker.Close)
	return broker.ListenAddrs()[0]
}

// startBalancer forwards connections to a broker, which does not advertise the balancer's address.
func startBalancer(t *testing.T, broker string) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			if server, err := net.Dial("tcp", broker); err == nil {
				go forward(server, client)
				go forward(client, server)
			}
		}
	}()
	return listener
}

func TestAContextProtectsItsClusterAtEachAddress(t *testing.T) {
	live, trial := startBroker(t, "live"), startBroker(t, "trial")
	for _, wasUsed := range []bool{false, true} {
		c, balancer := newComputer(t), startBalancer(t, live)
		c.write(filepath.Join(c.state, "contexts.yaml"), fmt.Sprintf("contexts: {prod: {bootstrap-server: ['%s']}}", balancer.Addr()))
		if wasUsed { // its id is known although it is out of reach now
			a, _ := c.choose("topics", "--context", "prod")
			cfg, err := a.AdminConfig(t.Context())
			if err == nil {
				_, err = cli.ClusterID(t.Context(), cfg)
			}
			if err != nil || balancer.Close() != nil {
				t.Fatal(err)
			}
		}

		for broker, want := range map[string]string{live: "prod is read-only", trial: "<nil>"} {
			a, _ := c.choose("topic", "delete", "--bootstrap-server", broker)
			if got := fmt.Sprint(a.Allowed()); !strings.Contains(got, want) {
				t.Errorf("the context was used: %t: got %s, want %s", wasUsed, got, want)
			}
		}
	}
}

func TestAnUnknownContextIsRefusedEverywhere(t *testing.T) {
	c := newComputer(t, computer.useContext, func(c computer) { c.addLocal("shop") })
	for _, command := range []string{"", "up", "down", "demo", "status", "schemas", "drill run"} {
		for name, want := range map[string]string{"pord": refused, "shop": "shop", "default": "default"} {
			t.Setenv(cli.ContextVariable, "")
			if got := c.clusterOf(command + " --context " + name); got != want {
				t.Errorf("%s --context %s acts on %s, want %s", command, name, got, want)
			}
			t.Setenv(cli.ContextVariable, name)
			if got := c.clusterOf(command); got != want {
				t.Errorf("%s with the variable %s acts on %s, want %s", command, name, got, want)
			}
		}
	}
}

func TestAFlagNamesOnlyOneClusterOrServer(t *testing.T) {
	const first, second = "http://ann:s3cret@127.0.0.1:1", "http://ann:s3cret@127.0.0.1:2"
	for _, line := range []string{
		"topics --bootstrap-server", "schemas --registry", "connectors --connect", "topics --ssh", "topics --socks",
		"topics --port-forward", "topics --kube-context", "copy --to-context", "up --like",
	} {
		name, flag, _ := strings.Cut(line, " ")
		for value, want := range map[string]string{first: "<nil>", second: "it already names http://127.0.0.1:1"} {
			command, _, err := Commands().Find([]string{name})
			if err != nil {
				t.Fatal(err)
			}
			if err = command.ParseFlags([]string{flag, first, flag, value}); err != nil {
				err = command.FlagErrorFunc()(command, err)
			}
			if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
				t.Errorf("%s: got %s, want %s", line, got, want)
			}
		}
	}
}

func TestALoginForTLSIsNotSentWithoutIt(t *testing.T) {
	c := newComputer(t)
	const services = "schema.registry.url=https://127.0.0.1:4\nbasic.auth.user.info=ann:word\n"
	c.write(c.file, services+"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=ann\nsasl.password=word")
	c.write(c.file+".tls", "security.protocol=SSL")
	c.write(filepath.Join(c.state, "contexts.yaml"), "contexts:\n"+
		"  edited: {bootstrap-server: ['SASL_SSL://127.0.0.1:1'], command-config: '"+c.file+"'}\n"+
		"  shop: {bootstrap-server: ['127.0.0.1:1'], command-config: '"+c.file+"'}")

	for flags, want := range map[string]string{
		"--bootstrap-server SASL_SSL://127.0.0.1:1 --command-config FILE":       "begins with SASL_SSL://",
		"--bootstrap-server SSL://127.0.0.1:1":                                  "TLS is off",
		"--context edited":                                                      "begins with SASL_SSL://",
		"--bootstrap-server SSL://127.0.0.1:1 --command-config FILE.tls":        "<nil>",
		"--bootstrap-server SASL_PLAINTEXT://127.0.0.1:1 --command-config FILE": "<nil>",

		"--context shop --registry http://127.0.0.1:4":                                       "without TLS",
		"--context shop --registry https://127.0.0.1:4/other":                                "<nil>",
		"--bootstrap-server 127.0.0.1:1 --command-config FILE --registry http://127.0.0.1:5": "without TLS",
	} {
		a, _, err := c.tryToChoose(strings.Fields("topics " + strings.ReplaceAll(flags, "FILE", c.file))...)
		if err == nil {
			_, err = a.AdminConfig(t.Context())
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", flags, err, want)
		}
	}
}
