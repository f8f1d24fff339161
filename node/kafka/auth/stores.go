package auth

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"kdrill/internal/certs"
	"kdrill/internal/userfile"
)

// mistake is an error in one property.
type mistake struct {
	key string
	err error
}

func (m *mistake) Error() string { return m.key + ": " + m.err.Error() }
func (m *mistake) Unwrap() error { return m.err }

func wrong(key, format string, args ...any) error { return &mistake{key, fmt.Errorf(format, args...)} }

// keyStore reads ssl.keystore.*. It returns the certificate, or nil if none is configured.
func keyStore(p Properties) (*tls.Certificate, error) {
	key, chain, location := p.Text("ssl.keystore.key"), p.Text("ssl.keystore.certificate.chain"), p.Text("ssl.keystore.location")
	if err := oneSource(p, "ssl.keystore", "ssl.keystore.key", key+chain); err != nil {
		return nil, err
	}
	switch {
	case key == "" && chain != "":
		return nil, wrong("ssl.keystore.certificate.chain", "needs ssl.keystore.key, which is not set")
	case key != "" && chain == "":
		return nil, wrong("ssl.keystore.key", "needs ssl.keystore.certificate.chain, which is not set")
	case key != "":
		c, err := certs.FromPEM(certs.Flow(chain), certs.Flow(key), p.Text("ssl.key.password"))
		if err != nil {
			return nil, wrong("ssl.keystore.key", "%w", err)
		}
		return c, nil
	case location == "":
		return nil, nil
	}
	data, err := readStore(p, "ssl.keystore")
	if err != nil {
		return nil, err
	}
	c, err := certs.Identity(data, p.Text("ssl.keystore.password"), p.Text("ssl.key.password"))
	switch {
	case errors.Is(err, certs.ErrKeyEncrypted):
		return nil, wrong("ssl.keystore.location", "%w: set ssl.key.password", err)
	case errors.Is(err, certs.ErrKeyPassword):
		return nil, wrong("ssl.key.password", "%w", err)
	case errors.Is(err, certs.ErrStorePassword):
		return nil, wrong("ssl.keystore.password", "%w", err)
	case err != nil:
		return nil, wrong("ssl.keystore.location", "%w", err)
	}
	return c, nil
}

// trustStore reads ssl.truststore.*. It returns the trusted authorities, or nil if none are configured.
func trustStore(p Properties) (*x509.CertPool, error) {
	location, given := p.Text("ssl.truststore.location"), p.Text("ssl.truststore.certificates")
	if err := oneSource(p, "ssl.truststore", "ssl.truststore.certificates", given); err != nil {
		return nil, err
	}
	switch {
	case given != "":
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(certs.Flow(given)) {
			return nil, wrong("ssl.truststore.certificates", "holds no certificate")
		}
		return pool, nil
	case location == "":
		return nil, nil
	}
	data, err := readStore(p, "ssl.truststore")
	if err != nil {
		return nil, err
	}
	pool, err := certs.Trusted(data, p.Text("ssl.truststore.password"))
	switch {
	case errors.Is(err, certs.ErrStorePassword):
		return nil, wrong("ssl.truststore.password", "%w", err)
	case err != nil:
		return nil, wrong("ssl.truststore.location", "%w", err)
	}
	return pool, nil
}

// oneSource returns an error if the properties of a store contradict each other. As in Kafka, a store is either a file
// or the value of a property.
func oneSource(p Properties, store, property, given string) error {
	pem, password := isPEM(p, store+".type"), p.Text(store+".password")
	switch {
	case given != "" && !pem:
		return wrong(property, "needs %s.type=PEM", store)
	case given != "" && p.Text(store+".location") != "":
		return wrong(property, "cannot be combined with %s.location: set only one of them", store)
	case password != "" && pem:
		return wrong(store+".password", "cannot be combined with %s.type=PEM: only a private key in it may have a password, ssl.key.password", store)
	case password != "" && p.Text(store+".location") == "":
		return wrong(store+".password", "is the password of %s.location, which is not set", store)
	}
	return nil
}

// readStore reads a store's file. As in Kafka, the type PEM must be set explicitly; the other types are detected.
func readStore(p Properties, store string) ([]byte, error) {
	location := p.Text(store + ".location")
	data, err := userfile.Bytes(location)
	switch {
	case err != nil:
		return nil, wrong(store+".location", "%w", err)
	case isPEM(p, store+".type") && !certs.IsPEM(data):
		return nil, wrong(store+".location", "%s is not PEM: leave out %s.type=PEM for a store of type JKS or PKCS12", location, store)
	case !isPEM(p, store+".type") && certs.IsPEM(data):
		return nil, wrong(store+".location", "%s: a PEM file needs %s.type=PEM", location, store)
	}
	return data, nil
}

func isPEM(p Properties, key string) bool { return strings.EqualFold(p.Text(key), "PEM") }
