package contexts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/admin/security"
	"kdrill/internal/properties"
	"kdrill/internal/userfile"
)

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const kafConfig = `
current-cluster: prod
clusters:
- name: Prod EU
  brokers: [kafka1:9093, kafka2:9093]
  SASL: {mechanism: SCRAM-SHA-512, username: alice, password: 's3cret "\ ü: #!'}
  TLS: {cafile: CA, insecure: false}
  security-protocol: SASL_SSL
  schema-registry-url: https://registry
  schema-registry-credentials: {username: sr, password: srpass}
- name: plain
  brokers: [localhost:9092]
- name: tokens
  brokers: [kafka:9092]
  SASL: {mechanism: OAUTHBEARER, clientID: me, clientSecret: s3cret, tokenURL: "https://idp/token", scopes: [kafka]}
  TLS: {insecure: true}
`

const rpkConfig = `
version: 3
current_profile: cloud
profiles:
- name: cloud
  kafka_api:
    brokers: [seed:9092]
    tls: {}
    sasl: {user: bob, password: s3cret, mechanism: SCRAM-SHA-256}
  schema_registry: {addresses: ["registry:8081"], tls: {}}
`

// TestImportsAreWhatApachesClientsWouldRead: the settings of other tools become valid client properties.
func TestImportsAreWhatApachesClientsWouldRead(t *testing.T) {
	dir := t.TempDir()
	ca := write(t, dir, "ca.pem", certificate)
	kaf := write(t, dir, "config", strings.ReplaceAll(kafConfig, "CA", ca))
	rpk := write(t, dir, "rpk.yaml", rpkConfig)
	own := write(t, dir, "Staging.properties", "bootstrap.servers=a:1, b:2\nsecurity.protocol=SSL\n")
	want := map[string]struct{ bootstrap, registry, protocol, login string }{
		"prod-eu": {"kafka1:9093 kafka2:9093", "https://registry", "SASL_SSL", "SCRAM-SHA-512"},
		"plain":   {"localhost:9092", "", "PLAINTEXT", ""},
		"tokens":  {"kafka:9092", "", "SASL_SSL", "OAUTHBEARER"},
		"cloud":   {"seed:9092", "https://registry:8081", "SASL_SSL", "SCRAM-SHA-256"},
		"staging": {"a:1 b:2", "", "SSL", ""},
	}
	home := filepath.Join(dir, "home")
	file, err := Load(home)
	if err != nil {
		t.Fatal(err)
	}
	lost := 0
	for _, path := range []string{kaf, rpk, own} {
		found, err := Import(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range found {
			if err := file.Take(Name(f.Title), f); err != nil {
				t.Fatal(err)
			}
			lost += len(f.Lost)
		}
	}
	if err := file.save(); err != nil {
		t.Fatal(err)
	}
	if lost != 1 {
		t.Errorf("%d things had no counterpart, want that a client trusted everybody", lost)
	}
	if file, err = Load(home); err != nil {
		t.Fatal(err)
	}
	if len(file.Contexts) != len(want) {
		t.Errorf("%d contexts", len(file.Contexts))
	}
	for name, w := range want {
		c := file.Contexts[name]
		if c == nil || !c.Locked() || strings.Join(c.Bootstrap, " ") != w.bootstrap || c.Registry != w.registry {
			t.Fatalf("%s: %+v", name, c)
		}
		s := security.Settings{Protocol: "PLAINTEXT"}
		if c.Properties != "" {
			if s, err = (security.Commands{}).Load(c.Properties); err != nil {
				t.Fatal(err)
			}
		}
		login := ""
		if s.Login != nil {
			login = s.Login.Name()
		}
		if s.Protocol != w.protocol || login != w.login || (s.TLS != nil) != strings.HasSuffix(w.protocol, "SSL") {
			t.Errorf("%s: %+v", name, s)
		}
	}
	private(t, home)
	if err := file.Remove("prod-eu"); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(home, "prod-eu.properties")); !os.IsNotExist(err) {
		t.Error("a password outlives its context", err)
	}
}

// TestNothingOfOtherToolsIsDroppedSilently imports each file alone. Unsupported settings are reported.
func TestNothingOfOtherToolsIsDroppedSilently(t *testing.T) {
	for name, tt := range map[string]struct {
		file, text  string
		names, keys string // of the first cluster
		lost        string
	}{
		"names in any script": {"config", "clusters:\n- {name: 운영, brokers: [a:1]}\n- {name: Łódź, brokers: [a:2]}\n- {name: '***', brokers: [a:3]}\n", "운영 łódź imported", "", ""},
		"a token":             {"config", "clusters:\n- {name: a, brokers: [a:1], SASL: {mechanism: OAUTHBEARER, token: s3cret}, security-protocol: SASL_SSL}\n", "a", "security.protocol sasl.mechanism sasl.oauthbearer.token.endpoint.url", "import the cluster again when the token has expired"},
		"Amazon's login":      {"config", "clusters:\n- {name: a, brokers: [a:1], SASL: {mechanism: AWS_MSK_IAM}, security-protocol: SASL_SSL}\n", "a", "security.protocol sasl.mechanism", "it uses your default AWS credentials"},
		"a login in a URL":    {"config", "clusters:\n- {name: a, brokers: [a:1], schema-registry-url: 'http://anna:s3cret@r:1'}\n", "a", "basic.auth.user.info", ""},
		"one profile":         {"rpk-profile.yaml", "kafka_api: {brokers: [a:1], sasl: {username: anna, password: s3cret}, tls: {enabled: false}}\nschema_registry: {addresses: [r:1]}\n", "rpk-profile", "security.protocol sasl.mechanism sasl.jaas.config basic.auth.credentials.source", ""},
		"redpanda.yaml":       {"redpanda.yaml", "rpk: {kafka_api: {brokers: [a:1]}}\n", "redpanda", "", ""},
		"a cloud profile": {
			"rpk.yaml", "profiles:\n- {name: c, kafka_api: {brokers: [a:1], tls: {}, sasl: {mechanism: CLOUD-OIDC}}, cloud_cluster: {auth_org_id: o}}\ncloud_auth:\n- {org_id: o, auth_token: s3cret}\n",
			"c", "security.protocol sasl.mechanism sasl.oauthbearer.token.endpoint.url", "import the cluster again when the token has expired",
		},
		"librdkafka's settings": {"kcat.conf", "metadata.broker.list=a:1\n", "kcat", "metadata.broker.list", ""},
		"UTF-16":                {"client.txt", "\xff\xfeb\x00o\x00o\x00t\x00s\x00t\x00r\x00a\x00p\x00.\x00s\x00e\x00r\x00v\x00e\x00r\x00s\x00=\x00a\x00:\x001\x00", "client", "bootstrap.servers", ""},
		"Kerberos":              {"client.properties", "bootstrap.servers=a:1\nsecurity.protocol=SASL_SSL\n", "client", "bootstrap.servers security.protocol", "Kerberos (GSSAPI, the default) needs sasl.kerberos.service.name"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			found, err := Import(write(t, dir, tt.file, tt.text))
			if err != nil {
				t.Fatal(err)
			}
			home := filepath.Join(dir, "home")
			file, err := Load(home)
			if err != nil {
				t.Fatal(err)
			}
			var names []string
			for _, f := range found {
				names = append(names, Name(f.Title))
				if err := file.Take(Name(f.Title), f); err != nil {
					t.Fatal(err)
				}
			}
			if got := strings.Join(names, " "); got != tt.names {
				t.Errorf("names %s, want %s", got, tt.names)
			}
			if got := strings.Join(found[0].Lost, "; "); !strings.Contains(got, tt.lost) || (got == "") != (tt.lost == "") {
				t.Errorf("reports %q, want %q", got, tt.lost)
			}
			var keys []string
			if path := file.Contexts[names[0]].Properties; path != "" {
				data, err := userfile.Read(path)
				if err != nil {
					t.Fatal(err)
				}
				entries, err := properties.Parse(data)
				if err != nil {
					t.Fatal(err)
				}
				for _, e := range entries {
					keys = append(keys, e.Key)
				}
			}
			if got := strings.Join(keys, " "); got != tt.keys {
				t.Errorf("properties %s, want %s", got, tt.keys)
			}
			if err := file.save(); err != nil {
				t.Fatal(err)
			}
			if data, err := os.ReadFile(file.Path()); err != nil || strings.Contains(string(data), "s3cret") {
				t.Errorf("%s %v", data, err)
			}
		})
	}
}

// private says that no other user can read a folder and its files.
func private(t *testing.T, dir string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) == 0 {
		t.Fatal(entries, err)
	}
	for _, e := range entries {
		if info, err := e.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v %v", info, err)
		}
	}
}

func TestMistakesInTheFileAreNamedWithoutSecrets(t *testing.T) {
	for text, want := range map[string]string{
		"contexts:\n  prod:\n    bootstrap-server: [a:1]\n    read_only: false\n": "line 4: field read_only not found",
		"# s3cret \xfc\ncontexts: {}\n":                                           "not UTF-8: save it in that encoding",
		"contexts:\n  prod:\n    zookeeper-auth: {s3cret: 1}\n":                   "line 3: ",
		"contexts:\n  prod:\n    zookeeper-admin-port: s3cret\n":                  "line 3: cannot unmarshal !!str a value of the wrong type",
		"contexts:\n  prod:\n":                                                    "context prod is empty",
		"contexts:\n  prod: {colour: red}\n":                                      "context prod: name its brokers",
		"contexts:\n  prod: {bootstrap-server: [a:1], colour: pink}\n":            "must be red, amber, green, blue",
		"contexts:\n  prod: {bootstrap-server: [a:1]\n":                           "line ",
	} {
		dir := t.TempDir()
		write(t, dir, fileName, text)
		_, err := Load(dir)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s\n%v, want %s", text, err, want)
		}
	}
}

// certificate is of an authority that nothing trusts.
const certificate = `-----BEGIN CERTIFICATE-----
MIIBAjCBtaADAgECAgEBMAUGAytlcDAPMQ0wCwYDVQQDEwR0ZXN0MCIYDzAwMDEw
MTAxMDAwMDAwWhgPMjEwMDAxMDEwMDAwMDBaMA8xDTALBgNVBAMTBHRlc3QwKjAF
BgMrZXADIQDcrber5sWnZfupJBHWQKztiw4nOBcT+LTN0597j2rSF6MyMDAwDwYD
VR0TAQH/BAUwAwEB/zAdBgNVHQ4EFgQUJWjs9SVrn6VIYkvxoH2Qd+SBcvEwBQYD
K2VwA0EAoL1H5Up4nN+Bjx+EEw3RVwmXHCRaXNxOduulmwm/OW3ROCjQmlzgW+z6
gOaxxu5hU9Pobk19Xs3XXeKraxgiCw==
-----END CERTIFICATE-----
`

func TestAFileOfANewerReleaseIsRefusedAsNewer(t *testing.T) {
	for text, want := range map[string]string{
		"format: 1\ncurrent: prod\n":              "",
		"format: 99\ncurrent: {name: prod}\n":     "a newer version of kdrill wrote this file (format 99",
		"unheard_of: x\nformat: 99\ncurrent: a\n": "a newer version of kdrill wrote this file (format 99",
	} {
		dir := t.TempDir()
		write(t, dir, fileName, text)
		if _, err := Load(dir); want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestALinkedFileStaysALink(t *testing.T) {
	dir := t.TempDir()
	target := write(t, t.TempDir(), "kdrill.yaml", "current: old\n")
	if err := os.Symlink(target, filepath.Join(dir, "contexts.yaml")); err != nil {
		t.Fatal(err)
	}
	file, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	file.Current = "new"
	if err := file.save(); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(target); err != nil || !strings.Contains(string(text), "current: new") {
		t.Errorf("the target of the link has %q, %v", text, err)
	}
}
