package access

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Rules are what decides in a cluster: the access control lists, and the settings of its authorizer.
type Rules struct {
	List     []Rule
	Settings Settings
}

// Settings are the authorizer's settings. Kafka does not show their values to clients, only that they are set.
type Settings struct {
	SuperUsers  []string // super.users
	HiddenUsers bool     // super.users is set, but its value is unknown
	Open        bool     // allow.everyone.if.no.acl.found
	HiddenOpen  bool     // this setting is set, but its value is unknown
	Unread      string   // why the settings are unknown, empty if they were read
	Ranges      bool     // the brokers match hosts such as 10.0.0.0/8, as Apache's do since 4.4
}

// Question asks whether a principal may do something.
type Question struct {
	Principal string `json:"principal"`
	Host      string `json:"host,omitempty"` // from where; empty or * for a host that no rule names
	Operation string `json:"operation"`
	Type      string `json:"resource_type"`
	Name      string `json:"resource_name"`
}

// Answer is the answer to a [Question].
type Answer string

// The answers.
const (
	Yes     Answer = "yes"
	No      Answer = "no"
	Unknown Answer = "unknown"
)

// Verdict is an answer with its reason.
type Verdict struct {
	Answer Answer `json:"answer"`
	Why    string `json:"why"`
	Rule   *Rule  `json:"rule,omitempty"` // that decides, nil if none does
	// Unless is what could turn a no into a yes, but is unknown. It is empty if the answer is certain.
	Unless string `json:"unless,omitempty"`
	// Hosts are the hosts with rules of their own, from which the answer is different.
	Hosts []string `json:"other_hosts,omitempty"`
}

// Decide answers a question as Apache's StandardAuthorizer and AclAuthorizer do: super users may do everything, then any
// matching denial decides, then any permission. Without a rule for the resource, allow.everyone.if.no.acl.found decides.
func (r Rules) Decide(q Question) Verdict {
	q.Host = asBrokersWrite(q.Host)
	v := r.decide(q)
	if q.Host != "" && q.Host != Any || v.Answer == Unknown {
		return v
	}
	for _, rule := range r.List {
		if rule.Host == Any || r.Settings.useless(rule.Host) != "" || !r.concerns(&rule, q.Principal, rule.Host) || slices.Contains(v.Hosts, rule.Host) {
			continue
		}
		from := q
		from.Host = rule.Host
		if r.decide(from).Answer != v.Answer {
			v.Hosts = append(v.Hosts, rule.Host)
		}
	}
	slices.Sort(v.Hosts)
	return v
}

func (r Rules) decide(q Question) Verdict {
	if r.Settings.isSuperUser(q.Principal) {
		return Verdict{Answer: Yes, Why: q.Principal + " is a super user"}
	}
	v := r.byRules(q)
	if v.Answer != Yes && q.Operation == Create && q.Type == Topic { // brokers accept either permission
		inCluster := q
		inCluster.Type, inCluster.Name = Cluster, ClusterName
		if other := r.byRules(inCluster); other.Answer == Yes || v.Answer == No && other.Answer == Unknown {
			v = other
		}
	}
	if v.Answer == No {
		v.Unless = r.Settings.unless(q.Principal)
	}
	return v
}

func (s Settings) isSuperUser(principal string) bool { return slices.Contains(s.SuperUsers, principal) }

// unless returns why a principal might be a super user, empty if it is not.
func (s Settings) unless(principal string) string {
	switch {
	case s.Unread != "":
		return principal + " is a super user: " + s.Unread
	case s.HiddenUsers:
		return principal + " is in super.users, whose value Kafka does not show"
	}
	return ""
}

// Note returns what the settings mean for a principal besides the rules, empty for nothing.
func (s Settings) Note(principal string) string {
	if s.isSuperUser(principal) {
		return principal + " is a super user and may do everything."
	}
	if unless := s.unless(principal); unless != "" {
		return "This is all, unless " + unless + "."
	}
	return ""
}

func (r Rules) byRules(q Question) Verdict {
	var allows *Rule
	found := false
	for i := range r.List {
		rule := &r.List[i]
		if rule.Type != q.Type || !rule.applies(q.Name) {
			continue
		}
		found = true
		switch {
		case !r.concerns(rule, q.Principal, q.Host):
		case rule.Permission == Deny && rule.names(q.Operation):
			return Verdict{Answer: No, Why: rule.String(), Rule: rule}
		case rule.Permission == Allow && allows == nil && rule.implies(q.Operation):
			allows = rule
		}
	}
	switch {
	case allows != nil:
		return Verdict{Answer: Yes, Why: allows.String(), Rule: allows}
	case found:
		return Verdict{Answer: No, Why: "no rule allows it"}
	}
	return r.Settings.withoutRules()
}

// Guards reports whether rules apply to all names of a resource, so that allow.everyone.if.no.acl.found decides for none.
func (r Rules) Guards(on Resource) bool {
	return slices.ContainsFunc(r.List, func(rule Rule) bool { return rule.Type == on.Type && rule.applies(on.example()) })
}

// Restricts reports whether r is a denial that may take away a part of the access that another rule allows.
func (r Rule) Restricts(other Rule) bool {
	if r.Permission != Deny || other.Permission != Allow || r.Type != other.Type {
		return false
	}
	sharesPrincipal := r.Principal == other.Principal || r.Principal == Everyone || other.Principal == Everyone
	sharesName := r.applies(other.example()) || other.applies(r.example())
	sharesOperation := r.names(other.Operation) || other.implies(r.Operation)
	return sharesPrincipal && sharesName && sharesOperation
}

// example returns a name to which a resource applies, and no narrower one.
func (r Resource) example() string {
	if r.Pattern == Prefixed {
		return r.Name + "\x00"
	}
	return r.Name
}

// withoutRules is the verdict on a resource without any rule.
func (s Settings) withoutRules() Verdict {
	const setting = "allow.everyone.if.no.acl.found"
	switch {
	case s.Unread != "":
		return Verdict{Answer: Unknown, Why: "no rule is about it, so " + setting + " decides: " + s.Unread}
	case s.HiddenOpen:
		return Verdict{Answer: Unknown, Why: "no rule is about it, so " + setting + " decides, whose value Kafka does not show"}
	case s.Open:
		return Verdict{Answer: Yes, Why: "no rule is about it, and " + setting + " is true"}
	}
	return Verdict{Answer: No, Why: "no rule is about it"}
}

// concerns reports whether a rule applies to a principal at a host.
func (r Rules) concerns(rule *Rule, principal, host string) bool {
	return (rule.Principal == principal || rule.Principal == Everyone) && r.Settings.covers(rule.Host, host)
}

// names reports whether a rule is about an operation itself.
func (r *Rule) names(operation string) bool { return r.Operation == operation || r.Operation == All }

// implies reports whether a permission includes an operation. Denials imply no other operation.
func (r *Rule) implies(operation string) bool {
	switch {
	case r.names(operation):
		return true
	case operation == Describe:
		return slices.Contains([]string{Read, Write, Delete, Alter}, r.Operation)
	case operation == DescribeConfigs:
		return r.Operation == AlterConfigs
	}
	return false
}

// Sentence returns the verdict in words.
func (v Verdict) Sentence() string {
	text := string(v.Answer) + ": " + v.Why
	if v.Unless != "" {
		text += ", unless " + v.Unless
	}
	if len(v.Hosts) > 0 {
		text += ". It is different from " + strings.Join(v.Hosts, ", ")
	}
	return text
}

// Questions returns a question for each resource and operation. Without operations, it asks for all that a resource has.
func (t Targets) Questions(principal, host string, operations []string) (all []Question, err error) {
	for _, on := range t.resources() {
		if on.Name == "" {
			return nil, fmt.Errorf("the name of a %s is empty", on.Type)
		}
		wanted := operations
		if len(wanted) == 0 {
			wanted = supported[on.Type]
		}
		for _, op := range wanted {
			if !slices.Contains(supported[on.Type], op) {
				return nil, fmt.Errorf("a %s has no operation %s, only %s", on.Type, op, strings.Join(supported[on.Type], ", "))
			}
			all = append(all, Question{Principal: principal, Host: host, Operation: op, Type: on.Type, Name: on.Name})
		}
	}
	if len(all) == 0 && (len(operations) > 0 || host != "") {
		return nil, errors.New("name the resource, for example with --topic")
	}
	return all, nil
}

// Permissions are what a principal may do with a resource from a host, by its rules.
type Permissions struct {
	Resource
	Host   string   `json:"host"` // * for hosts that no rule names
	May    []string `json:"may"`
	Denied []string `json:"denied"`
	Rules  []Rule   `json:"rules"` // that decide
}

// Permissions returns what a principal may do with each resource that its rules, or the rules for everyone, are about.
func (r Rules) Permissions(principal string) (all []Permissions) {
	type place struct {
		Resource
		host string
	}
	seen := map[place]bool{}
	for _, rule := range r.List {
		at := place{rule.Resource, rule.Host}
		if rule.Principal != principal && rule.Principal != Everyone || seen[at] || r.Settings.useless(rule.Host) != "" {
			continue
		}
		seen[at] = true
		all = append(all, r.permissions(Permissions{Resource: rule.Resource, Host: rule.Host, May: []string{}, Denied: []string{}}, principal))
	}
	return all
}

func (r Rules) permissions(p Permissions, principal string) Permissions {
	for _, op := range supported[p.Type] {
		v := r.decide(Question{Principal: principal, Host: p.Host, Operation: op, Type: p.Type, Name: p.example()})
		switch {
		case v.Answer == Yes:
			p.May = append(p.May, op)
		case v.Rule != nil:
			p.Denied = append(p.Denied, op)
		}
		if v.Rule != nil && !slices.Contains(p.Rules, *v.Rule) {
			p.Rules = append(p.Rules, *v.Rule)
		}
	}
	return p
}

// AllOf shortens a list of operations to All if none is missing.
func (r Resource) AllOf(operations []string) string {
	if len(operations) == len(supported[r.Type]) {
		return All
	}
	return strings.Join(operations, ", ")
}
