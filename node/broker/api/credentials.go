package api

import (
	"kdrill/internal/layout"
	"kdrill/node/kafka/auth"
)

// SCRAM credentials are stored as configurations of users.

// Identity returns the user behind a SCRAM name.
func (b *Broker) Identity(mechanism, name string, byToken bool) (auth.Identity, bool) {
	if !byToken {
		c, ok := b.credential(mechanism, name)
		return auth.Identity{Credential: c, User: name}, ok
	}
	if b.Tokens == nil {
		return auth.Identity{}, false
	}
	return b.Tokens.Cache.Identity(mechanism, name)
}

// credential returns a user's credential.
func (b *Broker) credential(mechanism, user string) (auth.Credential, bool) {
	text, ok := b.Entities.Value("users/"+layout.Sanitize(user), mechanism)
	if !ok {
		return auth.Credential{}, false
	}
	c, err := auth.ParseCredential(text)
	if err != nil {
		b.Log.Warn("unusable credential: set the user's password again", "user", user, "mechanism", mechanism, "err", err)
		return auth.Credential{}, false
	}
	return c, true
}
