package container

import (
	"io/fs"
	"strings"
	"testing"
)

func read(environment string, files map[string]string) (Properties, error) {
	return Read(strings.Fields(environment), func(path string) ([]byte, error) {
		if text, ok := files[path]; ok {
			return []byte(text), nil
		}
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	})
}

func TestRead(t *testing.T) {
	const broker = "KAFKA_PROCESS_ROLES=broker "
	for _, c := range []struct {
		environment string
		files       map[string]string
		want        Properties
		listener    string
	}{
		{"", nil, Properties{
			"process.roles": "broker,controller", "controller.quorum.voters": "1@localhost:9093",
		}, "127.0.0.1:9092 PLAINTEXT"},
		{"KAFKA_NODE_ID=7 KAFKA_A_B__C___D=x=y KAFKA_HEAP_OPTS=-Xmx1g CLUSTER_ID=AAAAAAAAAAAAAAAAAAAAAQ", nil, Properties{
			"controller.quorum.voters": "7@localhost:9093", "a.b_c-d": "x=y", "heap.opts": "", "kdrill.cluster.id": "AAAAAAAAAAAAAAAAAAAAAQ",
		}, "127.0.0.1:9092 PLAINTEXT"},
		{broker + "KAFKA_ADVERTISED_LISTENERS=SSL://a:1,PLAINTEXT://b:2", nil, Properties{"listeners": "SSL://0.0.0.0:1,PLAINTEXT://0.0.0.0:2", "log.dirs": "", "kdrill.cluster.id": ""}, "127.0.0.1:2 PLAINTEXT"},
		{"KAFKA_PROCESS_ROLES=controller KAFKA_CONTROLLER_LISTENER_NAMES=C KAFKA_LISTENERS=C://me:9", nil, Properties{}, "me:9 PLAINTEXT"},
		{
			"KAFKA_PROCESS_ROLES=broker,controller KAFKA_BROKER_ID=4 CLUSTER_ID=shop/test==", nil,
			Properties{"node.id": "4", "kdrill.cluster.id": "shop/test=="},
			"127.0.0.1:9092 PLAINTEXT",
		},
		{"KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_NODE_ID=4", nil, Properties{"broker.id": "4"}, "127.0.0.1:9092 PLAINTEXT"},
		{broker, map[string]string{mountedFile: "process.roles=controller\r\nlisteners=SSL://:3\r\n"}, Properties{"process.roles": "broker"}, "127.0.0.1:3 SSL"},
		{broker + "KAFKA_SSL_KEYSTORE_FILENAME=k.jks KAFKA_SSL_KEY_CREDENTIALS=pw", map[string]string{"/etc/kafka/secrets/pw": "s3cret\n"}, Properties{
			"ssl.keystore.location": "/etc/kafka/secrets/k.jks", "ssl.key.password": "s3cret", "ssl.key.credentials": "",
		}, "127.0.0.1:9092 PLAINTEXT"},
		{broker + "KAFKA_OPTS=-Djava.security.auth.login.config=/j", map[string]string{"/j": "Client { A required; };\nKafkaServer {\n B required user_a=\"}\";\n};"}, Properties{
			"sasl.jaas.config": `B required user_a="}";`,
		}, "127.0.0.1:9092 PLAINTEXT"},
	} {
		p, err := read(c.environment, c.files)
		if err != nil {
			t.Fatalf("%s: %v", c.environment, err)
		}
		for key, want := range c.want {
			if p[key] != want {
				t.Errorf("%s: %s=%q, want %q", c.environment, key, p[key], want)
			}
		}
		if address, protocol := p.Listener(); address+" "+protocol != c.listener {
			t.Errorf("%s: the listener is %s %s, want %s", c.environment, address, protocol, c.listener)
		}
	}
}

func TestReadNamesTheWrongVariable(t *testing.T) {
	for _, variable := range []string{
		"CLUSTER_ID=" + strings.Repeat("a", 1<<15),
		"KAFKA_SSL_KEY_CREDENTIALS=missing",
		"KAFKA_OPTS=-Djava.security.auth.login.config=/missing",
	} {
		name, _, _ := strings.Cut(variable, "=")
		if _, err := read(variable, nil); err == nil || !strings.HasPrefix(err.Error(), name) {
			t.Errorf("%s: %v", variable, err)
		}
	}
}

func TestDropUnknown(t *testing.T) {
	p, err := read("KAFKA_SECURITY_PROTOCOL=SSL KAFKA_SERVICE_HOST=a KAFKA_NUM_PARTITIONS=2 KAFKA_LISTENER_NAME_SSL_SSL_CLIENT_AUTH=none", nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(p.DropUnknown(), " "); got != "security.protocol service.host" || p["service.host"] != "" {
		t.Errorf("dropped %q, and left %v", got, p)
	}
}

func TestOnlySeveralControllersShareAnID(t *testing.T) {
	for environment, isShared := range map[string]bool{
		"": false,
		"KAFKA_PROCESS_ROLES=controller KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093":          false,
		"KAFKA_PROCESS_ROLES=controller KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093": true,
	} {
		ids := map[string]bool{}
		for range 2 {
			p, err := read(environment, nil)
			if err != nil {
				t.Fatal(err)
			}
			ids[p["kdrill.cluster.id"]] = true
		}
		if (len(ids) == 1) != isShared {
			t.Errorf("%q: %v", environment, ids)
		}
	}
}
