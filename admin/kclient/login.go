package kclient

import (
	"errors"
	"net/http"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/kclient/connect"
	"kdrill/admin/security"
)

// LoginRefused reports whether a broker, the schema registry, Kafka Connect or a source of credentials has refused a
// login. It is not sent again until [security.Retry].
func LoginRefused(err error) bool {
	if failed := security.Failure(err); failed != nil {
		return failed.Refused
	}
	if none, ok := errors.AsType[security.NoToken](err); ok {
		return none.Refused
	}
	if answer, ok := errors.AsType[*sr.ResponseError](err); ok {
		return answer.StatusCode == http.StatusUnauthorized
	}
	answer, ok := errors.AsType[*connect.RefusedError](err)
	return ok && answer.Status == http.StatusUnauthorized
}
