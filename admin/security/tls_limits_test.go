package security

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/internal/testkit/authority"
)

// serveTLS starts a server whose certificate has the serial number 7.
func serveTLS(t *testing.T, ca *authority.Authority, config *tls.Config, handler http.HandlerFunc) *httptest.Server {
	t.Helper()
	template := x509.Certificate{SerialNumber: big.NewInt(7), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	config.Certificates = []tls.Certificate{authority.Sign(t, template, ca.Identity).TLS()}
	server := httptest.NewUnstartedServer(handler)
	server.TLS, server.Config.ErrorLog = config, log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

// revocations returns a list that revokes one serial number. Version 1 has no field for its version.
func revocations(t *testing.T, ca *authority.Authority, version int, serial int64, until time.Time) []byte {
	t.Helper()
	type entry struct {
		Serial *big.Int
		At     time.Time
	}
	marshal := func(value any) []byte {
		der, err := asn1.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	from := until.Add(-2 * time.Hour).UTC()
	ecdsaWithSHA256 := pkix.AlgorithmIdentifier{Algorithm: asn1.ObjectIdentifier{1, 2, 840, 10045, 4, 3, 2}}
	signed := marshal(struct {
		Version     int `asn1:"optional"`
		Algorithm   pkix.AlgorithmIdentifier
		Issuer      asn1.RawValue
		From, Until time.Time
		Revoked     []entry
	}{version - 1, ecdsaWithSHA256, asn1.RawValue{FullBytes: ca.Cert.RawSubject}, from, until.UTC(), []entry{{big.NewInt(serial), from}}})

	digest := sha256.Sum256(signed)
	signature, err := ecdsa.SignASN1(rand.Reader, ca.Key, digest[:])
	if err != nil {
		t.Fatal(err)
	}
	bits := asn1.BitString{Bytes: signature, BitLength: 8 * len(signature)}
	return marshal([]any{asn1.RawValue{FullBytes: signed}, ecdsaWithSHA256, bits})
}

func TestASettingThatMakesTLSSaferIsObeyedOrRefused(t *testing.T) {
	ca, other := authority.New(t, t.TempDir()), authority.New(t, t.TempDir())
	const only = tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
	server := serveTLS(t, ca, &tls.Config{MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{only}}, http.NotFound)
	soon, past := time.Now().Add(time.Hour), time.Now().Add(-time.Hour)
	list := func(name string, der []byte) string {
		return "crl.location=" + ca.Write(name, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der}))
	}
	revoked := list("revoked", revocations(t, ca, 2, 7, soon))

	for setting, want := range map[string]string{
		revoked: "is revoked",
		revoked + "\nssl.endpoint.identification.algorithm=":              "is revoked",
		list("first", revocations(t, ca, 1, 7, soon)):                     "is revoked",
		"crl.location=" + ca.Write("der", revocations(t, ca, 2, 7, soon)): "is revoked",
		list("another", revocations(t, ca, 1, 8, soon)):                   "<nil>",
		list("expired", revocations(t, ca, 2, 8, past)):                   "has expired",
		list("forged", revocations(t, other, 2, 8, soon)):                 "add its list",
		"crl.location=" + ca.Write("empty", nil):                          "is not a list",

		"enabled.protocols=TLSv1.3":                             "protocol version",
		"enabled.protocols=TLSv1.3,TLSv1.1":                     "protocol version",
		"enabled.protocols=TLSv1.1":                             "none of these protocols",
		"enabled.protocols=TLSv1.2,TLSv1.1":                     "<nil>",
		"enabled.protocols=TLSv1.3, TLSv1.2":                    "<nil>",
		"cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384": "handshake failure",
		"cipher.suites=unknown," + tls.CipherSuiteName(only):    "<nil>",
		"cipher.suites=HIGH:!aNULL":                             "none of these ciphers",
		"curves.list=P-521":                                     "cannot apply",
		"providers=base,fips":                                   "cannot apply",
		"providers=default,legacy":                              "<nil>",
		"engine.factory.class=com.shop.Pinning":                 "cannot apply",
	} {
		for _, prefix := range []string{"", registryPrefix, connectPrefix} {
			text := fmt.Sprintf("security.protocol=SSL\n%sssl.ca.location=%s/ca.pem\n%[1]sssl.%[3]s", prefix, ca.Dir, setting)
			s, err := new(Commands).parse("login", []byte(text))
			if err == nil {
				config := map[string]*tls.Config{"": s.TLS, registryPrefix: s.Registry.TLS, connectPrefix: s.Connect.TLS}[prefix]
				err = get(Server{TLS: config}, server.URL)
			}
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%sssl.%s: got %v, want %s", prefix, setting, err, want)
			}
		}
	}
}

func TestTLS13IsUsedOnlyIfItIsEnabled(t *testing.T) {
	ca := authority.New(t, t.TempDir())
	server := serveTLS(t, ca, &tls.Config{MinVersion: tls.VersionTLS13}, http.NotFound)
	const ciphers = "\nssl.cipher.suites=TLS_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
	for protocols, want := range map[string]string{
		"TLSv1.2,TLSv1.3": "<nil>", "TLSv1.2": "protocol version", "TLSv1.2" + ciphers: "protocol version",
	} {
		text := fmt.Sprintf("security.protocol=SSL\nssl.ca.location=%s/ca.pem\nssl.enabled.protocols=%s", ca.Dir, protocols)
		s, err := new(Commands).parse("login", []byte(text))
		if err == nil {
			err = get(Server{TLS: s.TLS}, server.URL)
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", protocols, err, want)
		}
	}
}

func TestAServerWithAListedCipherIsReached(t *testing.T) {
	ca := authority.New(t, t.TempDir())
	// Between programs in Go, the cipher of TLS 1.3 is one of these two, and never the one with AES_256.
	const chosen13, other13 = "TLS_AES_128_GCM_SHA256,TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_256_GCM_SHA384"
	const of12 = ",TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
	for _, test := range []struct {
		oldest        uint16
		ciphers, want string
	}{
		{tls.VersionTLS12, other13 + of12, "<nil>"},
		{tls.VersionTLS13, chosen13 + of12, "<nil>"},
		{tls.VersionTLS12, chosen13 + ",TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "<nil>"}, // the server's key is not for RSA
		{tls.VersionTLS13, other13 + of12, "which is not in the list"},
		{tls.VersionTLS12, other13, "which is not in the list"},
	} {
		server := serveTLS(t, ca, &tls.Config{MinVersion: test.oldest}, http.NotFound)
		text := fmt.Sprintf("security.protocol=SSL\nssl.ca.location=%s/ca.pem\nssl.cipher.suites=%s", ca.Dir, test.ciphers)
		s, err := new(Commands).parse("login", []byte(text))
		if err == nil {
			err = get(Server{TLS: s.TLS}, server.URL)
		}
		if !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func get(s Server, url string) error {
	response, err := (&http.Client{Transport: s.Transport(nil)}).Get(url)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func TestARedirectDoesNotLeaveTLS(t *testing.T) {
	var inClear atomic.Int32
	plain := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { inClear.Add(1) }))
	defer plain.Close()
	ca := authority.New(t, t.TempDir())
	secure := serveTLS(t, ca, &tls.Config{}, func(w http.ResponseWriter, r *http.Request) {
		if to := map[string]string{"/out": plain.URL, "/twice": "/out", "/moved": "/here"}[r.URL.Path]; to != "" {
			http.Redirect(w, r, to, http.StatusTemporaryRedirect)
		}
	})
	s, err := new(Commands).parse("login", fmt.Appendf(nil, "schema.registry.ssl.ca.location=%s/ca.pem\n%s=%s/out\n%s=ann\n%s=word",
		ca.Dir, bearerURL, secure.URL, bearerID, bearerSecret))
	if err != nil {
		t.Fatal(err)
	}

	for path, want := range map[string]string{"/out": "leaves TLS", "/twice": "leaves TLS", "/moved": "<nil>"} {
		if err := get(Server{TLS: s.Registry.TLS}, secure.URL+path); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", path, err, want)
		}
	}
	if _, err := s.Registry.NewToken(t.Context()); !strings.Contains(fmt.Sprint(err), "leaves TLS") {
		t.Errorf("the token endpoint: got %v, want a refusal", err)
	}
	if n := inClear.Load(); n > 0 {
		t.Errorf("%d requests were sent without TLS", n)
	}
}

func TestAnAddressThatPromisesTLSNeedsIt(t *testing.T) {
	const login = "\nsasl.mechanism=PLAIN\nsasl.username=ann\nsasl.password=word\nsecurity.protocol="
	for text, want := range map[string]string{
		"a:1,SASL_SSL://b:2" + login + "SASL_PLAINTEXT": "an address begins with SASL_SSL://",
		"ssl://b:2":                                       "an address begins with ssl://",
		"SASL_SSL://b:2" + login + "sasl_ssl":             "<nil>",
		"SASL_PLAINTEXT://b:2" + login + "SASL_PLAINTEXT": "<nil>",
	} {
		path := write(t, "bootstrap.servers="+text)
		if _, err := Brokers(path); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
		if _, err := new(Commands).Load(path); strings.Contains(text, login) && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the login for other brokers: got %v, want %s", text, err, want)
		}
	}
}
