package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// SetPassword creates a user that logs in with SCRAM, or changes its password.
type SetPassword struct {
	User       string
	Mechanisms []string // all if empty; those that the user already has get the password, too
	Iterations int32    // if 0, the highest number that the user has, or else the minimum
	Password   access.Secret
}

// Line implements Operation. The command asks for the password.
func (o SetPassword) Line() shell.Line {
	line := shell.Command("kdrill user set", o.User).With("--mechanism", o.Mechanisms...)
	if o.Iterations != 0 {
		line = line.With("--iterations", fmt.Sprint(o.Iterations))
	}
	return line
}

// Check returns what is wrong with the values.
func (o SetPassword) Check() error {
	switch {
	case o.User == "":
		return errors.New("the name of the user is empty")
	case o.Password == "":
		return errors.New("the password is empty")
	case o.Iterations != 0 && (o.Iterations < access.MinIterations || o.Iterations > access.MaxIterations):
		return fmt.Errorf("%d iterations: must be from %d to %d", o.Iterations, access.MinIterations, access.MaxIterations)
	}
	return nil
}

// complete adds the defaults, and the mechanisms of the present credentials, with which the old password would keep working.
func (o SetPassword) complete(present access.Account) SetPassword {
	named := o.Mechanisms
	o.Mechanisms = slices.DeleteFunc(slices.Clone(access.Mechanisms[1:]), func(mechanism string) bool {
		isStored := slices.ContainsFunc(present.Credentials, func(c access.Credential) bool { return c.Mechanism == mechanism })
		return len(named) > 0 && !slices.Contains(named, mechanism) && !isStored
	})
	if o.Iterations == 0 {
		o.Iterations = access.MinIterations
		for _, c := range present.Credentials {
			o.Iterations = max(o.Iterations, c.Iterations)
		}
	}
	return o
}

// prepare implements Operation.
func (o SetPassword) prepare(ctx context.Context, env Env) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	a, err := account(ctx, env.Client, o.User)
	if err != nil {
		return Plan{}, err
	}
	if why, _ := o.complete(a).obstacle(ctx, env.Client); why != "" {
		return o.plan(a, "The user cannot log in: "+why+".", prefixWarning(o.User)), nil
	}
	return o.plan(a, prefixWarning(o.User)), nil
}

// obstacle returns why the brokers will refuse the login although they store the password. known is false if their configs could not be read.
func (o SetPassword) obstacle(ctx context.Context, c *kclient.Client) (why string, known bool) {
	if strings.ContainsFunc(o.User, func(r rune) bool { return r > unicode.MaxASCII }) {
		return "Apache's brokers only accept names in ASCII for SCRAM", true
	}
	const setting = "sasl.enabled.mechanisms"
	m, err := c.Brokers(ctx)
	if err != nil || len(m.Brokers) == 0 {
		return "", false
	}
	broker := strconv.Itoa(int(m.Brokers[0].NodeID))
	entries, _ := c.BrokerConfigs(ctx, broker) // all, because each listener can have its own value
	entries = slices.DeleteFunc(entries, func(e kclient.ConfigEntry) bool { return !strings.HasSuffix(e.Name, setting) })
	mayEnable := func(e kclient.ConfigEntry) bool {
		return e.Sensitive || slices.ContainsFunc(o.Mechanisms, func(name string) bool { return strings.Contains(strings.ToUpper(e.Value), name) })
	}
	if len(entries) == 0 || slices.ContainsFunc(entries, mayEnable) {
		return "", len(entries) > 0
	}
	return fmt.Sprintf("%s of %s has no %s", setting, kclient.BrokerWords(broker), strings.Join(o.Mechanisms, " or ")), true
}

func (o SetPassword) plan(present access.Account, warnings ...string) (plan Plan) {
	o = o.complete(present)
	var lockout string
	for _, mechanism := range o.Mechanisms {
		change := Change{What: mechanism + " of " + o.User, After: fmt.Sprintf("a new password, %s iterations", human.Count(int64(o.Iterations)))}
		if i := slices.IndexFunc(present.Credentials, func(c access.Credential) bool { return c.Mechanism == mechanism }); i >= 0 {
			change.Before = fmt.Sprintf("a password, %s iterations", human.Count(int64(present.Credentials[i].Iterations)))
			lockout = "Clients with the old password cannot log in any more. Open connections stay."
		}
		plan.Changes = append(plan.Changes, change)
	}
	plan.warnOf(warnings...)
	plan.warnOf(lockout)
	return plan
}

// account returns the stored credentials of a user, without any if there is no such user.
func account(ctx context.Context, c *kclient.Client, user string) (access.Account, error) {
	all, err := c.Accounts(ctx)
	if i := slices.IndexFunc(all, func(a access.Account) bool { return a.User == user }); i >= 0 {
		return all[i], nil
	}
	return access.Account{User: user}, err
}

// apply implements Operation.
func (o SetPassword) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	if err := o.Check(); err != nil {
		return Result{}, err
	}
	present, err := account(ctx, c, o.User)
	if err != nil {
		return Result{}, fmt.Errorf("set the password of %s: %w", o.User, err)
	}
	o = o.complete(present)
	err = each(o.Mechanisms, func(mechanism string) error {
		req, err := access.PasswordChange(o.User, mechanism, o.Iterations, o.Password)
		if err == nil {
			_, err = c.Change(ctx, req)
		}
		return err
	})
	if err != nil {
		return Result{}, fmt.Errorf("set the password of %s: %w", o.User, err)
	}
	return Result{Done: sentences(o.outcome(ctx, c), prefixWarning(o.User))}, nil
}

// outcome describes whether the user can log in with its new password.
func (o SetPassword) outcome(ctx context.Context, c *kclient.Client) string {
	mechanisms := human.And(o.Mechanisms)
	switch why, known := o.obstacle(ctx, c); {
	case why != "":
		return fmt.Sprintf("User %s has a password, but cannot log in: %s.", o.User, why)
	case !known:
		return fmt.Sprintf("User %s has a password for %s. kdrill could not read which mechanisms the brokers accept.", o.User, mechanisms)
	}
	accepted := slices.DeleteFunc(slices.Clone(o.Mechanisms), func(mechanism string) bool {
		why, _ := SetPassword{User: o.User, Mechanisms: []string{mechanism}}.obstacle(ctx, c)
		return why != ""
	})
	return fmt.Sprintf("User %s can log in with %s.", o.User, human.And(accepted))
}

// prefixWarning returns a sentence if the name of a user is written like a principal, or else "".
func prefixWarning(user string) string {
	if kind, name, typed := strings.Cut(user, ":"); typed && strings.EqualFold(kind, "User") {
		return fmt.Sprintf("This has no effect on the user %s: Kafka takes %q for a part of the name.", name, kind+":")
	}
	return ""
}

// DeleteUsers deletes the SCRAM credentials of users.
type DeleteUsers struct {
	Users      []string
	Mechanisms []string // all if empty
}

// Line implements Operation.
func (o DeleteUsers) Line() shell.Line {
	return shell.Command("kdrill user delete", o.Users...).With("--mechanism", o.Mechanisms...)
}

// prepare implements Operation.
func (o DeleteUsers) prepare(ctx context.Context, env Env) (Plan, error) {
	plan := planNoting("Open connections stay. Access rules and quotas of the user stay, too.")
	for _, user := range o.Users {
		mechanisms, err := o.find(ctx, env.Client, user)
		if err != nil {
			return Plan{}, err
		}
		for _, m := range mechanisms {
			plan.Changes = append(plan.Changes, Change{What: m + " of " + user, Before: "a password", After: "deleted"})
		}
	}
	return plan, nil
}

// find returns the mechanisms whose credentials will be deleted.
func (o DeleteUsers) find(ctx context.Context, c *kclient.Client, user string) (mechanisms []string, err error) {
	a, err := account(ctx, c, user)
	if err != nil {
		return nil, err
	}
	for _, credential := range a.Credentials {
		if len(o.Mechanisms) == 0 || slices.Contains(o.Mechanisms, credential.Mechanism) {
			mechanisms = append(mechanisms, credential.Mechanism)
		}
	}
	switch {
	case len(a.Credentials) == 0:
		return nil, notFound{fmt.Errorf("there is no user %s that logs in with SCRAM: kdrill users lists them", user)}
	case len(mechanisms) == 0:
		return nil, notFound{fmt.Errorf("user %s has no password for %s", user, human.And(o.Mechanisms))}
	}
	return mechanisms, nil
}

// apply implements Operation.
func (o DeleteUsers) apply(ctx context.Context, env Env) (Result, error) {
	err := each(o.Users, func(user string) error {
		mechanisms, err := o.find(ctx, env.Client, user)
		if err != nil {
			return err
		}
		err = each(mechanisms, func(mechanism string) error {
			_, err := env.Client.Change(ctx, access.PasswordDeletion(user, mechanism))
			return err
		})
		if err != nil {
			return fmt.Errorf("delete user %s: %w", user, err)
		}
		return nil
	})
	if err != nil {
		return Result{}, err
	}
	if len(o.Mechanisms) > 0 {
		return Result{Done: "Passwords of " + human.And(o.Users) + " for " + human.And(o.Mechanisms) + " deleted."}, nil
	}
	if len(o.Users) == 1 {
		return Result{Done: "User " + o.Users[0] + " deleted."}, nil
	}
	return Result{Done: "Users " + human.And(o.Users) + " deleted."}, nil
}
