package kclient

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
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

// DeniedConfigs returns the error of a user who may not read the configs of a topic.
func DeniedConfigs(topic string) error {
	return Permission(kerr.TopicAuthorizationFailed, kmsg.DescribeConfigs.Int16(), topic)
}

// The sentences about access rules: a [PermissionError], a note on resources that brokers hide without an error, and a hidden log of
// commits.
var (
	deniedSentence  = lazy.Regexp(`you may not ([^:]+): an administrator can allow it with .* --operation (\w+ --.*?)\.?$`)
	hiddenSentence  = lazy.Regexp(`you are (not )?allowed to (see|describe)|^topics may be missing: `)
	hiddenKinds     = lazy.Regexp(`(?i)\b(topics|groups|transactional IDs)\b`)
	commitsSentence = lazy.Regexp(`kdrill needs Read on that topic$`)
)

// denialIn returns what a line says that the user may not do, and the missing permission if it names one.
func denialIn(line string) (actions, permissions []string) {
	switch parts := deniedSentence().FindStringSubmatch(line); {
	case parts != nil:
		return parts[1:2], parts[2:3]
	case commitsSentence().MatchString(line):
		return []string{"read earlier commits"}, []string{"Read --topic " + admin.OffsetsTopic}
	case hiddenSentence().MatchString(line):
		for _, kind := range hiddenKinds().FindAllString(line, -1) {
			actions = append(actions, "see all "+strings.ToLower(kind[:1])+kind[1:])
		}
	}
	return actions, nil
}

// IsDenialLine reports whether [FoldDenials] would fold a line.
func IsDenialLine(line string) bool {
	actions, _ := denialIn(line)
	return len(actions) > 0
}

// FoldDenials joins the lines about access rules into one, which comes last. A team's login causes one for each request and broker.
// It only shortens what is printed: the exit status and JSON come from the omissions.
func FoldDenials(lines []string) []string {
	var others, actions, permissions []string
	denials := map[string]bool{}
	for _, line := range lines {
		denied, missing := denialIn(line)
		if len(denied) == 0 {
			others = append(others, line)
			continue
		}
		denials[line] = true
		actions, permissions = append(actions, denied...), append(permissions, missing...)
	}
	if len(denials) <= 1 {
		return lines
	}

	slices.Sort(actions)
	slices.Sort(permissions)
	actions = slices.Compact(actions)
	line := "access rules limit this answer: you may not " + actions[0]
	if last := len(actions) - 1; last > 0 {
		line = "access rules limit this answer: you may not " + strings.Join(actions[:last], ", ") + " or " + actions[last]
	}
	if len(permissions) > 0 {
		line += " (missing: " + human.Some(slices.Compact(permissions), 4) + ")"
	}
	return append(others, line)
}
