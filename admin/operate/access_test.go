package operate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/access"
	"kdrill/internal/testkit/parallel"
)

func TestPlansForAccess(t *testing.T) {
	read := access.Options{Allowed: []string{"User:ann"}, Operations: []string{access.Read}, Targets: access.Targets{Topics: []string{"t"}, Pattern: access.Literal}}
	rules, err := read.Rules()
	if err != nil {
		t.Fatal(err)
	}
	ann := access.Client{User: "ann"}
	present := map[string]float64{"producer_byte_rate": 1e6, "request_percentage": 50}
	quotas := []access.Quota{{Client: ann, Limits: present}}
	must := func(p Plan, err error) Plan {
		if err != nil {
			t.Error(err)
		}
		return p
	}
	for _, c := range []struct {
		name string
		plan Plan
		want []Change
		cost string
	}{
		{"a new rule", must(AddACLs{Options: read}.plan(access.Rules{})), []Change{{What: "User:ann may read topic t", After: "new"}}, ""},
		{
			"the first rule of an open topic",
			must(AddACLs{Options: read}.plan(access.Rules{Settings: access.Settings{Open: true}})),
			[]Change{{What: "User:ann may read topic t", After: "new"}},
			"lose their access to topic t",
		},
		{"an existing rule", must(AddACLs{Options: read}.plan(access.Rules{List: rules, Settings: access.Settings{Open: true}})), nil, ""},
		{"a deletion", deletion(rules), []Change{{What: "User:ann may read topic t", Before: "in force", After: "deleted"}}, ""},
		{
			"a new password", SetPassword{User: "ann", Password: "x", Mechanisms: []string{"SCRAM-SHA-256"}}.plan(access.Account{User: "ann", Credentials: []access.Credential{{Mechanism: "SCRAM-SHA-256", Iterations: 8192}}}),
			[]Change{{What: "SCRAM-SHA-256 of ann", Before: "a password, 8,192 iterations", After: "a new password, 8,192 iterations"}},
			"cannot log in any more",
		},
		{
			"limits", AlterQuota{Of: ann, Set: map[string]float64{"producer_byte_rate": 2e6, "request_percentage": 50}}.plan(quotas),
			[]Change{{What: "producer_byte_rate of user ann", Before: "1.0 MB/s", After: "2.0 MB/s"}},
			"each broker",
		},
		{
			"no limits", AlterQuota{Of: ann, All: true}.plan(quotas),
			[]Change{
				{What: "producer_byte_rate of user ann", Before: "1.0 MB/s", After: "no limit"},
				{What: "request_percentage of user ann", Before: "50 %", After: "no limit"},
			},
			"",
		},
	} {
		if !slices.Equal(c.plan.Changes, c.want) || !strings.Contains(c.plan.Cost(), c.cost) || c.cost == "" && c.plan.Cost() != "" {
			t.Errorf("%s: %+v", c.name, c.plan)
		}
	}
}

// A password is not in the command line, and not in any printed form of the operation.
func TestPasswordsStaySecret(t *testing.T) {
	o := SetPassword{User: "ann", Password: "hunter2"}
	for _, text := range []string{o.Line().String(), fmt.Sprint(o), fmt.Sprintf("%+v %#v %q", o, o, o)} {
		if strings.Contains(text, "hunter2") {
			t.Error(text)
		}
	}
}

func TestWarningsAboutRules(t *testing.T) {
	rule := func(permission, pattern, topic, host string) []access.Rule {
		return []access.Rule{{Principal: "User:eve", Host: host, Permission: permission, Operation: access.Read, Resource: access.Resource{Type: access.Topic, Name: topic, Pattern: pattern}}}
	}
	deny := func(topic, host string) []access.Rule { return rule(access.Deny, access.Literal, topic, host) }
	pay, prefix := deny("pay", access.Any), rule(access.Allow, access.Prefixed, "pay", access.Any)
	open := func(list []access.Rule) access.Rules {
		return access.Rules{List: list, Settings: access.Settings{Open: true}}
	}
	warnings := func(present access.Rules, added []access.Rule) string {
		return describeAll(warnOfRules(present, added))
	}
	for name, c := range map[string]struct{ got, want string }{
		"the first denial":           {warnings(open(nil), pay), "Users that no rule allows lose their access to topic pay, because"},
		"a hidden setting":           {warnings(access.Rules{Settings: access.Settings{HiddenOpen: true}}, pay), "If allow.everyone.if.no.acl.found is true"},
		"an unread setting":          {warnings(access.Rules{Settings: access.Settings{Unread: "denied"}}, pay), "If allow.everyone.if.no.acl.found is true"},
		"a closed cluster":           {warnings(access.Rules{}, pay), ""},
		"below a prefix":             {warnings(open(prefix), pay), ""},
		"below all topics":           {warnings(open(rule(access.Allow, access.Literal, access.Any, access.Any)), prefix), ""},
		"below a denial":             {warnings(open(deny(access.Any, access.Any)), prefix), "A denial is stronger and stays in force"},
		"a prefix above a topic":     {warnings(open(pay), prefix), "Users that no rule allows lose their access to topics that begin with pay"},
		"the last rule":              {lastRule(open(nil), pay).Text, "Everyone gets access to topic pay"},
		"the last rule but a prefix": {lastRule(open(prefix), pay).Text, ""},
		"a host name":                {warnings(access.Rules{}, deny("pay", "app.example")), "A rule for the host app.example has no effect: brokers only compare IP addresses"},
		"a short IPv6 address":       {warnings(access.Rules{}, deny("pay", "fd00::a")), "A rule for the host fd00::a has no effect: brokers write this address as fd00:0:0:0:0:0:0:a."},
		"a range on old brokers":     {warnings(access.Rules{}, deny("pay", "10.0.0.0/8")), "A rule for the host 10.0.0.0/8 has no effect: these brokers do not match address ranges"},
		"a range on new brokers":     {warnings(access.Rules{Settings: access.Settings{Ranges: true}}, deny("pay", "10.0.0.0/8")), ""},
		"a star in a name":           {warnings(access.Rules{}, deny("pay*", access.Any)), "A rule for the topic pay* has no effect"},
		"a star in a quota": {
			AlterQuota{Of: access.Client{User: "*"}, Set: map[string]float64{"producer_byte_rate": 1}}.plan(nil).Cost(),
			"In a quota, * is no wildcard",
		},
	} {
		if !strings.HasPrefix(c.got, c.want) || c.want == "" && c.got != "" {
			t.Errorf("%s: %q, want %q", name, c.got, c.want)
		}
	}
}

func TestALoginIsNotPromisedWithoutTheConfigsOfABroker(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t)
	f.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, asked := range r.(*kmsg.DescribeConfigsRequest).Resources {
			resp.Resources = append(resp.Resources, kmsg.DescribeConfigsResponseResource{
				ResourceType: asked.ResourceType, ResourceName: asked.ResourceName, ErrorCode: kerr.ClusterAuthorizationFailed.Code,
			})
		}
		return resp, nil, true
	})
	done, err := carryOut(t.Context(), c, SetPassword{User: "ann", Password: "hunter2", Mechanisms: []string{"SCRAM-SHA-256"}})
	if want := "User ann has a password for SCRAM-SHA-256. kdrill could not read which mechanisms the brokers accept."; err != nil || done != want {
		t.Errorf("%q, %v", done, err)
	}
}

func TestThePlanOfAQuotaShowsTheLimitInForce(t *testing.T) {
	const rate = "producer_byte_rate"
	quota := func(of access.Client, value float64) access.Quota {
		return access.Quota{Client: of, Limits: map[string]float64{rate: value}}
	}
	ann, app, host := access.Client{User: "ann"}, access.Client{ClientID: "app"}, access.Client{IP: "10.0.0.1"}
	users := quota(access.Client{User: access.Default}, 1e6)
	hosts := access.Quota{Client: access.Client{IP: access.Default}, Limits: map[string]float64{"connection_creation_rate": 5}}
	set := map[string]float64{rate: 2e6}
	const inherited = "1.0 MB/s (quota of every other user)"

	for name, test := range map[string]struct {
		change        AlterQuota
		all           []access.Quota
		before, after string
		isOverridden  bool
	}{
		"no default":       {AlterQuota{Of: ann, Set: set}, []access.Quota{hosts}, "no limit", "2.0 MB/s", false},
		"a first quota":    {AlterQuota{Of: ann, Set: set}, []access.Quota{users}, inherited, "2.0 MB/s", false},
		"a deleted quota":  {AlterQuota{Of: ann, All: true}, []access.Quota{users, quota(ann, 2e6)}, "2.0 MB/s", inherited, false},
		"the default":      {AlterQuota{Of: users.Client, Remove: []string{rate}}, []access.Quota{users}, "1.0 MB/s", "no limit", false},
		"users rank first": {AlterQuota{Of: app, Set: set}, []access.Quota{users}, inherited, "2.0 MB/s, but 1.0 MB/s in force", true},
		"a client of a user": {
			AlterQuota{Of: access.Client{User: "ann", ClientID: "app"}, Set: set},
			[]access.Quota{users, quota(ann, 3e6)},
			"3.0 MB/s (quota of user ann)", "2.0 MB/s", false,
		},
		"an address": {
			AlterQuota{Of: host, Set: map[string]float64{"connection_creation_rate": 9}},
			[]access.Quota{hosts},
			"5/s (quota of every other address)", "9/s", false,
		},
	} {
		plan := test.change.plan(test.all)
		if len(plan.Changes) != 1 || plan.Changes[0].Before != test.before || plan.Changes[0].After != test.after {
			t.Errorf("%s: got %+v, want %s → %s", name, plan.Changes, test.before, test.after)
		}
		if strings.Contains(plan.Cost(), "takes precedence") != test.isOverridden {
			t.Errorf("%s: got %q, want a warning: %v", name, plan.Cost(), test.isOverridden)
		}
	}
}

func TestOnlyExistingQuotasAreRemoved(t *testing.T) {
	all := []access.Quota{{Limits: map[string]float64{"producer_byte_rate": 1}}}
	for want, o := range map[string]AlterQuota{
		"[producer_byte_rate] <nil>": {All: true}, "[] <nil>": {Remove: []string{"consumer_byte_rate"}},
		"there is no such quota": {Of: access.Client{User: "ann"}, All: true},
	} {
		checkSentence(t, want, fmt.Sprint(o.removals(all)), want)
	}
}

func TestANewUserGetsEachMechanism(t *testing.T) {
	s := newScene(t)
	run(SetPassword{User: "ann", Password: "x"})(s)
	accounts, err := s.client.Accounts(t.Context())
	if err != nil || len(accounts) != 1 {
		t.Fatalf("got %+v and %v, want one user", accounts, err)
	}

	var got []string
	for _, c := range accounts[0].Credentials {
		got = append(got, c.Mechanism)
	}
	slices.Sort(got)
	if want := []string{"SCRAM-SHA-256", "SCRAM-SHA-512"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAUserWhoCannotLogInGetsAWarning(t *testing.T) {
	t.Parallel()
	plan := newScene(t).plan(SetPassword{User: "zoë", Password: "x"})
	checkSentence(t, "zoë", remarksOf(plan), "The user cannot log in")
}
