package server

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/token"
	"kdrill/node/kafka/wire"
)

// changeToken creates, renews or expires a delegation token. A user without a name, or one that has only a token itself,
// may not. Brokers refuse such requests on unencrypted connections before they forward them.
func (s *server) changeToken(ctx context.Context, r *wire.Request) (kmsg.Response, error) {
	who, err := token.ParsePrincipal(r.Conn.Principal)
	if err != nil || r.Conn.ByToken || r.Conn.Principal == wire.Anonymous {
		return nil, kerr.DelegationTokenRequestNotAllowed
	}
	if req, ok := r.Body.(*kmsg.CreateDelegationTokenRequest); ok && s.access != nil {
		t, _ := token.Requested(req, who) // the controller reports the error
		rules := s.access.current(s.controller.Image())
		if t.Owner != who && !rules.Allowed(sender(r.Conn), kmsg.ACLOperationCreateTokens, kmsg.ACLResourceTypeUser, t.Owner.String()) {
			return nil, kerr.DelegationTokenAuthorizationFailed
		}
	}
	return s.controller.AnswerToken(ctx, r.Body, who)
}
