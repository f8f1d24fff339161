package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/security/access"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// AddACLs adds access rules.
type AddACLs struct {
	access.Options

	rules []access.Rule // of an undo, instead of the options
}

// Rules returns the rules to add.
func (o AddACLs) Rules() ([]access.Rule, error) {
	if o.rules != nil {
		return o.rules, nil
	}
	return o.Options.Rules()
}

// Line implements Operation.
func (o AddACLs) Line() shell.Line { return o.Flags(shell.Command("kdrill acl add")) }

// Check returns what is wrong with the options. Rules with a wrong principal can be deleted, but not added.
func (o AddACLs) Check() error {
	for _, principal := range slices.Concat(o.Allowed, o.Denied) {
		if err := access.CheckPrincipal(principal); err != nil {
			return err
		}
	}
	_, err := o.Rules()
	return err
}

// prepare implements Operation.
func (o AddACLs) prepare(ctx context.Context, env Env) (Plan, error) {
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	present, err := env.Client.AccessRules(ctx)
	if err != nil {
		return Plan{}, err
	}
	return o.plan(present)
}

func (o AddACLs) plan(present access.Rules) (plan Plan, err error) {
	rules, err := o.Rules()
	if err != nil {
		return plan, err
	}
	var missing []access.Rule
	for _, r := range rules {
		if !slices.Contains(present.List, r) {
			plan.Changes = append(plan.Changes, Change{What: r.String(), After: "new"})
			missing = append(missing, r)
		}
	}
	plan.alert(warnOfRules(present, rules)...)
	plan.subjects = tabulateRules(missing)
	plan.recordRules(missing, true)
	return plan, nil
}

// warnOfRules returns warnings about new rules that lock users out, and about those that can never apply.
func warnOfRules(present access.Rules, added []access.Rule) []Consequence {
	all := []Consequence{firstRule(present, added)}
	present.List = slices.Concat(present.List, added)
	for _, r := range added {
		useless := Consequence{Text: cmp.Or(present.Settings.Warning(r), present.Overruled(r))}
		if useless.Text == "" || slices.ContainsFunc(all, func(c Consequence) bool { return c.Text == useless.Text }) {
			continue
		}
		const maxReasons = 2
		if len(all) > maxReasons {
			useless.Kind = "more rules may have no effect"
			useless.Names = []string{r.String()}
		}
		all = append(all, useless)
	}
	return all
}

// tabulateRules puts denials first. A single rule stays a sentence.
func tabulateRules(rules []access.Rule) (table Subjects) {
	if len(rules) < 2 {
		return table
	}
	table.Columns = []Column{
		{Title: "principal", Kind: tabular.Name, Fill: true},
		{},
		{Title: "resource", Kind: tabular.Name, Fill: true},
		{Title: "host"},
	}
	for _, r := range rules {
		host := r.Host
		if host == access.Any {
			host = ""
		}
		table.add(riskIf(r.Permission == access.Deny), r.Principal, r.Permission+" "+r.Operation, describeResource(r.Resource), host)
	}
	return table
}

func describeResource(r access.Resource) string {
	if r.Pattern == access.Prefixed {
		return r.Type + " " + r.Name + "*"
	}
	return r.String()
}

// unguarded names the resources of some rules that the present rules do not cover, or returns an empty text.
func unguarded(present access.Rules, rules []access.Rule) string {
	var names []string
	for _, r := range rules {
		if name := r.Resource.String(); !slices.Contains(names, name) && !present.Guards(r.Resource) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return human.Some(names, 3)
}

// firstRule warns if everyone may use resources until they get their first rule, which may also be a denial. It returns
// the zero value for no warning.
func firstRule(present access.Rules, added []access.Rule) Consequence {
	switch closed, s := unguarded(present, added), present.Settings; {
	case closed == "":
	case s.Open:
		text := "Users that no rule allows lose their access to " + closed + ", because allow.everyone.if.no.acl.found no longer applies."
		return Consequence{Text: text, Harm: StopsWork}
	case s.HiddenOpen, s.Unread != "":
		text := "If allow.everyone.if.no.acl.found is true, users that no rule allows lose their access to " + closed + "."
		return Consequence{Text: text, Harm: Unexamined}
	}
	return Consequence{}
}

// apply implements Operation.
func (o AddACLs) apply(ctx context.Context, env Env) (Result, error) {
	rules, err := o.Rules()
	if err := cmp.Or(err, o.Check()); err != nil {
		return Result{}, err
	}
	if _, err := env.Client.Change(ctx, access.Creation(rules)); err != nil {
		return Result{}, fmt.Errorf("add rules: %w", access.Explain(err))
	}
	return Result{Done: added(rules, "added") + "."}, nil
}

// added returns how many rules were added or deleted.
func added(rules []access.Rule, done string) string {
	if len(rules) == 1 {
		return "Rule " + done + ": " + rules[0].String()
	}
	return human.Plural(len(rules), "rule") + " " + done
}

// DeleteACLs deletes access rules: those that Exactly describes, or else those that Matching selects.
type DeleteACLs struct {
	Exactly  access.Options
	Matching access.Filter

	planned []access.Rule // only these are deleted
	rules   []access.Rule // of an undo, which deletes those that still exist
}

// Line implements Operation.
func (o DeleteACLs) Line() shell.Line {
	line := shell.Command("kdrill acl delete")
	if o.exact() {
		return o.Exactly.Flags(line)
	}
	return o.Matching.Flags(line, access.Literal)
}

func (o DeleteACLs) exact() bool { return len(o.Exactly.Allowed)+len(o.Exactly.Denied) > 0 }

// prepare implements Operation.
func (o DeleteACLs) prepare(ctx context.Context, env Env) (Plan, error) {
	present, err := env.Client.AccessRules(ctx)
	if err != nil {
		return Plan{}, err
	}
	rules, err := o.find(present.List)
	o.planned = rules
	plan := o.planAmong(present)
	plan.basis.bound = o
	return plan, err
}

// planAmong returns the plan for the deletion of the planned rules from the present ones.
func (o DeleteACLs) planAmong(present access.Rules) Plan {
	plan := deletion(o.planned)
	present.List = slices.DeleteFunc(slices.Clone(present.List), func(r access.Rule) bool { return slices.Contains(o.planned, r) })
	for _, r := range o.planned {
		allowing := slices.IndexFunc(present.List, r.Restricts)
		if allowing < 0 {
			continue
		}
		warning := Consequence{Text: "Without the rule that " + r.String() + ", " + present.List[allowing].String() + "."}
		if !o.exact() { // a filter does not name denials
			warning.Harm = OpensAccess
		}
		warning.Kind, warning.Names = "denials no longer restrict other rules", []string{r.String()}
		plan.alert(warning)
	}
	plan.alert(lastRule(present, o.planned))
	return plan
}

// lastRule warns if everyone may use resources once their last rule is deleted. It returns the zero value for no warning.
func lastRule(remaining access.Rules, deleted []access.Rule) Consequence {
	switch opened, s := unguarded(remaining, deleted), remaining.Settings; {
	case opened == "":
	case s.Open:
		text := "Everyone gets access to " + opened + ", because allow.everyone.if.no.acl.found applies without rules."
		return Consequence{Text: text, Harm: OpensAccess}
	case s.HiddenOpen, s.Unread != "":
		return Consequence{Text: "If allow.everyone.if.no.acl.found is true, everyone gets access to " + opened + ".", Harm: Unexamined}
	}
	return Consequence{}
}

func deletion(rules []access.Rule) (plan Plan) {
	for _, r := range rules {
		plan.Changes = append(plan.Changes, Change{What: r.String(), Before: "in force", After: "deleted"})
	}
	plan.subjects = tabulateRules(rules)
	plan.recordRules(rules, false)
	return plan
}

// find returns the rules to delete.
func (o DeleteACLs) find(present []access.Rule) (found []access.Rule, err error) {
	if o.rules != nil {
		return slices.DeleteFunc(slices.Clone(present), func(r access.Rule) bool { return !slices.Contains(o.rules, r) }), nil
	}
	var wanted []access.Rule
	if o.exact() {
		if wanted, err = o.Exactly.Rules(); err != nil {
			return nil, err
		}
	} else if o.Matching.Empty() {
		return nil, errors.New("name the rules to delete: --principal, --topic, --group or another option selects them")
	}
	if !o.exact() {
		found = o.Matching.Select(present)
	} else {
		found = slices.DeleteFunc(slices.Clone(present), func(r access.Rule) bool { return !slices.Contains(wanted, r) })
	}
	if len(found) > 0 {
		return found, nil
	}
	if near := similar(present, wanted); near != "" {
		return nil, notFound{errors.New("there is no such rule, but this one: " + near)}
	}
	return nil, notFound{errors.New("no rule matches: kdrill acls lists all rules")}
}

// similar returns a rule that differs from a wanted one only in its operation or host, empty for none.
func similar(present, wanted []access.Rule) string {
	for _, w := range wanted {
		for _, p := range present {
			if p.Principal == w.Principal && p.Resource == w.Resource && p.Permission == w.Permission {
				return p.String() + " (--operation " + p.Operation + ")"
			}
		}
	}
	return ""
}

// apply implements Operation.
func (o DeleteACLs) apply(ctx context.Context, env Env) (Result, error) {
	rules := o.planned
	if rules == nil {
		present, err := env.Client.AccessRules(ctx)
		if err != nil {
			return Result{}, err
		}
		if rules, err = o.find(present.List); err != nil {
			return Result{}, err
		}
	}
	if _, err := env.Client.Change(ctx, access.Deletion(rules)); err != nil {
		return Result{}, fmt.Errorf("delete rules: %w", access.Explain(err))
	}
	return Result{Done: added(rules, "deleted") + "."}, nil
}
