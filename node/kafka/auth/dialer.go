package auth

import (
	"crypto/tls"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kdrill/node/kafka/wire"
)

// The properties that name the SASL mechanism for connections to other nodes.
const (
	BetweenBrokers = "sasl.mechanism.inter.broker.protocol"
	ToControllers  = "sasl.mechanism.controller.protocol"
)

// ReadDialer reads how this node authenticates to nodes that have the same listener. mechanism is the property with the
// SASL mechanism, l is the listener and p are its properties. It calls reject for each wrong property.
func ReadDialer(mechanism string, l *Listener, p Properties, reject func(key, format string, args ...any)) wire.Dialer {
	var d wire.Dialer
	if l.tls != nil {
		d.TLS = l.dialing
	}
	return withLogin(d, mechanism, l.Protocol, p, reject)
}

// ReadClient is like ReadDialer for a listener that this node does not have itself. A certificate is optional then. The
// stores are only read once.
func ReadClient(mechanism, protocol string, p Properties, reject func(key, format string, args ...any)) wire.Dialer {
	var d wire.Dialer
	if UsesTLS(protocol) {
		rules, err := readTLS(protocol, false, p)
		refuse := rejecter(p, reject)
		refuse(err)
		stores, err := readStores(p)
		refuse(err)
		if err == nil {
			config := rules.client(stores)
			d.TLS = func() *tls.Config { return config }
		}
	}
	return withLogin(d, mechanism, protocol, p, reject)
}

func withLogin(d wire.Dialer, mechanism, protocol string, p Properties, reject func(key, format string, args ...any)) wire.Dialer {
	if usesSASL(protocol) {
		var err error
		d.SASL, err = readMechanism(mechanism, p)
		rejecter(p, reject)(err)
	}
	return d
}

// readMechanism reads the mechanism in the property key and its login module.
func readMechanism(key string, p Properties) (sasl.Mechanism, error) {
	name := p.Text(key)
	if modules[name] == "" {
		return nil, wrong(key, "%s is not supported: set it to one of %s", name, mechanismNames)
	}
	login, err := readLogin(p, key, name)
	if err != nil {
		return nil, err
	}
	if name == OAuthBearer {
		mechanism, err := unsecuredLogin(login)
		if err != nil {
			return nil, wrong(key, "%w", err)
		}
		return mechanism, nil
	}
	user, password := login.options["username"], login.options["password"]
	if user == "" || password == "" {
		return nil, wrong(key, "this node authenticates to others with %s: its login module needs username and password", name)
	}
	switch name {
	case Plain:
		return plain.Auth{User: user, Pass: password}.AsMechanism(), nil
	case ScramSHA256:
		return scram.Auth{User: user, Pass: password}.AsSha256Mechanism(), nil
	}
	return scram.Auth{User: user, Pass: password}.AsSha512Mechanism(), nil
}
