package check

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/auth"
	"kdrill/node/kafka/refusal"
)

// Mechanisms maps the protocol's numbers of SCRAM mechanisms to their names.
var Mechanisms = map[int8]string{1: auth.ScramSHA256, 2: auth.ScramSHA512}

// SCRAMChange is the change of one user's credentials.
type SCRAMChange struct {
	Set     map[string]string // encoded [auth.Credential] by mechanism
	Deleted []string          // mechanisms
	Err     error
}

// SCRAM groups a request by user and records what is invalid.
func SCRAM(req *kmsg.AlterUserSCRAMCredentialsRequest) map[string]*SCRAMChange {
	changes := map[string]*SCRAMChange{}
	of := func(user string, number int8) (*SCRAMChange, string) {
		c := changes[user]
		if c == nil {
			c = &SCRAMChange{Set: map[string]string{}}
			changes[user] = c
		}
		mechanism, known := Mechanisms[number]
		switch {
		case c.Err != nil:
		case user == "":
			c.Err = refusal.New(kerr.UnacceptableCredential, "a user's name cannot be empty")
		case !known:
			c.Err = refusal.New(kerr.UnsupportedSaslMechanism, "unknown SCRAM mechanism %d", number)
		case c.Set[mechanism] != "" || slices.Contains(c.Deleted, mechanism):
			c.Err = refusal.New(kerr.DuplicateResource, "%s of user %s occurs more than once", mechanism, user)
		}
		return c, mechanism
	}
	for _, d := range req.Deletions {
		if c, mechanism := of(d.Name, d.Mechanism); c.Err == nil {
			c.Deleted = append(c.Deleted, mechanism)
		}
	}
	for _, u := range req.Upsertions {
		c, mechanism := of(u.Name, u.Mechanism)
		switch {
		case c.Err != nil:
		case u.Iterations < auth.MinIterations || u.Iterations > auth.MaxIterations:
			c.Err = refusal.New(kerr.UnacceptableCredential, "%d iterations: must be %d to %d", u.Iterations, auth.MinIterations, auth.MaxIterations)
		case len(u.Salt) == 0 || len(u.SaltedPassword) == 0:
			c.Err = refusal.New(kerr.UnacceptableCredential, "salt and salted password cannot be empty")
		default:
			c.Set[mechanism] = auth.NewCredential(mechanism, u.Salt, u.SaltedPassword, int(u.Iterations)).String()
		}
	}
	return changes
}

// Apply changes a user's credentials, which are values by mechanism.
func (c *SCRAMChange) Apply(credentials map[string]string) error {
	for _, mechanism := range c.Deleted {
		if _, ok := credentials[mechanism]; !ok {
			return refusal.New(kerr.ResourceNotFound, "%s has no such credential to delete", mechanism)
		}
		delete(credentials, mechanism)
	}
	maps.Copy(credentials, c.Set)
	return nil
}
