package kclient

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/shell"
)

// PermissionError is the error of a request that the user may not send, with the permission that it needs.
type PermissionError struct {
	Err       error
	What      string // what the user may not do: "list users"
	Operation string // such as Describe
	On        string // the option of kafka-acls for the resource: --cluster
}

// resources has the option of kafka-acls for the kind of resource that an error is about.
var resources = map[*kerr.Error]string{
	kerr.TopicAuthorizationFailed: "--topic", kerr.GroupAuthorizationFailed: "--group", kerr.ClusterAuthorizationFailed: "--cluster",
	kerr.TransactionalIDAuthorizationFailed: "--transactional-id",
}

// Permission returns err as a [PermissionError] if it is about a missing permission. key is that of the request, and name that of the
// resource, if the error is not about the cluster.
func Permission(err error, key int16, name string) error {
	code, ok := errors.AsType[*kerr.Error](err)
	if _, explained := errors.AsType[*PermissionError](err); !ok || explained {
		return err
	}
	on, need := resources[code], requests[kmsg.Key(key)].need
	switch {
	case on == "" || need.what == "":
		return err
	case kmsg.Key(key) == kmsg.OffsetDelete && code == kerr.TopicAuthorizationFailed:
		need.operation = "Read"
	}
	if code != kerr.ClusterAuthorizationFailed {
		on += " " + shell.Quote(cmp.Or(name, "*"))
	}
	return &PermissionError{Err: err, What: need.what, Operation: need.operation, On: on}
}

// somebody stands for a user whose name is unknown, in the commands that grant permissions.
const somebody = "User:NAME"

// Grant returns the command that allows a user to do something with a resource. option is that of kafka-acls for the kind
// of resource.
func Grant(operation, option, name string) string {
	return grant(operation, option+" "+shell.Quote(name))
}

func grant(operation, on string) string {
	return "kafka-acls --add --allow-principal " + somebody + " --operation " + operation + " " + on
}

// WithUser names a user in the commands of a text that grant permissions. The name may be unknown.
func WithUser(user, text string) string {
	if user == "" {
		return text
	}
	return strings.ReplaceAll(text, somebody, shell.Quote("User:"+user))
}

// Denied reports whether an error is about a missing permission.
func Denied(err error) bool {
	code, ok := errors.AsType[*kerr.Error](err)
	return ok && slices.Contains([]*kerr.Error{
		kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed,
		kerr.DelegationTokenAuthorizationFailed,
	}, code)
}

func (e *PermissionError) Error() string { return e.For("") }
func (e *PermissionError) Unwrap() error { return e.Err }

// For returns the error with the command that grants the permission to a user. The name may be unknown.
func (e *PermissionError) For(user string) string {
	who := cmp.Or(user, "you")
	return fmt.Sprintf("%s may not %s: an administrator can allow it with %s", who, e.What, WithUser(user, grant(e.Operation, e.On)))
}
