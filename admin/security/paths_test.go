package security

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"

	"kdrill/internal/testkit/authority"
)

func TestTheCAIsFoundHoweverItsPathIsWritten(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	folder := filepath.Join(home, "my certs")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	ca := authority.New(t, folder)

	for _, path := range []string{
		"~/my certs/ca.pem", "$HOME/my certs/ca.pem", "${HOME}/my certs/ca.pem", `"~/my certs/ca.pem"`, "'" + folder + "/ca.pem'",
		`~/my\ certs/ca.pem`, `~/my\\ certs/ca.pem`, "file://" + folder + "/ca.pem", "ca.pem",
	} {
		s, err := (Commands{}).Load(ca.Write("client.properties", []byte("security.protocol=SSL\nssl.truststore.location="+path)))
		if err != nil || !s.TLS.RootCAs.Equal(ca.Pool()) {
			t.Errorf("%s: the authority is not trusted: %v", path, err)
		}
	}

	for setting, want := range map[string]string{
		"ssl.ca.location=~/none.pem":                          "cannot read " + home + "/none.pem: no such file",
		"ssl.ca.location=client.properties":                   "neither PEM, PKCS12 nor JKS",
		"ssl.certificate.location=ca.pem\nssl.key.pem=s3cret": "cannot read the file",
	} {
		_, err := (Commands{}).Load(ca.Write("client.properties", []byte("security.protocol=SSL\n"+setting)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", setting, err, want)
		}
	}
}

func TestAPipeGivesTheSameSettingsEachTime(t *testing.T) {
	from, to, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	_, _ = to.WriteString("bootstrap.servers=SSL://a:1\nsecurity.protocol=SSL\n")
	_ = to.Close()
	path := "/dev/fd/" + strconv.Itoa(int(from.Fd()))
	defer pipes.Delete(path)

	if brokers, err := Brokers(path); err != nil || !slices.Equal(brokers, []string{"a:1"}) {
		t.Errorf("got %q and %v, want a:1", brokers, err)
	}
	for range 2 {
		if s, err := (Commands{}).Load(path); err != nil || s.TLS == nil {
			t.Errorf("got the protocol %s and %v, want SSL", s.Protocol, err)
		}
	}
}

func TestTypedPasswordsCompleteAFile(t *testing.T) {
	const login = ` a"b\ `
	ca := authority.New(t, t.TempDir())
	own := authority.Sign(t, x509.Certificate{Subject: pkix.Name{CommonName: "ann"}}, ca.Identity)
	trust, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{ca.Cert}, "trust")
	if err != nil {
		t.Fatal(err)
	}
	store, err := pkcs12.Modern.Encode(own.Key, own.Cert, nil, "key")
	if err != nil {
		t.Fatal(err)
	}
	path := ca.Write("client.properties", []byte("security.protocol=SASL_SSL\nsasl.mechanisms=plain\nsasl.username=ann\n"+
		"ssl.truststore.location="+ca.Write("trust.p12", trust)+"\nssl.keystore.location="+ca.Write("ann.p12", store)+"\\"))

	want := []MissingPassword{{TrustPassword, "the trust store"}, {KeyStorePassword, "the client key"}, {LoginPassword, "ann"}}
	if got := (Commands{}).MissingPasswords(path); !slices.Equal(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
	settings, err := WithPasswords(path, map[string]string{TrustPassword: "trust", KeyStorePassword: "key", LoginPassword: login})
	if err != nil {
		t.Fatal(err)
	}
	Hold(path, settings)
	defer Release(path)

	s, err := (Commands{}).Load(path)
	if err != nil || !s.HasCertificate() || len(Commands{}.MissingPasswords(path)) > 0 {
		t.Fatalf("the settings are incomplete: %v", err)
	}
	if first, err := logIn(t, s, "kafka1:9092"); err != nil || string(first) != "\x00ann\x00"+login {
		t.Errorf("logs in with %q and %v, want the typed password", first, err)
	}
}

func TestARefusedSCRAMLoginNamesTheOtherVariant(t *testing.T) {
	for mechanism, want := range map[string]string{"SCRAM-SHA-256": "SCRAM-SHA-512", "SCRAM-SHA-512": "SCRAM-SHA-256", "PLAIN": ""} {
		s, err := new(Commands).parse("f", []byte("security.protocol=SASL_PLAINTEXT\nsasl.mechanism="+mechanism+"\n"+jaasLine))
		if err != nil {
			t.Fatal(err)
		}
		advice := s.Login.method.rejected("a:1", "").Do
		if _, got, _ := strings.Cut(advice, "sasl.mechanism="); got != want {
			t.Errorf("%s: got %q, want the mechanism %q", mechanism, advice, want)
		}
	}
}

func TestAnErrorNamesCharactersFromCopying(t *testing.T) {
	const plain = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=a.B"
	for text, want := range map[string]string{
		`security.protocol="SSL"`:                       "quotes are part of the value",
		plain + "\u00a0required username=a password=b;": "non-breaking space",
	} {
		if _, err := new(Commands).parse("f", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestNoPasswordIsAskedForThatNoLoginUses(t *testing.T) {
	const user = "\nsasl.username=ann"
	const sasl = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism="
	for text, commands := range map[string]Commands{
		"security.protocol=SSL\nsasl.mechanism=PLAIN" + user: {},
		sasl + "GSSAPI" + user:                               {},
		sasl + "PLAIN":                                       {},
		sasl + "PLAIN" + user:                                {Token: "print-token"},
	} {
		if got := commands.MissingPasswords(writeFile(t, filepath.Join(t.TempDir(), "f"), text)); len(got) > 0 {
			t.Errorf("%q: asks for %v", text, got)
		}
	}
}

func TestTypedSettingsAreNoFileToEdit(t *testing.T) {
	const path = "typed"
	Hold(path, []byte("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="+JAASLine("plain", "ann", "x")))
	defer Release(path)
	s, err := (Commands{}).Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if advice := s.Login.method.rejected("a:1", "").Do; !strings.Contains(advice, "retype the password") {
		t.Errorf("got the advice %q", advice)
	}
	if !IsHeld(path) || !IsHeld("/dev/stdin") || IsHeld("client.properties") {
		t.Error("only typed settings and pipes should be out of reach of other processes")
	}

	Hold(path, []byte("security.protocol=SASL"))
	if _, err := (Commands{}).Load(path); err == nil || strings.Contains(err.Error(), path+":1") {
		t.Errorf("got %v, want an error without a line", err)
	}
}

func TestOnlyAnEmptyPipeGetsAWarning(t *testing.T) {
	const pipe = "/dev/fd/63"
	file := filepath.Join(t.TempDir(), "f")
	for _, test := range []struct {
		path, text string
		warnings   int
	}{{pipe, "", 1}, {pipe, "client.id=a", 0}, {file, "", 0}} {
		Hold(test.path, []byte(test.text))
		if s, err := (Commands{}).Load(test.path); err != nil || len(s.Warnings) != test.warnings {
			t.Errorf("%s with %q: got %q, %v", test.path, test.text, s.Warnings, err)
		}
		Release(test.path)
	}
}
