package kclient

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin"
)

// unsupportedError is the error for a request that the broker does not know. It names the version of Kafka that does, but
// does not call the broker older: other services leave out requests of any age.
type unsupportedError struct{ req kmsg.Request }

func (e *unsupportedError) Error() string {
	name := kmsg.NameForKey(e.req.Key())
	for _, release := range slices.Backward(kversion.VersionStrings()) { // the oldest first
		if v := kversion.FromString(release); v != nil && v.HasKey(e.req.Key()) {
			return fmt.Sprintf("%s%s requests, which Apache Kafka has since version %s", admin.NotSupported, name, strings.TrimPrefix(release, "v"))
		}
	}
	return admin.NotSupported + name + " requests"
}

// Unsupported returns the error for a request that the brokers do not offer.
func Unsupported(req kmsg.Request) error { return &unsupportedError{req} }

func (*unsupportedError) Unwrap() error { return kerr.UnsupportedVersion }

// explainUnsupported replaces the client library's error for a request that the broker does not know. The library does
// not export it.
func explainUnsupported(req kmsg.Request, err error) error {
	if err != nil && strings.Contains(err.Error(), "broker is too old") {
		return &unsupportedError{req}
	}
	return err
}
