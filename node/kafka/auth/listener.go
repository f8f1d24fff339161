package auth

import (
	"crypto/tls"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"kdrill/node/kafka/wire"
)

// Properties returns the properties of one listener by Apache's names. The listener's own value takes precedence over
// the broker's.
type Properties interface {
	Text(key string) string // "" if unset
	// Own is like Text, but ignores the broker's value.
	Own(key string) string
	// Key returns the name of the property that Text reads.
	Key(key string) string
}

// The supported mechanisms.
const (
	Plain       = "PLAIN"
	ScramSHA256 = "SCRAM-SHA-256"
	ScramSHA512 = "SCRAM-SHA-512"
	OAuthBearer = "OAUTHBEARER"
)

// modules maps mechanisms to their login modules.
var modules = map[string]string{
	Plain:       "org.apache.kafka.common.security.plain.PlainLoginModule",
	ScramSHA256: "org.apache.kafka.common.security.scram.ScramLoginModule",
	ScramSHA512: "org.apache.kafka.common.security.scram.ScramLoginModule",
	OAuthBearer: "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
}

// mechanismNames lists the mechanisms for errors.
var mechanismNames = strings.Join(slices.Sorted(maps.Keys(modules)), ", ")

func isScram(mechanism string) bool { return mechanism == ScramSHA256 || mechanism == ScramSHA512 }

// Listener holds the authentication settings of one listener. It is created by [ReadListener]. Only its key and trust
// store can change, by [Listener.Use].
type Listener struct {
	Protocol   string    // PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
	tls        *tlsRules // nil: no encryption
	stores     atomic.Pointer[Stores]
	rules      Rules
	mechanisms []string
	users      map[string]string        // for PLAIN, with their passwords
	bearer     *bearer                  // for OAUTHBEARER
	lifetimes  map[string]time.Duration // how long an authentication is valid, by mechanism; 0: forever
	maxReceive int
	delay      time.Duration
}

// Protocols returns the security protocols. Their places in the list are their numbers in requests and records.
func Protocols() []string { return []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"} }

// UsesTLS reports whether listeners with this security protocol are encrypted.
func UsesTLS(protocol string) bool { return protocol == "SSL" || protocol == "SASL_SSL" }

func usesSASL(protocol string) bool { return strings.HasPrefix(protocol, "SASL_") }

// ReadListener reads the security settings of one listener, except its key and trust store. between is set if brokers
// connect to each other through it. It calls reject for each wrong property.
func ReadListener(protocol string, between bool, p Properties, reject func(key, format string, args ...any)) *Listener {
	l := &Listener{
		Protocol: protocol, users: map[string]string{}, lifetimes: map[string]time.Duration{},
		maxReceive: number(p.Text("sasl.server.max.receive.size")), delay: millis(p.Text("connection.failed.authentication.delay.ms")),
	}
	refuse := rejecter(p, reject)
	var err error
	if l.rules, err = ParseRules(p.Text("ssl.principal.mapping.rules")); err != nil {
		refuse(wrong("ssl.principal.mapping.rules", "%w", err))
	}
	if UsesTLS(protocol) {
		l.tls, err = readTLS(protocol, between, p)
		refuse(err)
	}
	if usesSASL(protocol) {
		l.readMechanisms(p, refuse)
	}
	return l
}

// rejecter returns a function that reports the mistakes in an error, if there is one.
func rejecter(p Properties, reject func(key, format string, args ...any)) func(error) {
	return func(err error) {
		if m, ok := err.(*mistake); ok {
			reject(p.Key(m.key), "%v", m.err)
		} else if err != nil {
			reject("listeners", "%v", err)
		}
	}
}

func (l *Listener) readMechanisms(p Properties, refuse func(error)) {
	listed := p.Text("sasl.enabled.mechanisms")
	if strings.Trim(listed, " ,") == "" {
		refuse(wrong("sasl.enabled.mechanisms", "names no mechanism"))
	}
	for item := range strings.SplitSeq(listed, ",") {
		name := strings.ToUpper(strings.TrimSpace(item))
		switch {
		case name == "":
			continue
		case modules[name] == "":
			refuse(wrong("sasl.enabled.mechanisms", "%s is not supported: use one or more of %s", name, mechanismNames))
			continue
		}
		l.mechanisms = append(l.mechanisms, name)
		prefix := strings.ToLower(name) + "."
		l.lifetimes[name] = millis(first(p, prefix+"connections.max.reauth.ms", "connections.max.reauth.ms"))
		if isScram(name) {
			continue
		}
		login, err := readLogin(p, "sasl.enabled.mechanisms", name)
		if err != nil {
			refuse(err)
			continue
		}
		if name == Plain {
			l.users = login.users()
			continue
		}
		l.bearer, err = readBearer(p, login)
		refuse(err)
	}
}

// readLogin reads the login module of a mechanism that the property enabled names.
func readLogin(p Properties, enabled, mechanism string) (login, error) {
	key := strings.ToLower(mechanism) + ".sasl.jaas.config"
	text := p.Text(key)
	if text == "" {
		key = "sasl.jaas.config"
		text = p.Text(key)
	}
	if text == "" {
		return login{}, wrong(enabled, "%s needs a login module: set listener.name.NAME.%s.sasl.jaas.config", mechanism, strings.ToLower(mechanism))
	}
	l, err := parseLogin(text)
	if err != nil {
		return login{}, wrong(key, "%w", err)
	}
	if want := modules[mechanism]; l.module != want {
		return login{}, wrong(key, "%s is not the login module of %s, which is %s", l.module, mechanism, want)
	}
	return l, nil
}

// Security returns the settings for a server of the listener.
func (l *Listener) Security(lookup Lookup) wire.Security {
	s := wire.Security{FailureDelay: l.delay}
	if l.tls != nil {
		s.TLS = l.accepting
	}
	if usesSASL(l.Protocol) {
		s.MaxReceive = l.maxReceive
		s.SASL = func(info *wire.ConnInfo) wire.Authenticator {
			return &authenticator{listener: l, info: info, lookup: lookup, now: time.Now}
		}
	} else if l.tls != nil {
		s.Identify = l.identify
	}
	return s
}

// identify returns the principal of a certificate.
func (l *Listener) identify(state tls.ConnectionState) (string, error) {
	if len(state.PeerCertificates) == 0 {
		return wire.Anonymous, nil
	}
	name, err := distinguishedName(state.PeerCertificates[0])
	if err != nil {
		return "", err
	}
	if name, err = l.rules.Name(name); err != nil {
		return "", err
	}
	return "User:" + name, nil
}

// first returns the first non-empty value.
func first(p Properties, keys ...string) string {
	for _, k := range keys {
		if text := p.Text(k); text != "" {
			return text
		}
	}
	return ""
}

// number parses a whole number that was checked before. It returns 0 if there is none.
func number(text string) int {
	n, _ := strconv.Atoi(strings.TrimSpace(text))
	return n
}

func millis(text string) time.Duration { return time.Duration(number(text)) * time.Millisecond }

// String omits secrets.
func (l *Listener) String() string { return fmt.Sprintf("%s %v", l.Protocol, l.mechanisms) }
