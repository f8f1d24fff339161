// Package token implements delegation tokens: names with a secret that represent a user for a limited time, without the
// user's password.
//
// [Key] creates tokens and decides which users may renew or expire them; these are pure functions of a [Token], the
// requester and the time. [Cache] holds the tokens that a broker knows, finds them by id and by secret, and derives the
// credentials for SCRAM. Secrets are not stored: a secret is the HMAC of the token's id with the key that all brokers
// share (delegation.token.secret.key). The broker stores the tokens and informs the other brokers.
//
// A Cache is safe for concurrent use. Everything else is values.
//
// Source: KIP-48, KIP-373.
package token
