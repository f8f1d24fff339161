// Package refusal contains the errors with which Kafka refuses a request: a code of the protocol and a message for the
// client.
package refusal

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type refusal struct {
	code *kerr.Error
	text string
}

func (r *refusal) Error() string { return r.text }
func (r *refusal) Unwrap() error { return r.code }

// New returns an error with a protocol code and a message for the client.
func New(code *kerr.Error, format string, args ...any) error {
	return &refusal{code, fmt.Sprintf(format, args...)}
}

// Code returns the protocol code of an error, or 0 for nil.
func Code(err error) int16 {
	if err == nil {
		return 0
	}
	if e, ok := errors.AsType[*kerr.Error](err); ok {
		return e.Code
	}
	return kerr.UnknownServerError.Code
}

// Text returns the message of an error, or nil if there is none.
func Text(err error) *string {
	if err == nil {
		return nil
	}
	text := err.Error()
	return &text
}

// Response returns the response that refuses a whole request with one error code.
func Response[R kmsg.Response](req kmsg.Request, code int16) R {
	resp := req.ResponseKind()
	reflect.ValueOf(resp).Elem().FieldByName("ErrorCode").SetInt(int64(code))
	return resp.(R)
}
