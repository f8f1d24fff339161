package connect

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"testing"
)

func TestSecretSettingsAreHidden(t *testing.T) {
	config := map[string]string{"db.password": "${file:/etc/db:password}", "key.converter": "Json", "password.empty": "", "topics": "a,b@c", "transforms.key.field": "id", "bypass": "x"}
	want := maps.Clone(config)
	for _, name := range []string{
		"database.password", "aws.secret.access.key", "sasl.jaas.config", "azure.account.key", "ssl.key.password", "basic.auth.user.info", "mq.pwd", "ftp.pass", "http.headers.authorization", "declared",
	} {
		config[name], want[name] = "x", Hidden
	}
	if got := findSecrets(map[string]bool{"declared": true}, config).hideAll(config); !maps.Equal(got, want) {
		t.Errorf("%v\nwant %v", got, want)
	}
}

// The secrets are between « and ».
func TestSecretsWithinTextsAreHidden(t *testing.T) {
	for _, marked := range []string{
		"jdbc:postgresql://db/shop?user=ann&password=«x»&ssl=true",
		"http://«ann:x»@one:8081,http://«bob:y»@two:8081",
		"amqp://«ann:p@ss/w,rd»@mq/vhost",
		"https://«glpat»@git/repo?mail=ann@corp",
		"jdbc:sqlserver://db;user=ann@corp;PWD={«a;b}}c»};encrypt=true",
		"jdbc:oracle:thin:ann/«x@y»@//db:1521/orcl",
		"jdbc:oracle:thin:@//db:1521/orcl",
		"AccountName=a;AccountKey=«ab/c+d==»;EndpointSuffix=core",
		"SharedAccessKeyName=root;SharedAccessKey=«abc=»",
		"https://blob/c?sv=2024&sig=«a%2Fb»&design=1",
		"Accept:text/plain,Authorization: Basic «YW5uOng=»|X-Api-Key:«k1»",
		"sent Bearer «eyJhbGci.e30.abc» twice",
		`{"type": "service_account", "private_key": "«a\n\"b»", "client_id": "7"}`,
		`{"file": "{\"client_secret\":\"«x»\"}"}`,
		"-----BEGIN RSA PRIVATE KEY-----«\nMIIB\n»-----END RSA PRIVATE KEY-----",
		`PlainLoginModule required username="ann" password = '«two words»';`,
		"mongodb://${env:USER}:${file:/run/db:password}@db/?authToken=${env:TOKEN}",
		"Unrecognized token 'not': was expecting a value; Unexpected token: x",
	} {
		text, want := strings.NewReplacer("«", "", "»", "").Replace(marked), marked
		for strings.Contains(want, "«") {
			want = want[:strings.Index(want, "«")] + Hidden + want[strings.Index(want, "»")+len("»"):]
		}
		if got := new(secrets).hide(text); got != want {
			t.Errorf("a trace: %s\nwant %s", got, want)
		}
		config := map[string]string{"setting": text}
		if got := findSecrets(map[string]bool{}, config).hideAll(config)["setting"]; got != want {
			t.Errorf("a setting: %s\nwant %s", got, want)
		}
	}
}

func TestKnownSecretsAreHiddenEverywhere(t *testing.T) {
	s := findSecrets(map[string]bool{}, map[string]string{
		"a.password": "postgres", "b.password": "long and s3cret&", "c.password": "1", "url": "redis://:p%40ss@cache", "basic.auth.user.info": "ann:opensesame",
		"token.refresh": "true", "credentials.provider.class": "acme.Chain",
	})
	const text = "postgresql refuses postgres; 1 xlong and s3cret&x long+and+s3cret%26 'p@ss' ann opensesame true acme.Chain"
	const want = "postgresql refuses (hidden); 1 x(hidden)x (hidden) '(hidden)' ann (hidden) true acme.Chain"
	if got := s.hide(text); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

// store is a worker with the connector shop. Its errors quote the configuration.
type store struct {
	mu     sync.Mutex
	config map[string]string
	sent   string // the last change
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var body map[string]any
	_ = json.NewDecoder(r.Body).Decode(&body)
	switch route := r.Method + " " + r.URL.Path; route {
	case "GET /connector-plugins/acme.Sink/config":
		fmt.Fprint(w, `[{"name":"pin","type":"PASSWORD"},{"name":"url","type":"STRING"}]`)
	case "GET /connector-plugins/acme.Mask/config":
		fmt.Fprint(w, `[{"name":"salt","type":"PASSWORD"}]`)
	case "PUT /connector-plugins/Sink/config/validate":
		if body["mode"] == "wrong" {
			fmt.Fprintf(w, `{"configs":[{"value":{"name":"mode","errors":["login with %s failed"]}}]}`, body["pin"])
		}
	case "GET /connectors/shop":
		_ = json.NewEncoder(w).Encode(map[string]any{"config": s.config})
	case "GET /connectors/shop/status":
		fmt.Fprintf(w, `{"connector":{"trace":"x.Y: %s"},"tasks":[{"trace":"x.Y: %s"}]}`, s.config["pin"], s.config["url"])
	case "PATCH /connectors/shop/config":
		w.WriteHeader(http.StatusMethodNotAllowed)
	case "PUT /connectors/shop/config", "POST /connectors":
		s.sent = fmt.Sprint(route, " ", body)
	default:
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"message":"not found"}`)
	}
}

func (s *store) lastChange() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}

func TestAnEditedCopyKeepsItsSecrets(t *testing.T) {
	stored := map[string]string{
		"connector.class": "acme.Sink", "pin": "s3cret-1", "url": "amqp://ann:s3cret-2@mq", "tasks.max": "1", "transforms.m.type": "acme.Mask", "transforms.m.salt": "s3cret-3",
	}
	worker := &store{config: stored}
	server := httptest.NewServer(worker)
	defer server.Close()
	c := client(t, server.URL)
	shown, err := c.Connector(t.Context(), "shop")
	if err != nil || strings.Contains(fmt.Sprint(shown), "s3cret") {
		t.Fatal(shown, err)
	}
	prepare := func(name, key, value string) (Draft, error) {
		edited := maps.Clone(shown.Config)
		edited[key] = value
		return c.Prepare(t.Context(), name, edited)
	}
	for key, want := range map[string]Difference{"tasks.max": {Name: "tasks.max", Before: "1", After: "2"}, "pin": {Name: "pin", Before: Hidden, After: Hidden}} {
		d, err := prepare("shop", key, "2")
		if err != nil || !reflect.DeepEqual(d.Differences, []Difference{want}) {
			t.Fatal(d.Differences, err)
		}
		after := maps.Clone(stored)
		after[key] = "2"
		if err := c.Configure(t.Context(), d, Stopped); err != nil || worker.lastChange() != fmt.Sprint("PUT /connectors/shop/config ", after) {
			t.Error(worker.lastChange(), err)
		}
	}
	for _, wrong := range []struct{ name, key, value, want string }{
		{"shop", "url", "amqp://(hidden)@elsewhere", "url contains (hidden), but connector shop has no such value: write the secret itself there"},
		{"other", "tasks.max", "2", "pin contains (hidden), but connector other has no such value: write the secret itself there"},
		{"shop", "mode", "wrong", "the worker rejects the configuration: mode: login with (hidden) failed"},
	} {
		if _, err := prepare(wrong.name, wrong.key, wrong.value); err == nil || err.Error() != wrong.want {
			t.Errorf("%v, want %s", err, wrong.want)
		}
	}
	d, err := c.Prepare(t.Context(), "later", map[string]string{"connector.class": "acme.Sink"})
	if err == nil {
		err = c.Configure(t.Context(), d, Stopped)
	}
	if err != nil || worker.lastChange() != "POST /connectors map[config:map[connector.class:acme.Sink] initial_state:STOPPED name:later]" {
		t.Error(worker.lastChange(), err)
	}
}

func TestAMaskIsRecognizedByItsForm(t *testing.T) {
	s := &secrets{names: map[string]bool{"db.password": true}}
	for setting, want := range map[string]bool{
		"db.password=********":             true,
		"db.password=ab****yz":             true,
		"db.password=a*b":                  false,
		"api.user=[hidden]":                true,
		"url=amqp://ann:***@mq":            true,
		"pattern=ab****yz":                 false,
		"transforms.card.replacement=****": false,
	} {
		name, value, _ := strings.Cut(setting, "=")
		if got := s.looksMasked(name, value); got != want {
			t.Errorf("%s looks masked: %t, want %t", setting, got, want)
		}
	}
}
