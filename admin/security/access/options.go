package access

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/shell"
)

// Targets are the resources in the options of a command.
type Targets struct {
	Topics, Groups, TransactionalIDs, Tokens, Users []string
	Cluster                                         bool
	Pattern                                         string // of all names; in a filter also any and match
}

// Patterns for filters.
const (
	AnyPattern = "any"   // the name is the same, whatever the pattern
	Match      = "match" // everything that applies to the name
)

// resources lists the resources.
func (t Targets) resources() (all []Resource) {
	for _, kind := range []struct {
		name  string
		names []string
	}{{Topic, t.Topics}, {Group, t.Groups}, {TransactionalID, t.TransactionalIDs}, {Token, t.Tokens}, {User, t.Users}} {
		for _, name := range kind.names {
			all = append(all, Resource{Type: kind.name, Name: strings.TrimSpace(name), Pattern: t.Pattern})
		}
	}
	if t.Cluster {
		all = append(all, Resource{Type: Cluster, Name: ClusterName, Pattern: Literal})
	}
	return all
}

// flags adds the options to a command line. The pattern is left out if it is the default.
func (t Targets) flags(line shell.Line, standard string) shell.Line {
	line = line.With("--topic", t.Topics...).With("--group", t.Groups...).With("--transactional-id", t.TransactionalIDs...)
	line = line.With("--delegation-token", t.Tokens...).With("--user-principal", t.Users...)
	if t.Cluster {
		line = line.Add("--kafka-cluster")
	}
	if t.Pattern != standard {
		line = line.With("--resource-pattern-type", t.Pattern)
	}
	return line
}

// Options are the options of kafka-acls that describe rules: each principal may do each operation on each resource.
type Options struct {
	Allowed, Denied       []string // principals
	AllowHosts, DenyHosts []string // any host if empty
	Operations            []string // All if empty
	Producer, Consumer    bool     // the operations that a producer or a consumer needs, instead of Operations
	Idempotent            bool     // with Producer: also IdempotentWrite on the cluster, for brokers before 2.8
	Targets
}

// Flags adds the options to a command line.
func (o Options) Flags(line shell.Line) shell.Line {
	line = line.With("--allow-principal", o.Allowed...).With("--deny-principal", o.Denied...)
	line = line.With("--allow-host", o.AllowHosts...).With("--deny-host", o.DenyHosts...).With("--operation", o.Operations...)
	if o.Producer {
		line = line.Add("--producer")
	}
	if o.Consumer {
		line = line.Add("--consumer")
	}
	if o.Idempotent {
		line = line.Add("--idempotent")
	}
	return o.Targets.flags(line, Literal)
}

// Rules returns the rules that the options describe, or an error that says what is wrong with them.
func (o Options) Rules() ([]Rule, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	var rules []Rule
	add := func(on Resource, operations ...string) error {
		for _, op := range operations {
			if op != All && !slices.Contains(supported[on.Type], op) {
				return fmt.Errorf("a %s has no operation %s, only %s", on.Type, op, strings.Join(supported[on.Type], ", "))
			}
			for _, entry := range o.entries() {
				entry.Operation, entry.Resource = op, on
				if !slices.Contains(rules, entry) {
					rules = append(rules, entry)
				}
			}
		}
		return nil
	}
	for _, on := range o.resources() {
		operations := o.Operations
		if o.Producer || o.Consumer {
			operations = o.convenient(on.Type)
		} else if len(operations) == 0 {
			operations = []string{All}
		}
		if err := add(on, operations...); err != nil {
			return nil, err
		}
	}
	if o.Idempotent {
		if err := add(Resource{Type: Cluster, Name: ClusterName, Pattern: Literal}, IdempotentWrite); err != nil {
			return nil, err
		}
	}
	Sort(rules)
	return rules, nil
}

// convenient returns the operations that a producer or a consumer needs.
func (o Options) convenient(kind string) (operations []string) {
	switch {
	case kind == Topic:
		operations = []string{Describe}
		if o.Producer {
			operations = append(operations, Write, Create)
		}
		if o.Consumer {
			operations = append(operations, Read)
		}
	case kind == TransactionalID && o.Producer:
		operations = []string{Describe, Write}
	case kind == Group && o.Consumer:
		operations = []string{Read}
	}
	return operations
}

// entries returns the principals with their hosts and permissions.
func (o Options) entries() (entries []Rule) {
	add := func(principals, hosts []string, permission string) {
		if len(hosts) == 0 {
			hosts = []string{Any}
		}
		for _, p := range principals {
			for _, h := range hosts {
				entries = append(entries, Rule{Principal: p, Host: strings.TrimSpace(h), Permission: permission})
			}
		}
	}
	add(o.Allowed, o.AllowHosts, Allow)
	add(o.Denied, o.DenyHosts, Deny)
	return entries
}

func (o Options) check() error {
	resources := o.resources()
	switch {
	case len(o.Allowed)+len(o.Denied) == 0:
		return errors.New("name the user: --allow-principal User:ann, or --deny-principal")
	case len(o.AllowHosts) > 0 && len(o.Allowed) == 0, len(o.DenyHosts) > 0 && len(o.Denied) == 0:
		return errors.New("--allow-host needs --allow-principal, and --deny-host needs --deny-principal")
	case o.Pattern != Literal && o.Pattern != Prefixed:
		return fmt.Errorf("--resource-pattern-type %s: must be literal or prefixed", o.Pattern)
	case (o.Producer || o.Consumer) && len(o.Operations)+len(o.Denied) > 0:
		return errors.New("--producer and --consumer choose the operations and allow them: leave out --operation and --deny-principal")
	case o.Producer && len(o.Topics) == 0:
		return errors.New("--producer needs --topic")
	case o.Consumer && (len(o.Topics) == 0 || len(o.Groups) == 0):
		return errors.New("--consumer needs --topic and --group")
	case o.Idempotent && !o.Producer:
		return errors.New("--idempotent needs --producer")
	case len(resources) == 0:
		return errors.New("name what it is about: --topic, --group, --transactional-id, --delegation-token, --user-principal or --kafka-cluster")
	}
	for _, on := range resources {
		switch {
		case on.Name == "":
			return fmt.Errorf("the name of a %s is empty", on.Type)
		case o.Producer || o.Consumer:
			if len(o.convenient(on.Type)) == 0 {
				return fmt.Errorf("--producer and --consumer have no use for a %s: leave it out", on.Type)
			}
		}
	}
	return nil
}

// DescribeRules returns the options that describe exactly these rules. If there are none, ok is false: the rules need several
// commands.
func DescribeRules(rules []Rule) (o Options, ok bool) {
	if len(rules) == 0 {
		return o, false
	}
	o.Pattern = rules[0].Pattern
	add := func(to *[]string, value string) {
		if !slices.Contains(*to, value) {
			*to = append(*to, value)
		}
	}
	for _, r := range rules {
		if r.Permission == Allow {
			add(&o.Allowed, r.Principal)
			add(&o.AllowHosts, r.Host)
		} else {
			add(&o.Denied, r.Principal)
			add(&o.DenyHosts, r.Host)
		}
		add(&o.Operations, r.Operation)
		switch r.Type {
		case Topic:
			add(&o.Topics, r.Name)
		case Group:
			add(&o.Groups, r.Name)
		case TransactionalID:
			add(&o.TransactionalIDs, r.Name)
		case Token:
			add(&o.Tokens, r.Name)
		case User:
			add(&o.Users, r.Name)
		case Cluster:
			o.Cluster = true
		}
	}
	for _, hosts := range []*[]string{&o.AllowHosts, &o.DenyHosts} {
		if slices.Equal(*hosts, []string{Any}) {
			*hosts = nil
		}
	}
	described, err := o.Rules()
	same := slices.Clone(rules)
	Sort(same)
	return o, err == nil && slices.Equal(described, same)
}
