package token

import (
	"sync"
	"time"

	"kdrill/node/kafka/auth"
)

// Cache holds all tokens that a broker knows.
type Cache struct {
	key Key

	mu     sync.Mutex
	tokens map[string]*known // by id
	byHMAC map[string]string // ids
}

// known is a token with its credentials. Deriving a credential takes milliseconds, so each one is derived only once,
// when it is first needed.
type known struct {
	Token
	credentials map[string]func() auth.Credential // by mechanism
}

// NewCache returns a cache without tokens.
func NewCache(key Key) *Cache {
	return &Cache{key: key, tokens: map[string]*known{}, byHMAC: map[string]string{}}
}

// Put adds or updates a token.
func (c *Cache) Put(t Token) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if before := c.tokens[t.ID]; before != nil { // the secret does not change, so keep the credentials
		c.tokens[t.ID] = &known{t, before.credentials}
		return
	}
	k := &known{t, map[string]func() auth.Credential{}}
	for _, mechanism := range []string{auth.ScramSHA256, auth.ScramSHA512} {
		k.credentials[mechanism] = sync.OnceValue(func() auth.Credential {
			return c.key.credential(mechanism, t.ID)
		})
	}
	c.tokens[t.ID] = k
	c.byHMAC[string(c.key.HMAC(t.ID))] = t.ID
}

// Remove removes a token.
func (c *Cache) Remove(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.tokens, id)
	delete(c.byHMAC, string(c.key.HMAC(id)))
}

// Find returns the token with the given secret.
func (c *Cache) Find(hmac []byte) (Token, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.tokens[c.byHMAC[string(hmac)]]
	if k == nil {
		return Token{}, false
	}
	return k.Token, true
}

// All returns all tokens, unordered.
func (c *Cache) All() (all []Token) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.tokens {
		all = append(all, k.Token)
	}
	return all
}

// Identity returns the user that a token represents, with the credential for a mechanism. It takes milliseconds.
func (k Key) Identity(mechanism string, t Token) auth.Identity {
	return t.identity(k.credential(mechanism, t.ID))
}

func (k Key) credential(mechanism, id string) auth.Credential {
	return auth.CredentialOf(mechanism, k.Password(id), auth.MinIterations)
}

func (t Token) identity(c auth.Credential) auth.Identity {
	return auth.Identity{Credential: c, User: t.Owner.Name, Expires: time.UnixMilli(t.Ends)}
}

// Identity is like [Key.Identity] for the ID of a known token.
func (c *Cache) Identity(mechanism, id string) (auth.Identity, bool) {
	c.mu.Lock()
	k := c.tokens[id]
	c.mu.Unlock()
	if k == nil || k.credentials[mechanism] == nil {
		return auth.Identity{}, false
	}
	return k.identity(k.credentials[mechanism]()), true
}
