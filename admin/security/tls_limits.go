package security

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"kdrill/internal/bootstrap"
	"kdrill/internal/certs"
	"kdrill/internal/properties"
)

// A setting that makes a connection safer is obeyed or refused. A warning would come after the login.

// unsupportedLimits has the settings after "ssl." that kdrill cannot obey, each with the values that ask for nothing.
var unsupportedLimits = []struct {
	name     string
	harmless []string
}{
	{"curves.list", nil},
	{"sigalgs.list", nil},
	{"engine.location", nil},
	{"engine.factory.class", []string{"org.apache.kafka.common.security.ssl.DefaultSslEngineFactory"}},
	{"provider", []string{"SunJSSE"}},
	{"providers", []string{"default", "legacy", "base"}},
	{"trustmanager.algorithm", []string{"PKIX", "SunPKIX", "SunX509", "X509", "X.509"}},

	// ZooKeeper's client takes the lists from the addresses in a certificate.
	{"crl", []string{"false"}},
	{"crl.enable", []string{"false"}},
	{"ocsp", []string{"false"}},
	{"ocsp.enable", []string{"false"}},
	{"context.supplier.class", nil},
}

// limitTLS applies the settings with a prefix that restrict versions, ciphers and certificates.
func (f *file) limitTLS(config *tls.Config, prefix string) error {
	for _, limit := range unsupportedLimits {
		for _, value := range properties.List(f.get(prefix + limit.name)) {
			if !slices.ContainsFunc(limit.harmless, func(harmless string) bool { return strings.EqualFold(value, harmless) }) {
				return f.errorf(prefix+limit.name, "kdrill cannot apply this restriction: to connect without it, use a file without it")
			}
		}
	}

	if err := f.limitVersions(config, prefix); err != nil {
		return err
	}
	if err := f.limitCiphers(config, prefix); err != nil {
		return err
	}
	return f.refuseRevoked(config, prefix)
}

// limitVersions applies a list of Java's names. kdrill never uses a version before TLS 1.2.
func (f *file) limitVersions(config *tls.Config, prefix string) error {
	key, names := f.first(prefix+"enabled.protocols", prefix+"enabledprotocols")
	list := properties.List(names)
	allows12, allows13 := slices.Contains(list, "TLSv1.2"), slices.Contains(list, "TLSv1.3")
	switch {
	case len(list) == 0, allows12 && allows13:
	case allows12:
		config.MaxVersion = tls.VersionTLS12
	case allows13:
		config.MinVersion = tls.VersionTLS13
	default:
		return f.errorf(key, "kdrill has none of these protocols: add TLSv1.2 or TLSv1.3")
	}
	return nil
}

// limitCiphers applies a list of Java's names. Go offers all ciphers of TLS 1.3, so the server's choice is checked before the login.
// If the list lacks one of them, TLS 1.2 comes first, and [route.Negotiate] tries TLS 1.3 only with a server that refuses it.
func (f *file) limitCiphers(config *tls.Config, prefix string) error {
	key, names := f.first(prefix+"cipher.suites", prefix+"ciphersuites")
	if names == "" {
		return nil
	}
	maxAllowed := cmp.Or(config.MaxVersion, tls.VersionTLS13)
	config.MaxVersion = tls.VersionTLS12
	for _, suite := range tls.CipherSuites() {
		if slices.Contains(properties.List(names), suite.Name) && slices.Min(suite.SupportedVersions) <= maxAllowed {
			config.CipherSuites = append(config.CipherSuites, suite.ID)
			config.MaxVersion = max(config.MaxVersion, slices.Max(suite.SupportedVersions))
		}
	}
	if len(config.CipherSuites) == 0 || config.MaxVersion < config.MinVersion {
		return f.errorf(key, "kdrill has none of these ciphers: write Java's names, such as TLS_AES_256_GCM_SHA384")
	}

	if config.MinVersion <= tls.VersionTLS12 && prefersTLS12(config.CipherSuites) {
		config.MaxVersion = tls.VersionTLS12
	}

	certs.AddCheck(config, func(state tls.ConnectionState) error {
		if !slices.Contains(config.CipherSuites, state.CipherSuite) {
			return f.errorf(key, "the server has chosen %s, which is not in the list", tls.CipherSuiteName(state.CipherSuite))
		}
		return nil
	})
	return nil
}

// prefersTLS12 reports whether a list has a cipher of TLS 1.2, and lacks one of TLS 1.3 that a server could choose.
func prefersTLS12(listed []uint16) bool {
	has12, lacks13 := false, false
	for _, suite := range tls.CipherSuites() {
		isListed, isOf13 := slices.Contains(listed, suite.ID), slices.Contains(suite.SupportedVersions, tls.VersionTLS13)
		has12 = has12 || (isListed && !isOf13)
		lacks13 = lacks13 || (!isListed && isOf13)
	}
	return has12 && lacks13
}

// refuseRevoked applies librdkafka's list of revoked certificates.
func (f *file) refuseRevoked(config *tls.Config, prefix string) error {
	data, key, err := f.read(prefix + "crl.location")
	if err != nil || key == "" {
		return err
	}
	lists, err := certs.ParseRevocations(data)
	if err != nil {
		return f.errorf(key, "%v", err)
	}

	certs.AddCheck(config, func(state tls.ConnectionState) error {
		if err := certs.VerifyChain(state, config.RootCAs); err != nil { // its type selects the advice
			return err
		}
		if err := lists.Check(state, config.RootCAs); err != nil {
			return f.errorf(key, "%v", err)
		}
		return nil
	})
	return nil
}

// withoutTLS returns a server whose settings for TLS have an error. No handshake succeeds, also with a login in a flag's URL.
func withoutTLS(err error) Server {
	refuse := func(tls.ConnectionState) error { return err }
	return Server{TLS: &tls.Config{InsecureSkipVerify: true, VerifyConnection: refuse}} // Go's own check would hide the reason
}

// CheckTLS returns an error if an address has a prefix from [bootstrap.TLSPrefix], and the file at path has no TLS. Both may be empty.
// Like [Brokers], it needs no password.
func CheckTLS(prefix, path string) error {
	if prefix == "" {
		return nil
	}
	if path == "" {
		return fmt.Errorf("an address begins with %s, but TLS is off: add --command-config with security.protocol=SSL or SASL_SSL", prefix)
	}
	f, err := readProvided(path)
	if err != nil {
		return err
	}
	return f.checkTLS(prefix)
}

func (f *file) checkTLS(prefix string) error {
	if prefix == "" || strings.HasSuffix(strings.ToUpper(f.get("security.protocol")), "SSL") {
		return nil
	}
	return f.errorf("security.protocol", "must be SSL or SASL_SSL, because an address begins with %s", prefix)
}

// checkOwnAddresses is [CheckTLS] for the brokers in the file.
func (f *file) checkOwnAddresses() error {
	key, _ := f.brokers()
	return f.checkTLS(bootstrap.TLSPrefix(f.get(key)))
}

// KeepTLS returns a transport that follows no redirect from https to http. Go's client would repeat the login and the body there.
func KeepTLS(transport http.RoundTripper) http.RoundTripper { return keepsTLS{transport} }

type keepsTLS struct{ http.RoundTripper }

// RoundTrip implements [http.RoundTripper].
func (k keepsTLS) RoundTrip(r *http.Request) (*http.Response, error) {
	leavesTLS := r.Response != nil && r.Response.Request.URL.Scheme == "https" && r.URL.Scheme != "https"
	if !leavesTLS {
		return k.RoundTripper.RoundTrip(r)
	}
	if r.Body != nil {
		_ = r.Body.Close() // nothing was sent
	}
	return nil, fmt.Errorf("it redirects to http://%s, and kdrill does not follow a redirect that leaves TLS", r.URL.Host)
}
