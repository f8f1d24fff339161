package security

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kdrill/internal/jaas"
	"kdrill/internal/testkit/authority"
)

// makeIdentity writes a self-signed certificate and its key.
func makeIdentity(t *testing.T) (certificate, key string) {
	t.Helper()
	own := authority.SelfSigned(t, "test", net.IPv4(127, 0, 0, 1))
	dir := t.TempDir()
	certificate, key = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	for path, text := range map[string]string{certificate: own.CertPEM, key: own.KeyPEM} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return certificate, key
}

const jaasLine = `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
  username="alice" \
  password="s3cret \\"quoted\\"";
`

func TestWhatAClientPropertiesAsksFor(t *testing.T) {
	certificate, key := makeIdentity(t)
	tests := []struct {
		name, text string
		tls, login bool
		ignored    string
	}{
		{"nothing", "", false, false, ""},
		{"plaintext, with other keys", "security.protocol=PLAINTEXT\nretries=3\nclient.rack=x\n", false, false, "retries client.rack"},
		{"Kerberos with the service name of librdkafka", "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI\n", false, true, ""},
		{"plain", "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" + jaasLine, false, true, ""},
		{"scram over TLS", "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.type=PEM\nssl.truststore.location=" + certificate + "\n" + jaasLine, true, true, ""},
		{"TLS with a certificate of its own", "security.protocol=SSL\nssl.certificate.location=" + certificate + "\nssl.key.location=" + key + "\n", true, false, ""},
		{"TLS without the check of the name", "security.protocol=SSL\nssl.endpoint.identification.algorithm=\nssl.ca=" + certificate, true, false, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s, err := new(Commands).parse("client.properties", []byte(tt.text))
			if err != nil {
				t.Fatal(err)
			}
			if (s.TLS != nil) != tt.tls || (s.Login != nil) != tt.login || strings.Join(s.Ignored, " ") != tt.ignored {
				t.Errorf("%+v", s)
			}
		})
	}
}

func TestMistakesAreNamedWithLineAndKeyAndWithoutSecrets(t *testing.T) {
	certificate, _ := makeIdentity(t)
	tests := []struct{ text, want string }{
		{"s\x00e\x00", "client.properties: not UTF-8: save it in that encoding"},
		{"security.protocol=TLS\n", "client.properties:1: security.protocol: must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"},
		{"security.protocol=SASL_SSL\n", "client.properties: sasl.mechanism: Kerberos (GSSAPI, the default) needs sasl.kerberos.service.name; for other logins, set PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or AWS_MSK_IAM"},
		{
			"security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=s3cret",
			"client.properties: sasl.password: is missing; add it for scripts and recordings; otherwise, kdrill asks for it",
		},
		{"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=x username=s3cret;\n", `client.properties:3: sasl.jaas.config: must read: <login module> required username="…" password="…";`},
		{"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=x required password=s3cret;\n", "client.properties:3: sasl.jaas.config: needs username and password"},
		{
			"security.protocol=SSL\nssl.truststore.location=/none.pem\n",
			"client.properties:2: ssl.truststore.location: cannot read /none.pem: no such file or directory",
		},
		{
			"security.protocol=SSL\nssl.truststore.type=JKS\nssl.truststore.location=/none.jks\n",
			"client.properties:3: ssl.truststore.location: cannot read /none.jks: no such file or directory",
		},
		{"security.protocol=SSL\nssl.keystore.location=" + certificate + "\n", "client.properties:2: ssl.keystore.location: the file contains no private key"},
		{"security.protocol=SSL\nssl.certificate.location=" + certificate + "\n", "client.properties:2: ssl.certificate.location: a certificate needs its key: set ssl.keystore.key or ssl.key.location"},
		{"sasl.jaas.config=s3cret \\u12", "client.properties: line 1: four hexadecimal digits must follow \\u"},
	}
	for _, tt := range tests {
		_, err := new(Commands).parse("client.properties", []byte(tt.text))
		if err == nil || err.Error() != tt.want {
			t.Errorf("%q:\n%v, want\n%s", tt.text, err, tt.want)
		}
		if err != nil && strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q tells a secret", err)
		}
	}
}

func TestJAASLines(t *testing.T) {
	tests := []struct {
		line, user, password string
		ok                   bool
	}{
		{`org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="a b;c=\"d\"";`, "alice", `a b;c="d"`, true},
		{`a.B required username=alice password='x';`, "alice", "x", true},
		{`a.B REQUIRED username="alice" password="x" ;`, "alice", "x", true},
		{`a.B required;`, "", "", true},
		{`a.B required /* the user */ username="alice" password="a/*b*/c" ;`, "alice", "a/*b*/c", true},
		{"a.B required // the user\n username=alice\n\tpassword=a/b;", "alice", "a/b", true},
		{`a.B required username="al\x69ce" password="a\tb\\\101\0";`, "alx69ce", "a\tb\\A\x00", true},
		{`a.B required username="ålice" password='"';`, "ålice", `"`, true},
		{`a.B required username="alice" /* password="x";`, "", "", false}, // an open comment
		{`a.B required username="alice" password="x"`, "", "", false},     // no semicolon
		{`a.B username="alice";`, "", "", false},                          // no flag
		{`a.B required username="alice`, "", "", false},                   // no closing quote
		{``, "", "", false},
	}
	for _, tt := range tests {
		entry, err := jaas.Parse(tt.line)
		options, ok := entry.Options, err == nil
		if ok != tt.ok || ok && (options["username"] != tt.user || options["password"] != tt.password) {
			t.Errorf("%s: %v %v", tt.line, options, ok)
		}
	}
}

// TestSettingsOfOtherClientsLogIn uses files as people share and save them, and checks the first message of each login.
func TestSettingsOfOtherClientsLogIn(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"secrets.properties": "pass=s3cret\n", "word": "s3cret"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("KAFKA_WORD", "s3cret")
	const provider = "org.apache.kafka.common.config.provider."
	plain := "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
	for name, text := range map[string]string{
		"librdkafka":      "bootstrap.servers=b:1\nsecurity.protocol=sasl_ssl\nsasl.mechanisms=PLAIN\nsasl.username=alice\nsasl.password=s3cret\nsession.timeout.ms=45000\n",
		"Windows":         "sasl.mechanism=PLAIN\r\nsecurity.protocol=SASL_PLAINTEXT\r\nsasl.jaas.config=a.B required \\\r\n  username=\"alice\" \\\r\n  password=\"s3cret\";\r\n",
		"Notepad":         "\ufeff" + plain + "sasl.jaas.config=a.B required username=alice password=s3cret;",
		"the last one":    "sasl.mechanism=GSSAPI\n" + plain + "sasl.jaas.config=a.B required username=alice password=s3cret;",
		"a file":          plain + "config.providers=file, env\nconfig.providers.file.class=" + provider + "FileConfigProvider\nsasl.jaas.config=a.B required username=alice password=\"${file:" + dir + "/secrets.properties:pass}\";",
		"a folder":        plain + "config.providers=d\nconfig.providers.d.class=" + provider + "DirectoryConfigProvider\nconfig.providers.d.param.allowed.paths=" + dir + "\nsasl.jaas.config=a.B required username=alice password=\"${d:" + dir + ":word}\";",
		"the environment": plain + "config.providers=env\nconfig.providers.env.class=" + provider + "EnvVarConfigProvider\nsasl.username=alice\nsasl.jaas.config=a.B required username=alice password=\"${env:KAFKA_WORD}\";",
	} {
		t.Run(name, func(t *testing.T) {
			s, err := new(Commands).parse("client.properties", []byte(text))
			if err != nil || len(s.Warnings) > 0 {
				t.Fatal(err, s.Warnings)
			}
			first, err := logIn(t, s, "kafka1:9092")
			if err != nil || string(first) != "\x00alice\x00s3cret" || s.User != "alice" {
				t.Errorf("%q %v, user %s", first, err, s.User)
			}
		})
	}
	for text, want := range map[string]string{
		"config.providers=v\nconfig.providers.v.class=com.vault.Provider\nsasl.jaas.config=a.B required username=${v:a};":                                                                     "client.properties:5: sasl.jaas.config: config.providers.v.class is not supported: write the value directly",
		"config.providers=d\nconfig.providers.d.class=x.DirectoryConfigProvider\nconfig.providers.d.param.allowed.paths=/none\nsasl.jaas.config=a.B required username=${d:" + dir + ":word};": "config.providers.d.param.allowed.paths does not allow this file",
		"config.providers=d\nconfig.providers.d.class=x.DirectoryConfigProvider\nsasl.jaas.config=a.B required username=${d:" + dir + ":../word};":                                            "config.providers.d.param.allowed.paths does not allow this file",
	} {
		if _, err := new(Commands).parse("client.properties", []byte(plain+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v, want %s", text, err, want)
		}
	}
}

func TestAVariableIsNeverSentAsAPassword(t *testing.T) {
	for listed, want := range map[string]string{
		"": "config.providers does not list",
		"config.providers=env\nconfig.providers.env.class=" + envProvider: "has no value",
	} {
		for _, login := range []string{
			"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password=",
			"schema.registry.url=http://a\nbasic.auth.user.info=alice:",
			"connect.basic.auth.user.info=alice:", "connect.bearer.auth.token=", "metrics.basic.auth.user.info=alice:",
		} {
			s, err := new(Commands).parse("client.properties", []byte(login+"${env:KDRILL_UNSET}\n"+listed))
			sent := s.User + s.Registry.User + s.Connect.User + s.Connect.Token + s.Metrics
			if got := fmt.Sprint(err, s.Warnings); sent != "" || !strings.Contains(got, want) {
				t.Errorf("%s: the login is %q with %s, want none and %q", login, sent, got, want)
			}
		}
	}
}

// TestWhatClientsDoNotKnowIsIgnoredWithAWarning: Apache's do the same.
func TestWhatClientsDoNotKnowIsIgnoredWithAWarning(t *testing.T) {
	for text, want := range map[string]string{
		"# a comment\n\nsecurity.protocl=SSL\n":                                               "client.properties:3: security.protocl is not a setting of Kafka clients and has no effect: did you mean security.protocol?",
		"topic=s3cret\nsecurity.protocol=PLAINTEXT\npage=s3cret":                              "client.properties: these are not settings of Kafka clients and have no effect: topic (line 1), page (line 3)",
		"schema.registry.url=registry:8081":                                                   "client.properties:1: schema.registry.url: is not a URL: write http://host:8081; records are shown without their schemas",
		"ssl.client.auth=required\nconfig.providers=\nrequest.timeout.ms=1\nssl.protocol=TLS": "",

		"schema.registry.ssl.truststore.location=/none": "client.properties:1: schema.registry.ssl.truststore.location: " +
			"cannot read /none: no such file or directory; records are shown without their schemas",
	} {
		s, err := new(Commands).parse("client.properties", []byte(text))
		if err != nil || strings.Join(s.Warnings, "\n") != want {
			t.Errorf("%s\n%v %q, want %q", text, err, s.Warnings, want)
		}
	}
}

func TestRegistriesAreWhatConfluentsClientsTake(t *testing.T) {
	const login = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=alice\nsasl.password=s3cret\n"
	for text, want := range map[string]Server{
		"schema.registry.url=http://a:8081,http://b:8081":                                  {URL: "http://a:8081,http://b:8081"},
		"schema.registry.url=http://bob:word@a:8081/x":                                     {URL: "http://a:8081/x", User: "bob:word"},
		"schema.registry.url=http://a\nbasic.auth.user.info=bob:word":                      {URL: "http://a", User: "bob:word"},
		"schema.registry.url=http://a\nbearer.auth.token=word":                             {URL: "http://a", Token: "word"},
		login + "schema.registry.url=http://a\nbasic.auth.credentials.source=SASL_INHERIT": {URL: "http://a", User: "alice:s3cret"},
	} {
		s, err := new(Commands).parse("client.properties", []byte(text))
		if s.Registry.TLS = nil; err != nil || len(s.Warnings) > 0 || !reflect.DeepEqual(s.Registry, want) {
			t.Errorf("%s\n%+v %v %v", text, s.Registry, err, s.Warnings)
		}
	}
}

func TestKafkaConnectHasItsOwnLogin(t *testing.T) {
	s, err := new(Commands).parse("client.properties", []byte("connect.url=https://a:8083\nconnect.basic.auth.user.info=bob:word\nbasic.auth.user.info=alice:s3cret\nconnect.ssl.endpoint.identification.algorithm=none\n"))
	if s.Connect.TLS = nil; err != nil || len(s.Warnings)+len(s.Ignored) > 0 || !reflect.DeepEqual(s.Connect, Server{URL: "https://a:8083", User: "bob:word"}) {
		t.Errorf("%+v %v %v %v", s.Connect, err, s.Warnings, s.Ignored)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" + jaasLine)
	f.Add("security.protocol=SSL\nssl.ca=x\n")
	f.Add("a\\\n=b\n!x\n:c")
	f.Fuzz(func(t *testing.T, text string) {
		const secret = "tellnobody"
		_, err := new(Commands).parse("f", []byte(text+"\nsasl.jaas.config="+secret))
		if err != nil && strings.Contains(err.Error(), secret) && !strings.Contains(text, secret) {
			t.Errorf("%v", err)
		}
	})
}

func TestWhichServicesOfAFileHaveALogin(t *testing.T) {
	for line, want := range map[string][2]bool{ // the registry, and Connect
		"schema.registry.url=http://registry":        {false, false},
		"schema.registry.url=http://ann:x@registry":  {true, false},
		"schema.registry.basic.auth.user.info=ann:x": {true, false},
		"bearer.auth.token=x":                        {true, false},
		"connect.url=http://worker":                  {false, false},
		"connect.basic.auth.user.info=ann:x":         {false, true},
	} {
		path := filepath.Join(t.TempDir(), "client.properties")
		if err := os.WriteFile(path, []byte(line), 0o600); err != nil {
			t.Fatal(err)
		}
		registry, connect, _ := Services(path)
		if got := [2]bool{registry.HasLogin, connect.HasLogin}; got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
		if brokers, err := Brokers(path); len(brokers) > 0 || err != nil {
			t.Errorf("%s: got the brokers %v and %v, want neither", line, brokers, err)
		}
	}
}
