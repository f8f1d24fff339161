package access

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/internal/shell"
)

// rules reads rules from lines such as "User:ann Allow Read topic ord* 10.0.0.1".
func rules(lines ...string) (all []Rule) {
	for _, line := range lines {
		f := append(strings.Fields(line), Any)
		r := Rule{Principal: f[0], Permission: f[1], Operation: f[2], Host: f[5], Resource: Resource{Type: f[3], Name: f[4], Pattern: Literal}}
		if name, ok := strings.CutSuffix(r.Name, "*"); ok && name != "" {
			r.Name, r.Pattern = name, Prefixed
		}
		all = append(all, r)
	}
	return all
}

func lines(all []Rule) string {
	var text []string
	for _, r := range all {
		name := r.Name
		if r.Pattern == Prefixed {
			name += "*"
		}
		text = append(text, strings.TrimSuffix(fmt.Sprint(r.Principal, " ", r.Permission, " ", r.Operation, " ", r.Type, " ", name, " ", r.Host), " "+Any))
	}
	return strings.Join(text, "\n")
}

// The options describe the same rules as in kafka-acls.
func TestOptions(t *testing.T) {
	ann := []string{"User:ann"}
	for _, c := range []struct {
		o     Options
		flags string
		want  string // the rules, or an error
	}{
		{Options{Allowed: ann, Targets: Targets{Topics: []string{"t"}}}, "--allow-principal User:ann --topic t", "User:ann Allow All topic t"},
		{
			Options{Allowed: ann, Producer: true, Idempotent: true, Targets: Targets{Topics: []string{"t"}, TransactionalIDs: []string{"x"}}},
			"--allow-principal User:ann --producer --idempotent --topic t --transactional-id x",
			"User:ann Allow IdempotentWrite cluster kafka-cluster\nUser:ann Allow Create topic t\nUser:ann Allow Describe topic t\nUser:ann Allow Write topic t\nUser:ann Allow Describe transactional-id x\nUser:ann Allow Write transactional-id x",
		},
		{
			Options{Allowed: ann, Consumer: true, Targets: Targets{Topics: []string{"t"}, Groups: []string{"g"}, Pattern: Prefixed}},
			"--allow-principal User:ann --consumer --topic t --group g --resource-pattern-type prefixed",
			"User:ann Allow Read group g*\nUser:ann Allow Describe topic t*\nUser:ann Allow Read topic t*",
		},
		{
			Options{Denied: ann, DenyHosts: []string{"10.0.0.1"}, Operations: []string{Alter}, Targets: Targets{Cluster: true, Pattern: Prefixed}},
			"--deny-principal User:ann --deny-host 10.0.0.1 --operation Alter --kafka-cluster --resource-pattern-type prefixed",
			"User:ann Deny Alter cluster kafka-cluster 10.0.0.1",
		},
		{Options{Targets: Targets{Topics: []string{"t"}}}, "--topic t", "name the user"},
		{Options{Allowed: ann}, "--allow-principal User:ann", "name what it is about"},
		{Options{Allowed: ann, Operations: []string{Write}, Targets: Targets{Groups: []string{"g"}}}, "--allow-principal User:ann --operation Write --group g", "a group has no operation Write"},
		{Options{Allowed: ann, Consumer: true, Targets: Targets{Topics: []string{"t"}}}, "--allow-principal User:ann --consumer --topic t", "--consumer needs --topic and --group"},
		{Options{Allowed: ann, Producer: true, Targets: Targets{Topics: []string{"t"}, Groups: []string{"g"}}}, "--allow-principal User:ann --producer --topic t --group g", "have no use for a group"},
		{Options{Allowed: ann, Producer: true, Operations: []string{Read}, Targets: Targets{Topics: []string{"t"}}}, "--allow-principal User:ann --operation Read --producer --topic t", "choose the operations"},
		{Options{Allowed: ann, DenyHosts: []string{"h"}, Targets: Targets{Topics: []string{"t"}}}, "--allow-principal User:ann --deny-host h --topic t", "--deny-host needs --deny-principal"},
		{Options{Allowed: ann, Targets: Targets{Topics: []string{"t"}, Pattern: Match}}, "--allow-principal User:ann --topic t --resource-pattern-type match", "must be literal or prefixed"},
	} {
		if c.o.Pattern == "" {
			c.o.Pattern = Literal
		}
		got, err := c.o.Rules()
		if text := lines(got); text != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %s %v, want %s", c.flags, text, err, c.want)
		}
		if flags := c.o.Flags(shell.Line{}).String(); strings.TrimSpace(flags) != c.flags {
			t.Errorf("got %s, want %s", flags, c.flags)
		}
	}
}

func TestDescribeRules(t *testing.T) {
	for _, c := range []struct {
		rules []Rule
		want  string // the flags, empty if the rules need several commands
	}{
		{rules("User:ann Deny Read topic t* 10.0.0.1"), "--deny-principal User:ann --deny-host 10.0.0.1 --operation Read --topic t --resource-pattern-type prefixed"},
		{rules("User:ann Allow Read topic t", "User:ann Allow Write topic t"), "--allow-principal User:ann --operation Read --operation Write --topic t"},
		{rules("User:ann Allow Read topic t", "User:ann Allow Write topic u"), ""},
		{rules("User:ann Allow Read topic t", "User:ann Allow Read topic t*"), ""},
		{rules("User:ann Allow Read topic t", "User:bob Deny Read topic t"), "--allow-principal User:ann --deny-principal User:bob --operation Read --topic t"},
		{rules("User:ann Allow All cluster kafka-cluster"), "--allow-principal User:ann --operation All --kafka-cluster"},
		{nil, ""},
	} {
		o, ok := DescribeRules(c.rules)
		got := ""
		if ok {
			got = strings.TrimSpace(o.Flags(shell.Line{}).String())
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", lines(c.rules), got, c.want)
		}
	}
}

func TestFilter(t *testing.T) {
	all := rules("User:ann Allow Read topic orders", "User:ann Allow Read topic ord*", "User:* Allow Describe topic *", "User:ann Deny Write topic other 10.0.0.1", "User:ann Allow Read group orders")
	orders := func(pattern string) Filter {
		return Filter{Targets: Targets{Topics: []string{"orders"}, Pattern: pattern}}
	}
	for _, c := range []struct {
		f    Filter
		want []int
	}{
		{Filter{}, []int{0, 1, 2, 3, 4}},
		{orders(Literal), []int{0}},
		{orders(Prefixed), nil},
		{orders(AnyPattern), []int{0}},
		{orders(Match), []int{0, 1, 2}},
		{Filter{Principals: []string{"User:ann"}, Operations: []string{Write}}, []int{3}},
		{Filter{Hosts: []string{Any}, Targets: Targets{Topics: []string{"other"}, Groups: []string{"orders"}, Pattern: Literal}}, []int{4}},
	} {
		var want []Rule
		for _, i := range c.want {
			want = append(want, all[i])
		}
		if got := c.f.Select(all); !slices.Equal(got, want) {
			t.Errorf("%+v: got\n%s\nwant\n%s", c.f, lines(got), lines(want))
		}
	}
}

func TestDecide(t *testing.T) {
	list := rules("User:ann Allow Read topic orders", "User:* Allow Describe topic pub*", "User:ann Allow All topic pub*", "User:ann Deny Write topic public",
		"User:bob Allow AlterConfigs topic *", "User:ann Deny All topic orders 10.0.0.1", "User:carl Allow Create cluster kafka-cluster", "User:ann Deny Read topic secret")
	for _, c := range []struct {
		who, op, topic string
		settings       Settings
		want           string
	}{
		{"User:ann", Read, "orders", Settings{}, "yes: User:ann may read topic orders. It is different from 10.0.0.1"},
		{"User:ann", Describe, "orders", Settings{}, "yes: User:ann may read topic orders. It is different from 10.0.0.1"},
		{"User:ann", Write, "orders", Settings{}, "no: no rule allows it"},
		{"User:ann", Write, "public", Settings{}, "no: User:ann may not write topic public"},
		{"User:ann", Describe, "public", Settings{}, "yes: User:* may describe topics that begin with pub"},
		{"User:ann", Delete, "public", Settings{}, "yes: User:ann may do everything with topics that begin with pub"},
		{"User:ann", Describe, "secret", Settings{}, "no: no rule allows it"},
		{"User:bob", DescribeConfigs, "orders", Settings{}, "yes: User:bob may alter the configs of all topics"},
		{"User:bob", Describe, "orders", Settings{}, "no: no rule allows it"},
		{"User:carl", Create, "orders", Settings{}, "yes: User:carl may create topics in the cluster"},
		{"User:ann", Write, "public", Settings{SuperUsers: []string{"User:ann"}}, "yes: User:ann is a super user"},
		{"User:ann", Write, "public", Settings{HiddenUsers: true}, "no: User:ann may not write topic public, unless User:ann is in super.users, whose value Kafka does not show"},
	} {
		got := Rules{list, c.settings}.Decide(Question{Principal: c.who, Operation: c.op, Type: Topic, Name: c.topic}).Sentence()
		if got != c.want {
			t.Errorf("%s %s %s: got %s, want %s", c.who, c.op, c.topic, got, c.want)
		}
	}
	for _, c := range []struct {
		s    Settings
		want Answer
	}{{Settings{}, No}, {Settings{Open: true}, Yes}, {Settings{HiddenOpen: true}, Unknown}, {Settings{Unread: "no broker answers"}, Unknown}} {
		if v := (Rules{list, c.s}).Decide(Question{Principal: "User:ann", Operation: Read, Type: Group, Name: "g"}); v.Answer != c.want {
			t.Errorf("%+v: got %+v, want %s", c.s, v, c.want)
		}
	}
}

func TestHosts(t *testing.T) {
	list := rules("User:ann Allow Read topic t 172.16.0.0/12", "User:ann Deny Read topic t 172.20.1.0/24", "User:ann Allow Read topic t fd00::/8",
		"User:ann Allow Read topic t 0:0:0:0:0:0:0:1", "User:ann Allow Read topic t fe80::2", "User:ann Allow Read topic t app.example")
	for host, want := range map[string][2]Answer{ // with and without ranges
		"172.16.0.0": {Yes, No}, "172.31.255.255": {Yes, No}, "::ffff:172.16.0.9": {Yes, No}, "172.32.0.1": {No, No}, "172.20.1.7": {No, No},
		"172.21.0.0/16": {Yes, No}, "172.0.0.0/8": {No, No}, "fd12::1": {Yes, No}, "::1": {Yes, Yes}, "fe80::2": {No, No},
	} {
		for i, ranges := range []bool{true, false} {
			if v := (Rules{list, Settings{Ranges: ranges}}).Decide(Question{Principal: "User:ann", Host: host, Operation: Read, Type: Topic, Name: "t"}); v.Answer != want[i] {
				t.Errorf("%s, ranges %t: %s", host, ranges, v.Sentence())
			}
		}
	}
	v := Rules{list, Settings{Ranges: true}}.Decide(Question{Principal: "User:ann", Operation: Read, Type: Topic, Name: "t"})
	if want := []string{"0:0:0:0:0:0:0:1", "172.16.0.0/12", "fd00::/8"}; v.Answer != No || !slices.Equal(v.Hosts, want) {
		t.Error(v.Sentence())
	}
}

// Each quota applies once those before it are deleted. This is the order of Kafka's documentation.
func TestOrderOfQuotas(t *testing.T) {
	var all []Quota
	for _, of := range []Client{
		{User: "ann", ClientID: "app"},
		{User: "ann", ClientID: Default},
		{User: "ann"},
		{User: Default, ClientID: "app"},
		{User: Default, ClientID: Default},
		{User: Default},
		{ClientID: "app"},
		{ClientID: Default},
	} {
		all = append(all, Quota{of, map[string]float64{"limit": 1}})
	}
	for of, wanted := range map[Client][]int{
		{User: "ann", ClientID: "app"}: {0, 1, 2, 3, 4, 5, 6, 7},
		{User: "ann"}:                  {1, 1, 2, 4, 4, 5, 7, 7},
		{ClientID: "app"}:              {3, 3, 3, 3, 4, 5, 6, 7},
	} {
		for deleted, want := range wanted {
			if got := Effective(all[deleted:], of, "limit"); got != &all[want] {
				t.Errorf("%s without the first %d: %v, want %v", of, deleted, got, all[want])
			}
		}
	}
}

func TestWhichDenialRestrictsAnAllowance(t *testing.T) {
	rule := func(principal, permission, operation, kind, name string) Rule {
		return rules(strings.Join([]string{principal, permission, operation, kind, name}, " "))[0]
	}
	const ann, bob = "User:ann", "User:bob"
	allowed, denied := rule(ann, Allow, Read, Topic, "orders"), rule(ann, Deny, Read, Topic, "orders")
	for name, c := range map[string]struct {
		denial, allowance Rule
		want              bool
	}{
		"the same access":      {denied, allowed, true},
		"two allowances":       {allowed, allowed, false},
		"two denials":          {denied, denied, false},
		"a group of that name": {rule(ann, Deny, Read, Group, "orders"), allowed, false},
		"another user":         {rule(bob, Deny, Read, Topic, "orders"), allowed, false},
		"everyone is denied":   {rule(Everyone, Deny, Read, Topic, "orders"), allowed, true},
		"everyone is allowed":  {denied, rule(Everyone, Allow, Read, Topic, "orders"), true},
		"another topic":        {rule(ann, Deny, Read, Topic, "audit"), allowed, false},
		"a prefix is denied":   {rule(ann, Deny, Read, Topic, "ord*"), allowed, true},
		"a prefix is allowed":  {denied, rule(ann, Allow, Read, Topic, "ord*"), true},
		"another operation":    {rule(ann, Deny, Write, Topic, "orders"), allowed, false},
		"all operations":       {rule(ann, Deny, All, Topic, "orders"), allowed, true},
		"an implied operation": {rule(ann, Deny, Describe, Topic, "orders"), allowed, true},
	} {
		if got := c.denial.Restricts(c.allowance); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
