package certs

import (
	"bytes"
	"crypto"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	keystore "github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

// Errors caused by a wrong or missing password.
var (
	ErrStorePassword = errors.New("the password does not open the store, or the file is neither JKS nor PKCS12")
	ErrKeyPassword   = errors.New("the password does not open the private key")
	ErrKeyEncrypted  = errors.New("the private key is encrypted and there is no password for it")
)

// Identity reads the first private key of a store with its certificates. keyPassword is the password of the key, if it
// differs from the store's.
func Identity(store []byte, password, keyPassword string) (*tls.Certificate, error) {
	switch {
	case IsPEM(store):
		return FromPEM(store, store, keyPassword)
	case isJKS(store):
		if keyPassword == "" {
			keyPassword = password
		}
		return identityJKS(store, password, keyPassword)
	}
	secret, first, others, err := pkcs12.DecodeChain(store, password)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrStorePassword, err)
	}
	return chain(secret, append([]*x509.Certificate{first}, others...))
}

// chain returns a private key with its certificate and the certificates of its authorities. If the store is also a
// trust store, all contains further certificates.
func chain(secret crypto.PrivateKey, all []*x509.Certificate) (*tls.Certificate, error) {
	c := &tls.Certificate{PrivateKey: secret}
	at := slices.IndexFunc(all, func(leaf *x509.Certificate) bool { return keyMatches(secret, leaf) })
	if at < 0 {
		return nil, errors.New("no certificate matches the private key")
	}
	for c.Leaf = all[at]; at >= 0 && len(c.Certificate) < len(all); {
		link := all[at]
		c.Certificate = append(c.Certificate, link.Raw)
		if bytes.Equal(link.RawIssuer, link.RawSubject) {
			break
		}
		at = slices.IndexFunc(all, func(issuer *x509.Certificate) bool { return bytes.Equal(issuer.RawSubject, link.RawIssuer) })
	}
	return c, nil
}

// Trusted reads the certificates of a trust store. If the file is also a key store, all its certificates are trusted.
// Like Java, it can read a JKS store without a password, but then cannot detect changes.
func Trusted(store []byte, password string) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if IsPEM(store) {
		if !pool.AppendCertsFromPEM(store) {
			return nil, errNoCertificate
		}
		return pool, nil
	}
	list, err := trusted(store, password)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrStorePassword, err)
	}
	if len(list) == 0 {
		return nil, errNoCertificate
	}
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool, nil
}

var errNoCertificate = errors.New("the file contains no certificate")

// isJKS reports whether a store has Java's own format, and not PKCS12.
func isJKS(data []byte) bool { return bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}) }

func identityJKS(data []byte, store, key string) (*tls.Certificate, error) {
	ks := keystore.New()
	if err := ks.Load(bytes.NewReader(data), []byte(store)); err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrStorePassword, err)
	}
	for _, alias := range ks.Aliases() {
		if !ks.IsPrivateKeyEntry(alias) {
			continue
		}
		entry, err := ks.GetPrivateKeyEntry(alias, []byte(key))
		if err != nil {
			return nil, fmt.Errorf("%w %s (%v)", ErrKeyPassword, alias, err)
		}
		c := new(tls.Certificate)
		for _, link := range entry.CertificateChain {
			c.Certificate = append(c.Certificate, link.Content)
		}
		if len(c.Certificate) == 0 {
			return nil, fmt.Errorf("the key %s has no certificate", alias)
		}
		if c.PrivateKey, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey); err != nil {
			return nil, err
		}
		return c, checkKey(c)
	}
	return nil, errNoKey
}

func trusted(data []byte, password string) ([]*x509.Certificate, error) {
	if !isJKS(data) {
		list, err := pkcs12.DecodeTrustStore(data, password)
		if err == nil {
			return list, nil
		}
		if _, first, others, both := pkcs12.DecodeChain(data, password); both == nil {
			return append(others, first), nil
		}
		return nil, err
	}
	if password == "" {
		data = withEmptyPassword(data)
	}
	ks := keystore.New()
	err := ks.Load(bytes.NewReader(data), []byte(password))
	if err != nil {
		return nil, err
	}
	var found []*x509.Certificate
	for _, alias := range ks.Aliases() {
		var links []keystore.Certificate
		if ks.IsTrustedCertificateEntry(alias) {
			entry, err := ks.GetTrustedCertificateEntry(alias)
			if err != nil {
				return nil, err
			}
			links = append(links, entry.Certificate)
		} else if links, err = ks.GetPrivateKeyEntryCertificateChain(alias); err != nil {
			return nil, err
		}
		for _, link := range links {
			c, err := x509.ParseCertificate(link.Content)
			if err != nil {
				return nil, err
			}
			found = append(found, c)
		}
	}
	return found, nil
}

// withEmptyPassword returns a JKS store as if it had been written with an empty password. A store ends with a SHA-1
// hash over its password, the words "Mighty Aphrodite" and all data before the hash.
func withEmptyPassword(store []byte) []byte {
	if len(store) < sha1.Size {
		return store
	}
	content := store[:len(store)-sha1.Size]
	sum := sha1.Sum(append([]byte("Mighty Aphrodite"), content...))
	return append(bytes.Clone(content), sum[:]...)
}

// checkKey returns an error unless a private key matches the first certificate.
func checkKey(c *tls.Certificate) (err error) {
	if c.Leaf, err = x509.ParseCertificate(c.Certificate[0]); err != nil {
		return err
	}
	if !keyMatches(c.PrivateKey, c.Leaf) {
		return errors.New("the private key does not match the first certificate")
	}
	return nil
}

// keyMatches reports whether a private key matches a certificate.
func keyMatches(secret crypto.PrivateKey, c *x509.Certificate) bool {
	signer, ok := secret.(crypto.Signer)
	public, comparable := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
	return ok && comparable && public.Equal(signer.Public())
}
