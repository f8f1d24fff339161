package settings

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestControllers(t *testing.T) {
	for _, c := range []struct {
		properties string
		want       []string
		wrong      string // part of the error
	}{
		{"controller.quorum.bootstrap.servers=a:1,b:2", []string{"a:1", "b:2"}, ""},
		{"controller.quorum.voters=1@a:1,2@b:2", []string{"a:1", "b:2"}, ""},
		{"controller.quorum.bootstrap.servers=a:1\nauthorizer.class.name=" + StandardAuthorizer, []string{"a:1"}, ""},
		{"controller.quorum.bootstrap.servers=a:1\nauthorizer.class.name=" + ACLAuthorizer, nil, StandardAuthorizer},
		{"controller.quorum.bootstrap.servers=a", nil, "is not host:port"},
		{"", nil, "controller.quorum.bootstrap.servers"},
		{"controller.quorum.bootstrap.servers=a:1\ncontroller.listener.names=C,D\nlistener.security.protocol.map=C:SSL,PLAINTEXT:PLAINTEXT", []string{"a:1"}, ""},
		{"controller.quorum.bootstrap.servers=a:1\nlistener.security.protocol.map=PLAINTEXT:PLAINTEXT", nil, "listener CONTROLLER is not in listener.security.protocol.map"},
		{"controller.quorum.bootstrap.servers=a:1\ncontroller.listener.names=PLAINTEXT", nil, "PLAINTEXT is a listener of the controllers"},
		{"controller.quorum.bootstrap.servers=a:1\ncontroller.listener.names=", nil, "controller.listener.names"},
		{"controller.quorum.bootstrap.servers=a:1\nlistener.security.protocol.map=CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT\nsasl.mechanism.controller.protocol=PLAIN", nil, "sasl.mechanism.controller.protocol: PLAIN needs a login module"},
		{"controller.quorum.bootstrap.servers=a:1\nearly.start.listeners=CLIENTS", nil, "CLIENTS is neither in listeners"},
		{"controller.quorum.bootstrap.servers=a:1\nearly.start.listeners=PLAINTEXT,CONTROLLER", []string{"a:1"}, ""},
		{"controller.quorum.bootstrap.servers=a:1\ncontroller.listener.names=CONTROLLER,SSL", nil, "listener CONTROLLER is not in"},
	} {
		path := filepath.Join(t.TempDir(), "server.properties")
		text := "process.roles=broker\nnode.id=5\nlisteners=PLAINTEXT://localhost:9092\nlog.dirs=/tmp/x\ncontroller.listener.names=CONTROLLER\n" + c.properties + "\n"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Load(path)
		switch {
		case c.wrong != "":
			if err == nil || !strings.Contains(err.Error(), c.wrong) {
				t.Errorf("%q: error %v, want %q", c.properties, err, c.wrong)
			}
		case err != nil:
			t.Errorf("%q: %v", c.properties, err)
		case !slices.Equal(s.Controllers, c.want) || s.BrokerID != 5:
			t.Errorf("%q: broker %d, controllers %q", c.properties, s.BrokerID, s.Controllers)
		}
	}
}
