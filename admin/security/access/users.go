package access

import (
	"cmp"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Account is a user whose password Kafka stores. Users that log in otherwise, for example with PLAIN, have none.
type Account struct {
	User        string       `json:"user"`        // the name of the user
	Credentials []Credential `json:"credentials"` // one for each mechanism
}

// Credential is a password for one mechanism.
type Credential struct {
	Mechanism  string `json:"mechanism"`  // SCRAM-SHA-256 or SCRAM-SHA-512
	Iterations int32  `json:"iterations"` // the number of iterations of the password hash
}

// Mechanisms are the SCRAM mechanisms by their number in the protocol.
var Mechanisms = []string{1: "SCRAM-SHA-256", 2: "SCRAM-SHA-512"}

// The limits of the number of iterations. Brokers refuse others.
const (
	MinIterations = 4096
	MaxIterations = 16384
)

// ParseMechanism returns the name of a SCRAM mechanism. Upper and lower case are the same.
func ParseMechanism(text string) (string, error) {
	for _, name := range Mechanisms[1:] {
		if strings.EqualFold(name, text) {
			return name, nil
		}
	}
	return "", fmt.Errorf("there is no mechanism %q: write %s", text, strings.Join(Mechanisms[1:], " or "))
}

// AccountIn returns the user of a result, with its credentials sorted by mechanism.
func AccountIn(r kmsg.DescribeUserSCRAMCredentialsResponseResult) Account {
	a := Account{User: r.User}
	for _, info := range r.CredentialInfos {
		a.Credentials = append(a.Credentials, Credential{Mechanism: nameOf(Mechanisms, info.Mechanism), Iterations: info.Iterations})
	}
	slices.SortFunc(a.Credentials, func(a, b Credential) int { return cmp.Compare(a.Mechanism, b.Mechanism) })
	return a
}

// Secret is a password. It is never printed.
type Secret string

// String implements fmt.Stringer.
func (Secret) String() string { return "(secret)" }

// GoString implements fmt.GoStringer.
func (Secret) GoString() string { return "(secret)" }

// MarshalText implements encoding.TextMarshaler.
func (Secret) MarshalText() ([]byte, error) { return []byte("(secret)"), nil }

// PasswordChange returns the request to set the password of a user for one mechanism. It only contains a salted hash. In
// KRaft mode, a request can have only one change of a user.
func PasswordChange(user, mechanism string, iterations int32, password Secret) (kmsg.Request, error) {
	u := kmsg.NewAlterUserSCRAMCredentialsRequestUpsertion()
	u.Name, u.Mechanism, u.Iterations, u.Salt = user, numberOf(Mechanisms, mechanism), iterations, make([]byte, 32)
	_, _ = rand.Read(u.Salt) // never fails
	var err error
	if mechanism == Mechanisms[1] {
		u.SaltedPassword, err = pbkdf2.Key(sha256.New, string(password), u.Salt, int(iterations), sha256.Size)
	} else {
		u.SaltedPassword, err = pbkdf2.Key(sha512.New, string(password), u.Salt, int(iterations), sha512.Size)
	}
	req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	req.Upsertions = append(req.Upsertions, u)
	return req, err
}

// PasswordDeletion returns the request to delete the password of a user for one mechanism.
func PasswordDeletion(user, mechanism string) kmsg.Request {
	d := kmsg.NewAlterUserSCRAMCredentialsRequestDeletion()
	d.Name, d.Mechanism = user, numberOf(Mechanisms, mechanism)
	req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	req.Deletions = append(req.Deletions, d)
	return req
}
