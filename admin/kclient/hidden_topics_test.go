package kclient

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/security/access"
)

// hidingTopics returns a client of brokers that have a rule for the topics pay*, and refuse the names with a prefix.
func hidingTopics(t *testing.T, rulesError int16, prefix string) *Client {
	t.Helper()
	fake := newFake(t, kfake.NumBrokers(1))
	fake.ControlKey(int16(kmsg.DescribeACLs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeACLsResponse)
		resp.ErrorCode = rulesError
		resp.Resources = []kmsg.DescribeACLsResponseResource{{
			ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "pay", ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed,
			ACLs: make([]kmsg.DescribeACLsResponseResourceACL, 1),
		}}
		return resp, nil, true
	})
	fake.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		asked := r.(*kmsg.MetadataRequest).Topics
		if len(asked) == 0 || !strings.HasPrefix(orEmpty(asked[0].Topic), prefix) {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.MetadataResponse)
		resp.Topics = []kmsg.MetadataResponseTopic{{Topic: asked[0].Topic, ErrorCode: kerr.TopicAuthorizationFailed.Code}}
		return resp, nil, true
	})
	return clientOf(t, Config{Bootstrap: fake.ListenAddrs(), Deadline: time.Minute})
}

func TestHiddenTopicsAreFoundByEvidence(t *testing.T) {
	t.Parallel()
	const none = "no such prefix"
	topics, both := []string{admin.HiddenTopics}, []string{admin.HiddenGroups, admin.HiddenTopics}
	for name, c := range map[string]struct {
		guess      []string
		rulesError int16
		refused    string
		want       []string
		reason     string
	}{
		"a wrong guess":           {topics, 0, none, nil, ""},
		"one pattern":             {nil, 0, "pay", topics, "the access rules for the prefix pay exclude you"},
		"all other topics":        {nil, 0, ArbitraryName, topics, "you may not describe all topics"},
		"no right on the cluster": {both, 0, none, both, ""},
		"refused rules":           {nil, kerr.ClusterAuthorizationFailed.Code, none, both, ""},
		"no authorizer":           {topics, kerr.SecurityDisabled.Code, none, topics, ""},
	} {
		got, reason := hidingTopics(t, c.rulesError, c.refused).CheckHidden(t.Context(), c.guess)
		if fmt.Sprint(got) != fmt.Sprint(c.want) || !strings.HasPrefix(reason, c.reason) {
			t.Errorf("%s: got %v and %q, want %v and %q", name, got, reason, c.want, c.reason)
		}
	}
}

func TestAnOldSearchForHiddenTopicsIsRepeated(t *testing.T) {
	t.Parallel()
	c := hidingTopics(t, 0, "pay")
	for age, want := range map[time.Duration]bool{0: false, 2 * visibilityLasts: true} {
		c.visibility.Store(&topicVisibility{at: time.Now().Add(-age)})
		if got, _ := c.CheckHidden(t.Context(), nil); (got != nil) != want {
			t.Errorf("after %v: got %v, want hidden topics: %t", age, got, want)
		}
	}
}

func TestAFailedSearchForHiddenTopicsIsNoEvidence(t *testing.T) {
	t.Parallel()
	c := hidingTopics(t, kerr.InvalidRequest.Code, "pay")
	if c.CheckHidden(t.Context(), nil); c.visibility.Load() != nil {
		t.Error("the failure is remembered as a result")
	}
}

func TestEachPatternOfTheRulesHasAnExample(t *testing.T) {
	rule := func(name, pattern string) access.Rule {
		return access.Rule{Resource: access.Resource{Name: name, Pattern: pattern}}
	}
	got := ExampleNames([]access.Rule{rule("orders", access.Literal), rule(access.Any, access.Literal), rule("pay", access.Prefixed)})
	if want := map[string]string{"orders": "orders", "pay" + ArbitraryName: "the prefix pay"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
