package proxy

import (
	"encoding/binary"

	"kdrill/node/kafka/wire"
)

// After SaslHandshake version 0, the login follows in frames without a header: tokens. Their number depends on the mechanism, and no frame marks the last
// one. But no token begins like a request that the proxy knows: the tokens of all mechanisms have text where a request has its version.

// login is a login with tokens.
type login struct {
	begun bool
	user  string
}

// passToken forwards a frame of the client if it is a token, and reports whether it did.
func (e *exchange) passToken(size int) (done bool, err error) {
	if e.login == nil {
		return false, nil
	}
	frame, err := e.sends.frame(size)
	if err != nil {
		return false, err
	}
	h, _, err := wire.ParseHeader(frame)
	e.mu.Lock()
	if e.login.begun && err == nil && e.proxy.knows(h) { // the broker closes the connection if the login fails
		e.who.User, e.login = e.login.user, nil
		e.mu.Unlock()
		return false, nil
	}
	if !e.login.begun {
		e.login.begun, e.login.user = true, userOf(frame)
	}
	e.tokens++
	e.mu.Unlock()
	return true, e.forward(&asked{}, size)
}

// passReply forwards a frame of the broker if it is the reply to a token, and reports whether it did. The last token of some mechanisms has no reply.
func (e *exchange) passReply(size int) (done bool, err error) {
	e.mu.Lock()
	expected := e.tokens > 0
	e.mu.Unlock()
	if !expected {
		return false, nil
	}
	frame, err := e.gets.frame(size)
	if err != nil {
		return false, err
	}
	e.mu.Lock()
	response := len(e.pending) > 0 && size >= 4 && int32(binary.BigEndian.Uint32(frame)) == e.pending[0].CorrelationID
	if !response {
		e.tokens--
	} else if e.login == nil {
		e.tokens = 0
	}
	e.mu.Unlock()
	if response {
		return false, nil
	}
	e.out.Lock()
	defer e.out.Unlock()
	return true, e.gets.sendFrame(size)
}
