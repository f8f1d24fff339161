package settings

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ErrNoSecret refuses a password that would be stored in ZooKeeper unencrypted.
var ErrNoSecret = errors.New("passwords in ZooKeeper must be encoded: set password.encoder.secret in server.properties and restart the broker, or use PEM files without a password")

// isPassword reports whether a property is a password that the cluster stores: encoded in ZooKeeper, and as it is in the
// metadata log of a KRaft cluster.
func (v Values) isPassword(name string) bool {
	d, known := v.FindDynamic(name)
	return known && d.Type == kmsg.ConfigTypePassword && (v.Dynamic(name) || strings.HasPrefix(name, ownPrefix))
}

// encodePassword returns a password in the form that the cluster stores.
func (v Values) encodePassword(password string) (string, error) {
	if v.Has(rolesKey) {
		return password, nil
	}
	secret := v.Text("password.encoder.secret")
	if secret == "" {
		return "", ErrNoSecret
	}
	e := encoding{
		keyFactory: v.Text("password.encoder.keyfactory.algorithm"), cipher: v.Text("password.encoder.cipher.algorithm"),
		keyLength: int(v.Int("password.encoder.key.length")), iterations: int(v.Int("password.encoder.iterations")),
	}
	if e.keyFactory == "" {
		e.keyFactory = "PBKDF2WithHmacSHA512"
	}
	return e.encode(secret, password)
}

// decodePassword is the inverse of encodePassword.
func (v Values) decodePassword(text string) (string, error) {
	if v.Has(rolesKey) {
		return text, nil
	}
	secret := v.Text("password.encoder.secret")
	if secret == "" {
		return "", ErrNoSecret
	}
	return decode(secret, text)
}

// Open decodes the passwords in the stored settings of this broker. As in Kafka, passwords that cannot be decoded
// are left out.
func (v Values) Open(stored map[string]string) (plain map[string]string, wrong []error) {
	plain = maps.Clone(stored)
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		if !v.isPassword(name) {
			continue
		}
		password, err := v.decodePassword(stored[name])
		if err != nil {
			wrong = append(wrong, fmt.Errorf("cannot decode %s: %w", name, err))
			delete(plain, name)
			continue
		}
		plain[name] = password
	}
	return plain, wrong
}

// Seal returns new settings in two forms: decoded, and as the cluster stores them. Passwords in next that are unchanged
// since now are already encoded; the others are plain text.
func (v Values) Seal(now, next map[string]string) (plain, stored map[string]string, err error) {
	same, stored := maps.Clone(next), maps.Clone(next)
	maps.DeleteFunc(same, func(name, value string) bool { before, had := now[name]; return !had || before != value })
	plain, _ = v.Open(same)
	for name, value := range next {
		if _, ok := same[name]; ok {
			continue
		}
		plain[name] = value
		if !v.isPassword(name) {
			continue
		}
		if stored[name], err = v.encodePassword(value); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return plain, stored, nil
}

// Reseal encodes the passwords again that were encoded with password.encoder.old.secret. changed reports whether there
// were any.
func (v Values) Reseal(stored map[string]string) (next map[string]string, changed bool, err error) {
	old := v.Text("password.encoder.old.secret")
	next = maps.Clone(stored)
	for name, text := range stored {
		if old == "" || !v.isPassword(name) {
			continue
		}
		if _, err := v.decodePassword(text); err == nil {
			continue
		}
		password, err := decode(old, text)
		if err != nil {
			continue // [Values.Open] reports it
		}
		if next[name], err = v.encodePassword(password); err != nil {
			return nil, false, fmt.Errorf("%s: %w", name, err)
		}
		changed = true
	}
	return next, changed, nil
}
