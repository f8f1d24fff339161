package api

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/kafka/refusal"
)

// Refuse returns an error with a protocol code and a message for the client.
func Refuse(code *kerr.Error, format string, args ...any) error {
	return refusal.New(code, format, args...)
}

func codeOf(err error) int16   { return refusal.Code(err) }
func textOf(err error) *string { return refusal.Text(err) }
