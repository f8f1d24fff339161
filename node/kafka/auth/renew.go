package auth

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// Stores are the key store and the trust store of one listener. They are immutable.
type Stores struct {
	shown          *tls.Certificate // nil: none is configured
	trusted        *x509.CertPool   // nil: none is configured
	server, client *tls.Config

	given    map[string]string    // the properties that define them
	modified map[string]time.Time // modification times of their files, by path
}

// Renewable returns the listener properties that may change while a listener is open: those of its stores.
func Renewable() []string {
	return []string{
		"ssl.key.password",
		"ssl.keystore.certificate.chain",
		"ssl.keystore.key",
		"ssl.keystore.location",
		"ssl.keystore.password",
		"ssl.keystore.type",
		"ssl.truststore.certificates",
		"ssl.truststore.location",
		"ssl.truststore.password",
		"ssl.truststore.type",
	}
}

// ReadStores reads the stores that p names for the listener. It returns nil if they have not changed: same properties,
// and no file was written since. If the stores are invalid, or must not replace the current ones, it calls reject with
// the reason and also returns nil.
func (l *Listener) ReadStores(p Properties, reject func(key, format string, args ...any)) *Stores {
	now := l.stores.Load()
	if l.tls == nil || now != nil && now.asNamed(p) {
		return nil
	}
	next, err := readStores(p)
	if err == nil && next.shown == nil {
		err = wrong("ssl.keystore.location", "a listener with %s needs a certificate: set ssl.keystore.location and ssl.keystore.type=PEM, or ssl.keystore.key and ssl.keystore.certificate.chain", l.Protocol)
	}
	if err == nil {
		next.server, next.client = l.tls.server(next), l.tls.client(next)
		err = l.tls.mayReplace(now, next)
	}
	if err != nil {
		rejecter(p, reject)(err)
		return nil
	}
	return next
}

// Use makes new connections use these stores. Open connections are not affected.
func (l *Listener) Use(s *Stores) { l.stores.Store(s) }

func readStores(p Properties) (s *Stores, err error) {
	s = &Stores{given: named(p), modified: map[string]time.Time{}}
	for _, key := range locations() { // read the times before the files, so that no change is missed
		if path := p.Text(key); path != "" {
			s.modified[path], _ = writtenAt(path)
		}
	}
	if s.shown, err = keyStore(p); err != nil {
		return nil, err
	}
	s.trusted, err = trustStore(p)
	return s, err
}

// named returns the properties that define the stores.
func named(p Properties) map[string]string {
	given := map[string]string{}
	for _, key := range Renewable() {
		given[key] = p.Text(key)
	}
	return given
}

func locations() []string { return []string{"ssl.keystore.location", "ssl.truststore.location"} }

// asNamed reports whether p names these stores and their files have not changed. A deleted file does not count as a
// change, because secrets may exist only while a broker starts.
func (s *Stores) asNamed(p Properties) bool {
	if !maps.Equal(s.given, named(p)) {
		return false
	}
	for path, before := range s.modified {
		if now, ok := writtenAt(path); ok && !now.Equal(before) {
			return false
		}
	}
	return true
}

func writtenAt(path string) (time.Time, bool) {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}, false
	}
	return info.ModTime(), true
}

// mayReplace returns an error if next must not replace the current stores; now may be nil. The rules are those of
// Kafka's SslFactory: clients of the listener must still accept the certificate, and the new trust store must trust the
// new certificate. In addition, brokers with old and with new stores must be able to connect to each other.
func (r *tlsRules) mayReplace(now, next *Stores) error {
	switch {
	case now == nil:
		now = next
	case now.trusted == nil && next.trusted != nil:
		return wrong("ssl.truststore.location", "the listener has no trust store and cannot get one while it is open: edit server.properties and restart the broker")
	case now.trusted != nil && next.trusted == nil:
		return wrong("ssl.truststore.location", "the trust store of an open listener cannot be removed")
	}
	before, after := now.shown.Leaf, next.shown.Leaf
	if !r.allowSubject {
		had, errHad := distinguishedName(before)
		has, errHas := distinguishedName(after)
		if err := errors.Join(errHad, errHas); err != nil {
			return wrong("ssl.keystore.location", "%w", err)
		}
		if !strings.EqualFold(had, has) {
			return wrong("ssl.keystore.location", "the new certificate belongs to %s, the current one to %s: use one with the same subject, or start the broker with ssl.allow.dn.changes=true", has, had)
		}
	}
	if lost := without(names(before), names(after)); len(lost) > 0 && !r.allowNames {
		return wrong("ssl.keystore.location", "the new certificate lacks the subject alternative name %s of the current one: add it, or start the broker with ssl.allow.san.changes=true", strings.Join(lost, ", "))
	}
	if !r.between {
		return nil
	}
	if err := r.trusts(next, next); err != nil {
		return wrong("ssl.truststore.location", "brokers could not connect to each other, because the trust store does not trust their certificate: %w", err)
	}
	const steps = "%w: first trust the authorities of both certificates, then change the certificate, then remove the old authority"
	if err := r.trusts(now, next); err != nil {
		return wrong("ssl.keystore.location", "brokers with the old stores would not trust the new certificate: "+steps, err)
	}
	if err := r.trusts(next, now); err != nil && time.Now().Before(before.NotAfter) { // an expired certificate is no longer trusted anyway
		return wrong("ssl.truststore.location", "the trust store does not trust the current certificate: "+steps, err)
	}
	return nil
}

// trusts returns an error if a broker with stores s would not trust the certificate in others.
func (r *tlsRules) trusts(s, others *Stores) error {
	uses := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	if r.config.ClientAuth != tls.NoClientCert {
		uses = append(uses, x509.ExtKeyUsageClientAuth)
	}
	for _, use := range uses {
		if err := verifyChain(others.chain(), s.trusted, use); err != nil {
			return err
		}
	}
	return nil
}

// chain returns the parsed certificates. Invalid ones are skipped.
func (s *Stores) chain() []*x509.Certificate {
	var chain []*x509.Certificate
	for _, der := range s.shown.Certificate {
		if c, err := x509.ParseCertificate(der); err == nil {
			chain = append(chain, c)
		}
	}
	return chain
}

// names returns the subject alternative names of a certificate.
func names(c *x509.Certificate) []string {
	var all []string
	for _, name := range c.DNSNames {
		all = append(all, "DNS:"+name)
	}
	for _, ip := range c.IPAddresses {
		all = append(all, "IP:"+ip.String())
	}
	for _, address := range c.EmailAddresses {
		all = append(all, "email:"+address)
	}
	for _, uri := range c.URIs {
		all = append(all, "URI:"+uri.String())
	}
	return all
}

// without returns the elements of all that others lacks.
func without(all, others []string) []string {
	return slices.DeleteFunc(all, func(name string) bool { return slices.Contains(others, name) })
}
