package kclient

import (
	"cmp"
	"errors"
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// refusal returns the error that applies to a whole response, or nil if there is none. A [Client] never returns a response
// with such an error.
func refusal(req kmsg.Request, resp kmsg.Response) error {
	return Permission(codeOf(reflect.ValueOf(resp).Elem()), resp.Key(), nameIn(reflect.ValueOf(req).Elem()))
}

// Answered accepts any response, for callers that check each item.
func Answered(kmsg.Response) error { return nil }

// Outcome returns the first error in a response about one resource. An empty response is an error, too.
func Outcome(resp kmsg.Response) error {
	found, name, err := codeBelow(reflect.ValueOf(resp).Elem())
	if err == nil && !found {
		return ErrEmptyAnswer
	}
	return Permission(err, resp.Key(), name)
}

// ErrEmptyAnswer is the error of a response without any item.
var ErrEmptyAnswer = errors.New("the broker's answer is empty")

// codeBelow returns the first error code in the lists of a response, at any depth, and the name of its resource. found
// reports whether there was any item.
func codeBelow(answer reflect.Value) (found bool, name string, err error) {
	for _, list := range answer.Fields() {
		if list.Kind() != reflect.Slice || list.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for i := range list.Len() {
			item := list.Index(i)
			if err := codeOf(item); err != nil {
				return true, nameIn(item), err
			}
			below, name, err := codeBelow(item)
			if err != nil {
				return true, cmp.Or(name, nameIn(item)), err
			}
			found = found || below || item.FieldByName(errorCode).IsValid()
		}
	}
	return found, "", nil
}

// nameIn returns the name of the resource that a request or an item of a response is about.
func nameIn(v reflect.Value) string {
	for _, field := range []string{"Topic", "Group", "ResourceName", "TransactionalID", "CoordinatorKey"} {
		switch f := v.FieldByName(field); {
		case !f.IsValid():
		case f.Kind() == reflect.String:
			return f.String()
		case f.Kind() == reflect.Pointer && !f.IsNil() && f.Elem().Kind() == reflect.String:
			return f.Elem().String()
		}
	}
	return ""
}

// The fields with the error of a response or item.
const (
	errorCode    = "ErrorCode"
	errorMessage = "ErrorMessage"
)

func codeOf(v reflect.Value) error {
	code := v.FieldByName(errorCode)
	if !code.IsValid() {
		return nil
	}
	var message *string
	if m := v.FieldByName(errorMessage); m.IsValid() {
		message, _ = m.Interface().(*string)
	}
	return ProtocolError(int16(code.Int()), message)
}

// ProtocolError converts an error code and the broker's message into an error; nil means no error.
func ProtocolError(code int16, message *string) error {
	if message == nil {
		message = new("")
	}
	return InWords(kerr.ErrorForCode(code), *message)
}

// InWords adds the broker's own message to an error, if there is one.
func InWords(err error, message string) error {
	if err == nil || message == "" || strings.HasPrefix(message, "Request Request(") { // such a message only prints the request and gives no reason
		return err
	}
	return &refusedError{err: err, message: message}
}

// refusedError is a protocol error with the broker's message.
type refusedError struct {
	err     error
	message string
}

func (e *refusedError) Error() string { return strings.TrimSuffix(e.message, ".") }
func (e *refusedError) Unwrap() error { return e.err }

// Refused reports whether a broker responded with this error.
func Refused(err error) bool {
	_, silent := errors.AsType[*unansweredError](err)
	_, coded := errors.AsType[*kerr.Error](err)
	return coded && !silent
}

// IsUnanswered reports whether a broker could not be reached, or did not respond.
func IsUnanswered(err error) bool {
	_, is := errors.AsType[*unansweredError](err)
	return is
}

// Plain returns a protocol error in words, without its name in capitals.
func Plain(err error) string {
	text := err.Error()
	if named, ok := errors.AsType[*kerr.Error](err); ok {
		text = strings.Replace(text, named.Error(), named.Description, 1)
	}
	return strings.TrimSuffix(text, ".")
}
