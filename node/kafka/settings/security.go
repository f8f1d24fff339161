package settings

import (
	"strings"

	"kdrill/node/config"
	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/wire"
)

// readSecurity reads the security settings of each listener, and how this broker authenticates to others.
func (s *Settings) readSecurity(file *config.File) {
	for _, l := range s.Listeners {
		s.secure(&s.Listening, l, s.Values, file.Reject)
	}
	s.Dialer = s.dialer(s.Values, file.Reject)
	supported := ACLAuthorizer
	if s.Has(rolesKey) {
		supported = StandardAuthorizer
	}
	if name := s.Text("authorizer.class.name"); name != "" && name != supported {
		file.Reject("authorizer.class.name", "%s is not supported: set it to %s, or leave it out", name, supported)
	}
}

// secure reads the security settings of one listener of l.
func (s *Settings) secure(l *Listening, of Listener, v Values, reject reject) {
	l.Security[of.Name] = auth.ReadListener(of.Protocol, of.Name == s.InterBrokerListener, scope{v, of.Name}, reject)
}

// dialer returns the settings for connections to other brokers, if there is a listener for them.
func (s *Settings) dialer(v Values, reject reject) (d wire.Dialer) {
	if between := s.Security[s.InterBrokerListener]; between != nil {
		d = auth.ReadDialer(auth.BetweenBrokers, between, scope{v, s.InterBrokerListener}, reject)
	}
	return d
}

// The supported values of authorizer.class.name: with ZooKeeper, and in a KRaft cluster. Both judge in the same way.
const (
	ACLAuthorizer      = "kafka.security.authorizer.AclAuthorizer"
	StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

// scope provides the properties that apply to one listener.
type scope struct {
	Values
	listener string
}

const ownPrefix = "listener.name."

func (s scope) own(key string) string { return ownPrefix + strings.ToLower(s.listener) + "." + key }

// find returns a value set for this listener alone.
func (s scope) find(key string) (value string, ok bool) {
	for _, l := range s.layers() {
		if value, ok = l.values[s.own(key)]; ok {
			break
		}
	}
	return value, ok
}

// Own returns a value set for this listener alone, or "".
func (s scope) Own(key string) string {
	value, _ := s.find(key)
	return value
}

// Key returns the name of the property that [scope.Text] reads.
func (s scope) Key(key string) string {
	if _, ok := s.find(key); ok {
		return s.own(key)
	}
	return key
}

// Text returns the listener's own value, or else the broker's, or "" if there is none.
func (s scope) Text(key string) string {
	if own, ok := s.find(key); ok {
		return own
	}
	if _, ok := s.table.Find(key); !ok { // properties of a mechanism exist only for listeners
		return ""
	}
	return s.Values.Text(key)
}

// ownName returns the broker's property that corresponds to a listener's property, with or without the name of a
// mechanism.
func (v Values) ownName(key string) (string, bool) {
	_, rest, _ := strings.Cut(strings.TrimPrefix(key, ownPrefix), ".")
	if _, ok := v.table.Find(rest); ok {
		return rest, true
	}
	_, rest, _ = strings.Cut(rest, ".")
	_, ok := v.table.Find(rest)
	return rest, ok
}
