package operate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/access"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/testkit/parallel"
)

func ruleFor(principal string, on access.Targets) AddACLs {
	on.Pattern = access.Literal
	return AddACLs{Options: access.Options{Allowed: []string{principal}, Targets: on}}
}

// Servers accept these changes, but they cannot work. The plan refuses them or warns.
func TestChangesThatCannotWork(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	orders := access.Targets{Topics: justOrders}
	denial := AddACLs{Options: access.Options{
		Denied: []string{"User:bob"}, Targets: access.Targets{Topics: []string{"*"}, Pattern: access.Literal},
	}}
	anywhere := ruleFor("User:ann", orders)
	anywhere.AllowHosts = []string{"0.0.0.0"}
	compact := map[string]string{"cleanup.policy": "compact"}
	run(denial, CreateTopic{Topic: "prices", Partitions: 1, Configs: compact}, CreateZnode{Path: "/a"}, CreateZnode{Path: "/a/b"})(s)
	s.join()
	for _, c := range []struct {
		operation any
		want      string
	}{
		{ruleFor("user:ann", orders), "write User:ann"},
		{ruleFor("User: ann", orders), "write User:ann"},
		{ruleFor("Users:ann", orders), "clients have the type User"},
		{ruleFor("User:svc-*", orders), "* is only a wildcard as the whole name"},
		{ruleFor("User:ann,User:eve", orders), "for one name"},
		{ruleFor("User:anonymous", orders), "User:ANONYMOUS, in capitals"},
		{ruleFor("User:CN=ann, O=shop", orders), "without spaces"},
		{ruleFor("User:ann", access.Targets{Topics: []string{"orders,prices"}}), "repeat --topic"},
		{ruleFor("User:ann", access.Targets{Groups: []string{"billing-*"}}), "--resource-pattern-type prefixed"},
		{ruleFor("User:ann", access.Targets{Users: []string{"eve"}}), "the whole principal, User:eve"},
		{ruleFor("User:bob", orders), "A denial is stronger and stays in force: User:bob may not do everything with all topics"},
		{anywhere, "no client has this address"},
		{SetPassword{User: "User:ann", Password: "x"}, "no effect on the user ann"},
		{AlterQuota{Of: access.Client{User: "user:ann"}, Set: limitAnn(1).Set}, "no effect on the user ann"},
		{AlterQuota{Of: limitAnn(1).Of, Set: limitAnn(1).Set, Remove: []string{"producer_byte_rate"}}, "both set and deleted"},
		{AlterConfigs{Topic: "orders", Set: compact, Unset: []string{"cleanup.policy"}}, "both set and deleted"},
		{AlterConfigs{Topic: "prices", Set: retain("1h").Set}, "retention.ms has no effect while cleanup.policy is compact"},
		{AlterConfigs{Topic: "orders", Set: map[string]string{"min.compaction.lag.ms": "1h"}}, "it needs compact"},
		{CreateTopic{Topic: "copy", Like: "prices", Configs: retain("1h").Set}, "retention.ms has no effect"},
		{AlterConfigs{Topic: "orders", Set: map[string]string{"max.message.bytes": "20"}}, "reject all writes with max.message.bytes 20"},
		{AlterConfigs{Topic: "orders", Set: map[string]string{minInSync: "4"}}, "the partitions have only 1 replica"},
		{CreateTopic{Topic: "thin", ReplicationFactor: 1, Configs: map[string]string{minInSync: "2"}}, "min.insync.replicas 2 acts as 1"},
		{TruncateTopics{Topics: []string{"prices"}}, "Topic prices is compacted: kdrill sets cleanup.policy"},
		{RemoveMembers{Group: "billing", Members: []string{""}}, "has no member"},
		{DeleteZnode{Path: "/a", Version: 7, Recursive: true}, "has changed since"},
	} {
		plan, err := s.preview(c.operation)
		if got := fmt.Sprint(plan.Cost(), err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s, want %s", c.operation, got, c.want)
		}
	}
	for _, sound := range []any{
		ruleFor("User:CN=Ann Lee,O=shop", orders), ruleFor("User:*", access.Targets{Groups: []string{"*"}}), retain("1h"),
		DeleteZnode{Path: "/a", Version: znodes.AnyVersion, Recursive: true},
	} {
		if cost := s.plan(sound).Cost(); strings.Contains(cost, "effect") || strings.Contains(cost, "denial") {
			t.Errorf("%+v: %s", sound, cost)
		}
	}
}

func TestDisabledDeletionIsRefusedInThePlan(t *testing.T) {
	for roles, refused := range map[string]bool{"": true, "broker,controller": true, "broker": false} {
		s := newScene(t)
		answer(s, kmsg.DescribeConfigs, func(resp *kmsg.DescribeConfigsResponse) {
			resp.Resources = []kmsg.DescribeConfigsResponseResource{{Configs: []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: "delete.topic.enable", Value: new("false")}, {Name: "process.roles", Value: &roles},
			}}}
		})
		if _, err := s.preview(DeleteTopics{Topics: justOrders}); strings.Contains(fmt.Sprint(err), "deletes no topics") != refused {
			t.Errorf("with the roles %q: %v", roles, err)
		}
	}
}
