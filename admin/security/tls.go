package security

import (
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/internal/certs"
	"kdrill/internal/userfile"
)

// tls reads the settings with a prefix: stores in PEM, PKCS12 or JKS, or librdkafka's PEM files.
func (f *file) tls(prefix string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	data, key, err := f.read(trustKeys(prefix)...)
	if err != nil {
		return nil, err
	}
	if data != nil {
		if config.RootCAs, err = certs.Trusted(data, f.get(prefix+"truststore.password")); err != nil {
			err = certs.ExplainStore(err, data, f.get(prefix+"truststore.password"))
			return nil, f.storeError(prefix+"truststore", key, prefix, err)
		}
	}
	if err := f.identity(config, prefix); err != nil {
		return nil, err
	}
	// An empty value disables the check of the host name for Apache's clients, and none does so for librdkafka.
	if value, ok := f.values[prefix+"endpoint.identification.algorithm"]; ok && slices.Contains([]string{"", "none"}, strings.TrimSpace(value)) {
		trustAnyName(config)
	}
	if prefix == "ssl." && strings.EqualFold(f.get("enable.ssl.certificate.verification"), "false") {
		config.InsecureSkipVerify, config.VerifyConnection = true, nil
	}
	if err := f.limitTLS(config, prefix); err != nil {
		return nil, err
	}
	return config, nil
}

// trustKeys returns the settings that name the trusted authorities.
func trustKeys(prefix string) []string {
	return []string{
		prefix + "truststore.certificates", prefix + "ca.pem", prefix + "truststore.location", prefix + "ca.location", prefix + "ca",
	}
}

// identity sets the client's own certificate, if there is one.
func (f *file) identity(config *tls.Config, prefix string) error {
	chain, from, err := f.read(prefix+"keystore.certificate.chain", prefix+"certificate.pem", prefix+"certificate.location", prefix+"keystore.location")
	if err != nil || chain == nil {
		return err
	}
	private, key, err := f.read(prefix+"keystore.key", prefix+"key.pem", prefix+"key.location")
	if err != nil {
		return err
	}
	var pair *tls.Certificate
	switch whole := from == prefix+"keystore.location"; {
	case private != nil:
		from = key
		pair, err = certs.FromPEM(chain, private, f.get(prefix+"key.password"))
	case whole:
		pair, err = certs.Identity(chain, f.get(prefix+"keystore.password"), f.get(prefix+"key.password"))
		err = certs.ExplainStore(err, chain, f.get(prefix+"keystore.password"))
	default:
		return f.errorf(from, "a certificate needs its key: set %skeystore.key or %skey.location", prefix, prefix)
	}
	if err != nil {
		return f.storeError(prefix+"keystore", from, prefix, err)
	}
	config.Certificates = []tls.Certificate{*pair}
	return nil
}

// storeError returns an error for the setting that the user has to correct: the one of a password, or key.
func (f *file) storeError(store, key, prefix string, err error) error {
	switch {
	case errors.Is(err, certs.ErrKeyEncrypted):
		return f.errorf(prefix+"key.password", "%v", err)
	case errors.Is(err, certs.ErrKeyPassword):
		return f.errorf(prefix+"key.password", "%v", err)
	case errors.Is(err, certs.ErrStorePassword) && f.get(store+".password") == "":
		return f.errorf(store+".password", "the store needs a password")
	case errors.Is(err, certs.ErrStorePassword):
		return f.errorf(store+".password", "the password does not open the store")
	}
	return f.errorf(key, "%v", err)
}

// read returns the store for the first of keys that is set. The value is PEM text, or the path of a file or of a folder
// with PEM files.
func (f *file) read(keys ...string) (data []byte, key string, err error) {
	key, value := f.first(keys...)
	switch {
	case value == "", value == "probe": // librdkafka searches for the system's authorities, which are the default here
		return nil, "", nil
	case strings.Contains(value, "-----BEGIN"):
		return certs.Flow(value), key, nil
	}
	path := f.locate(value)
	name := userfile.Absolute(path)
	if !isPathKey(key) { // the value may be a private key without its first line
		name = "the file"
	}

	if info, err := os.Stat(path); err == nil && info.IsDir() {
		data, err = folder(path)
		if err != nil {
			return nil, key, f.errorf(key, "cannot read %s: %v", name, reason(err))
		}
		if data == nil {
			return nil, key, f.errorf(key, "the folder %s has no PEM file", userfile.Absolute(path))
		}
		return data, key, nil
	}
	if data, err = readFile(path); err != nil {
		return nil, key, f.errorf(key, "cannot read %s: %v", name, reason(err))
	}
	return data, key, nil
}

// locate returns the path that a value names. A relative one begins in the working directory, as in Java, or else beside the file:
// vendors deliver their stores there, and a context is used from any folder.
func (f *file) locate(value string) string {
	path := userfile.Expand(value)
	if _, err := os.Lstat(path); err == nil || path == "" || filepath.IsAbs(path) {
		return path
	}
	beside := filepath.Join(filepath.Dir(f.path), path)
	if _, err := os.Lstat(beside); err != nil {
		return path
	}
	return beside
}

// folder returns the content of all PEM files in a folder.
func folder(path string) (all []byte, err error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if info, err := os.Stat(filepath.Join(path, e.Name())); err != nil || !info.Mode().IsRegular() || info.Size() > userfile.Limit {
			continue
		}
		data, err := userfile.Read(filepath.Join(path, e.Name()))
		if err != nil {
			return nil, err
		}
		if certs.IsPEM(data) {
			all = append(append(all, data...), '\n')
		}
	}
	return all, nil
}

// trustAnyName verifies the certificate chain, but not the host name.
func trustAnyName(config *tls.Config) {
	config.InsecureSkipVerify = true
	certs.AddCheck(config, func(state tls.ConnectionState) error { return certs.VerifyChain(state, config.RootCAs) })
}

// reason removes the path from a file error, because errorf names its position.
func reason(err error) error {
	if e, ok := errors.AsType[*os.PathError](err); ok {
		return e.Err
	}
	return err
}
