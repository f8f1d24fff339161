package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// onServer is embedded by operations on other servers than the brokers.
type onServer struct{ inspect.NoBroker }

// RegisterSchema adds a version to a subject of the schema registry.
type RegisterSchema struct {
	onServer
	Subject string
	File    string // where the schema comes from, for the command line
	Schema  sr.Schema
}

// Line implements Operation.
func (o RegisterSchema) Line() shell.Line {
	return shell.Command("kdrill schema register", o.Subject, o.File).With("--reference", schemas.FormatReferences(o.Schema.References)...)
}

// prepare implements Operation.
func (o RegisterSchema) prepare(ctx context.Context, env Env) (Plan, error) {
	registry, err := recordio.Registry(env.Client)
	if err != nil {
		return Plan{}, err
	}
	schema, inherited, err := registry.InheritReferences(ctx, o.Subject, o.Schema)
	if err != nil {
		return Plan{}, err
	}
	o.Schema = schema
	if _, known, err := registry.Find(ctx, o.Subject, o.Schema); known || err != nil {
		return Plan{}, err
	}
	if err := registry.Check(ctx, o.Subject, o.Schema); err != nil {
		return Plan{}, err
	}
	change := Change{What: o.Subject, After: "version 1"}
	latest, err := registry.Version(ctx, o.Subject, -1)
	if err == nil {
		change.Before, change.After = fmt.Sprintf("version %d", latest.Version), "a new version"
	} else if !schemas.IsMissing(err) {
		return Plan{}, err
	}

	plan := Plan{Changes: []Change{change}}
	plan.note(describeInherited(inherited))
	return plan, nil
}

func describeInherited(references []sr.SchemaReference) string {
	if len(references) == 0 {
		return ""
	}
	return "References from the previous version: " + human.And(schemas.FormatReferences(references)) + "."
}

// apply implements Operation.
func (o RegisterSchema) apply(ctx context.Context, env Env) (Result, error) {
	registry, err := changeRegistry(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	schema, inherited, err := registry.InheritReferences(ctx, o.Subject, o.Schema)
	if err != nil {
		return Result{}, fmt.Errorf("read the references of %s: %w", o.Subject, err)
	}
	found, err := registry.Register(ctx, o.Subject, schema)
	if err != nil {
		return Result{}, fmt.Errorf("register a schema for %s: %w", o.Subject, err)
	}
	done := fmt.Sprintf("%s has the schema as version %d, id %d.", o.Subject, found.Version, found.ID)
	return Result{Done: sentences(done, describeInherited(inherited))}, nil
}

// changeRegistry returns the registry if the user may change the cluster.
func changeRegistry(ctx context.Context, c *kclient.Client) (*schemas.Registry, error) {
	if err := c.AllowedOutside(ctx); err != nil {
		return nil, err
	}
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	return registry, c.Config().Copy.CheckRegistry(registry)
}

// SetCompatibility sets the compatibility level of a subject, or the global one.
type SetCompatibility struct {
	onServer
	Subject string // empty for the global level
	Level   string // empty removes the subject's own level
}

// Line implements Operation.
func (o SetCompatibility) Line() shell.Line {
	line := shell.Command("kdrill schema compatibility")
	if o.Subject != "" {
		line = shell.Command("kdrill schema compatibility", o.Subject)
	}
	if o.Level == "" {
		return line.Add("--unset")
	}
	return line.With("--set", o.Level)
}

// prepare implements Operation.
func (o SetCompatibility) prepare(ctx context.Context, env Env) (Plan, error) {
	registry, err := recordio.Registry(env.Client)
	if err != nil {
		return Plan{}, err
	}
	before, err := registry.Compatibility(ctx, o.Subject)
	if err != nil {
		return Plan{}, err
	}
	change := Change{What: "compatibility of " + o.Subject, Before: before.Name, After: o.Level}
	plan := Plan{}
	switch {
	case o.Subject == "" && o.Level == "":
		return Plan{}, errors.New("the global level cannot be removed: set another one")
	case o.Subject == "":
		change.What = "global compatibility"
		plan.note("It applies to all subjects without a level of their own.")
	case o.Level == "" && !before.Own, before.Own && o.Level == before.Name:
		return Plan{}, nil
	case o.Level == "":
		after, err := registry.Inherited(ctx, o.Subject)
		if err != nil {
			return Plan{}, err
		}
		change.After = inherited(after)
	case !before.Own:
		change.Before = inherited(before)
	}
	if change.Before == change.After {
		return Plan{}, nil
	}
	plan.Changes = []Change{change}
	return plan, nil
}

// apply implements Operation.
func (o SetCompatibility) apply(ctx context.Context, env Env) (Result, error) {
	registry, err := changeRegistry(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	if err := registry.SetCompatibility(ctx, o.Subject, o.Level); err != nil {
		return Result{}, fmt.Errorf("set the compatibility level: %w", err)
	}
	level, err := registry.Compatibility(ctx, o.Subject)
	switch {
	case err != nil:
		return Result{}, err
	case o.Subject == "":
		return Result{Done: "The global compatibility level is " + level.Name + "."}, nil
	case level.Context != "":
		done := "The compatibility level " + level.Name + " of context " + level.Context + " applies to " + o.Subject + "."
		return Result{Done: done}, nil
	case !level.Own:
		return Result{Done: "The global compatibility level " + level.Name + " applies to " + o.Subject + "."}, nil
	}
	return Result{Done: "The compatibility level of " + o.Subject + " is " + level.Name + "."}, nil
}

// inherited returns a level with the place where it is set.
func inherited(l schemas.Level) string { return l.Name + " (" + cmp.Or(l.Context, "global") + ")" }
