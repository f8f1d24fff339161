package manage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/admin/security/access"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var acls = Kind{
	Name: contract.ACLsScreen, Also: "acl access-rules", Title: "Access rules", Does: "who may read, write or change what (ACLs)",
	Marks: true,
	Empty: "There are no access rules. Press {n} to add one. " +
		"Until then, only super users may do anything, unless allow.everyone.if.no.acl.found is true.",
	Page: func(string) inspect.Page { return inspect.ACLs{} },
	Keys: ruleKeys, Related: rulesForName,
}

// topicACLs has the rules that kdrill acls --topic lists.
var topicACLs = Kind{
	Name: contract.TopicACLsScreen, Title: "Access rules", Does: "the access rules that apply to a topic",
	Example: "orders", Parent: contract.TopicsScreen, Marks: true,
	Empty: "No access rule applies to this topic. Press {n} to add one. " +
		"Until then, only super users may use it, unless allow.everyone.if.no.acl.found is true.",
	Page: func(topic string) inspect.Page {
		return inspect.ACLs{Filter: access.Filter{Targets: access.Targets{Topics: []string{topic}, Pattern: access.Match}}}
	},
	Keys: ruleKeys,
}

// rulesForName finds the prefixed and wildcard rules for a filter that is the name of a resource, also as an anchored expression.
func rulesForName(l *inspect.List, d contract.Data, text string) map[string]bool {
	name := strings.NewReplacer(`\`, "", "^", "", "$", "").Replace(text)
	exists := func(resourceType string) bool {
		if resourceType == access.Topic {
			return slices.Contains(ask.TopicNames(d), name)
		}
		return slices.Contains(ask.GroupNames(d), name)
	}

	ids := map[string]bool{}
	for _, r := range access.ApplyingTo(listed[access.Rule](l), name, exists) {
		ids[inspect.RuleID(r)] = true
	}
	return ids
}

func ruleKeys(s Selection) []ui.Key {
	var rules []access.Rule
	for _, row := range s.All {
		if r, ok := row.Value.(access.Rule); ok {
			rules = append(rules, r)
		}
	}
	principal := ""
	if s.Row != nil { // keys for one principal follow the cursor, not the marks
		selected, _ := s.Row.Value.(access.Rule)
		principal = selected.Principal
	}
	on := ""
	if s.Arg != "" {
		on = access.Topic + " " + s.Arg
	}
	exactly, one := access.DescribeRules(rules)
	notDeleted := cmp.Or(s.Data.Access.NoWrites, s.None)
	if notDeleted == "" && !one {
		notDeleted = "these rules differ in several ways: mark rules that differ only in their principal, their operation or their name"
	}
	return []ui.Key{
		{
			Keys: "enter", Does: "show what this principal may do",
			Label: "show its permissions", Hint: "what it may do", Not: s.None, Act: func() []ui.Request {
				return []ui.Request{ui.Open{Screen: contract.AccessScreen, Arg: principal}}
			},
		},
		{
			Keys: "n", Does: "add a rule", Hint: "new", Task: ui.Changing, Not: s.Data.Access.NoWrites,
			Act: func() []ui.Request { return newRule(s.Data, principal, on) },
		},
		{Keys: "D", Does: "delete the rule", Hint: "delete", Task: ui.Changing, Not: notDeleted, Act: func() []ui.Request {
			return []ui.Request{contract.Preview{Title: "Delete access rules", Verb: "Delete", Of: operate.DeleteACLs{Exactly: exactly}}}
		}},
		{
			Does:  "delete all rules of this principal",
			Label: "delete this principal's rules", Destroys: true, Task: ui.Changing, Not: cmp.Or(s.Data.Access.NoWrites, s.None),
			Act: func() []ui.Request {
				filter := access.Filter{Principals: []string{principal}, Targets: access.Targets{Pattern: access.Literal}}
				o := operate.DeleteACLs{Matching: filter}
				return []ui.Request{contract.Preview{Title: "Delete all rules of " + principal, Verb: "Delete", Of: o, Type: principal}}
			},
		},
		{
			Does: "ask whether a principal may do something", Label: "check a permission",
			Act: func() []ui.Request { return askAccess(s.Data, principal) },
		},
	}
}

// principalAccess shows what a principal may do. Its argument may also name a resource: User:ann on topic orders.
var principalAccess = Kind{
	Name: contract.AccessScreen, Title: "Permissions", Does: "what a principal may do", Example: "User:ann", Parent: contract.ACLsScreen,
	Empty: "No rule allows or denies anything to this principal.",
	Page: func(arg string) inspect.Page {
		principal, on, found := strings.Cut(arg, " on ")
		if t, err := targetsOf(on); found && err == nil {
			if questions, err := t.Questions(principal, "", nil); err == nil {
				return inspect.Verdicts{Questions: questions}
			}
		}
		return inspect.Access{Principal: principal}
	},
	Keys: func(s Selection) []ui.Key {
		principal, _, _ := strings.Cut(s.Arg, " on ")
		return []ui.Key{
			{
				Does: "ask whether a principal may do something", Label: "check a permission",
				Act: func() []ui.Request { return askAccess(s.Data, principal) },
			},
			{
				Keys: "n", Does: "add a rule", Hint: "new rule", Task: ui.Changing, Not: s.Data.Access.NoWrites,
				Act: func() []ui.Request { return newRule(s.Data, principal, "") },
			},
		}
	},
}

// askAccess asks for a principal and a resource, and opens the answer.
func askAccess(d contract.Data, principal string) []ui.Request {
	return []ui.Request{ui.Ask{Overlay: form.New(form.Form{
		Title: "What may a principal do?", Verb: "check",
		Fields: []form.Field{
			{
				Name: "principal", Value: principal, Proposed: true, Help: "such as User:ann",
				Check: func(v string) error { _, err := access.ParsePrincipal(v); return err },
			},
			resourceField(d, ""),
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			p, err := access.ParsePrincipal(v.Raw("principal"))
			open := ui.Open{Screen: contract.AccessScreen, Arg: p + " on " + v.Get("on")}
			return []ui.Request{open}, cmp.Or(err, access.CheckPrincipal(p))
		},
	})}}
}

const resourceHelp = "topic orders, topic shop* for a prefix, group billing, transactional-id pay, or cluster"

// resourceField completes the names of topics and groups.
func resourceField(d contract.Data, proposal string) form.Field {
	completions := []string{access.Cluster}
	for _, name := range ask.TopicNames(d) {
		completions = append(completions, access.Topic+" "+name)
	}
	for _, name := range ask.GroupNames(d) {
		completions = append(completions, access.Group+" "+name)
	}
	check := func(text string) error { _, err := targetsOf(text); return err }
	return form.Field{Name: "on", Value: proposal, Proposed: proposal != "", Help: resourceHelp, Completions: completions, Check: check}
}

// targetsOf parses a resource: its type and its name. A name that ends with * is a prefix, and * alone stands for all.
func targetsOf(text string) (t access.Targets, err error) {
	t.Pattern = access.Literal
	kind, name, _ := strings.Cut(strings.TrimSpace(text), " ")
	name = strings.TrimSpace(name)
	if prefix, ok := strings.CutSuffix(name, "*"); ok && prefix != "" {
		name, t.Pattern = prefix, access.Prefixed
	}
	kinds := map[string]*[]string{
		access.Topic: &t.Topics, access.Group: &t.Groups, access.TransactionalID: &t.TransactionalIDs,
		access.Token: &t.Tokens, access.User: &t.Users,
	}
	switch names := kinds[kind]; {
	case kind == access.Cluster && name == "":
		t.Cluster = true
	case names == nil || name == "":
		return t, fmt.Errorf("write %s", resourceHelp)
	default:
		*names = []string{name}
	}
	return t, nil
}

// The values of the field for the kind of a new rule.
var permissions = []string{"allow", "deny"}

// newRule opens a form to add rules. It proposes a principal and a resource, which may be empty.
func newRule(d contract.Data, principal, on string) []ui.Request {
	read := func(v form.Values) (o operate.AddACLs, err error) {
		p, err := access.ParsePrincipal(v.Raw("principal"))
		if err != nil {
			return o, err
		}
		if o.Targets, err = targetsOf(v.Raw("on")); err != nil {
			return o, err
		}
		for word := range strings.FieldsFuncSeq(v.Raw("operations"), func(r rune) bool { return r == ' ' || r == ',' }) {
			op, err := access.ParseOperation(word)
			if err != nil {
				return o, err
			}
			o.Operations = append(o.Operations, op)
		}
		hosts := strings.Fields(v.Raw("host"))
		if slices.Contains(hosts, access.Any) {
			hosts = nil
		}
		if v.Raw("rule") == permissions[1] {
			o.Denied, o.DenyHosts = []string{p}, hosts
		} else {
			o.Allowed, o.AllowHosts = []string{p}, hosts
		}
		return o, o.Check()
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Add an access rule", Verb: "preview",
		Fields: []form.Field{
			{
				Name: "principal", Value: principal, Proposed: true, Help: "User:ann, or User:* for everyone",
				Check: func(v string) error { _, err := access.ParsePrincipal(v); return err },
			},
			{Name: "rule", Value: permissions[0], Choices: permissions, Help: "a denial is stronger than a permission"},
			{
				Name: "operations", Value: access.Read, Proposed: true,
				Help: "Read, Write, Describe, Create, Delete, Alter, AlterConfigs, All, …",
			},
			resourceField(d, on),
			{Name: "host", Value: access.Any, Proposed: true, Help: "address of the client; * for any"},
		},
		Line: func(v form.Values) string {
			o, err := read(v)
			if err != nil {
				return ""
			}
			return d.Line(o)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := read(v)
			return []ui.Request{contract.Preview{Title: "Add access rules", Verb: "Add", Of: o, Form: dialog}}, err
		},
	})
	return verbs.AskIfPermitted(operate.AddACLs{}, dialog)
}
