package server

import (
	"strings"

	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/token"
)

// needsItsOwnUsers reports whether the controllers need users in the metadata log to elect a leader.
func (o *options) needsItsOwnUsers() bool {
	return len(o.quorum.Bootstrap)+len(o.quorum.Voters) > 1 && strings.HasPrefix(o.listening.Listeners[0].Protocol, "SASL_") &&
		strings.HasPrefix(o.settings.Values.Text("sasl.mechanism.controller.protocol"), "SCRAM-")
}

// identity returns the user behind a SCRAM name, as far as this controller has read the metadata log. A quorum cannot elect
// its first leader with such users.
func (s *server) identity(mechanism, name string, byToken bool) (who auth.Identity, ok bool) {
	im := s.controller.Image()
	if byToken {
		r, key := im.Tokens.Get(name), s.settings.TokenKey()
		if r == nil || key.Secret == "" {
			return who, false
		}
		t, err := token.FromRecord(r)
		return key.Identity(mechanism, t), err == nil
	}
	for number, supported := range check.Mechanisms {
		if supported != mechanism {
			continue
		}
		if c := im.Credentials.Get(image.CredentialKey{User: name, Mechanism: number}); c != nil {
			credential := auth.Credential{Salt: c.Salt, StoredKey: c.StoredKey, ServerKey: c.ServerKey, Iterations: int(c.Iterations)}
			return auth.Identity{Credential: credential, User: name}, true
		}
	}
	return who, false
}
