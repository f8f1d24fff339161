package server

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMistakesInProperties(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		what, text string
		want       []string
	}{
		{"all mistakes together", `process.roles=broker,controller
node.id=x
listeners=PLAINTEXT://127.0.0.1:9092
controller.listener.names=CONTROLLER
`, []string{"process.roles", "node.id", "has no address for CONTROLLER"}},
		{"no certificate", `process.roles=controller
node.id=5
listeners=CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:SSL
early.start.listeners=CLIENTS
`, []string{"needs a certificate", "CLIENTS is neither in listeners nor in controller.listener.names"}},
		{"no mechanism", `process.roles=controller
node.id=5
listeners=CONTROLLER://127.0.0.1:9093,CLIENTS://127.0.0.1:9092
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,CLIENTS:PLAINTEXT
listener.name.controller.sasl.enabled.mechanisms=PLAIN
listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_node=secret;
`, []string{"CLIENTS is not in controller.listener.names", "sasl.mechanism.controller.protocol: GSSAPI is not supported"}},
		{"no login module", `process.roles=controller
node.id=5
listeners=CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT
sasl.mechanism.controller.protocol=PLAIN
listener.name.controller.sasl.enabled.mechanisms=PLAIN
`, []string{"PLAIN needs a login module"}},
		{"several controllers, not formatted", `process.roles=controller
node.id=5
listeners=CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:9093,127.0.0.1:9094
`, []string{"not formatted"}},
	} {
		path := filepath.Join(dir, "server.properties")
		if err := os.WriteFile(path, []byte(c.text+"log.dirs="+filepath.Join(dir, "logs")), 0o600); err != nil {
			t.Fatal(err)
		}
		o, err := load(path, false)
		if err == nil {
			err = o.identify(t.Context(), slog.New(slog.DiscardHandler))
		}
		for _, want := range c.want {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: no %q in: %v", c.what, want, err)
			}
		}
	}
}

// Followers connect to the address that their leader names, so it must not mean their own machine.
func TestAVoterOnAllAddressesNamesItselfAsTheOthersDo(t *testing.T) {
	for _, host := range []string{"", "0.0.0.0"} {
		path := filepath.Join(t.TempDir(), "server.properties")
		text := "process.roles=broker,controller\nnode.id=2\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@kafka-1:9093,2@kafka-2:9093\n" +
			"listeners=PLAINTEXT://:9092,CONTROLLER://" + host + ":9093\nadvertised.listeners=PLAINTEXT://kafka-2:9092\nlog.dirs=" + t.TempDir()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o, err := load(path, true)
		if err != nil {
			t.Fatal(err)
		}
		if got := o.quorum.Endpoints[0].Address(); got != "kafka-2:9093" {
			t.Errorf("CONTROLLER://%s:9093 is advertised as %s", host, got)
		}
	}
}
