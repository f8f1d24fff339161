package kclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/optional"
	"kdrill/admin/security/access"
)

// ArbitraryName stands for the resources that no access rule names.
const ArbitraryName = "kdrill-permission-check"

// visibilityLasts limits the reads of access rules, and the denials that brokers log.
const visibilityLasts = 5 * time.Minute

// topicVisibility is the result of a search for hidden topics.
type topicVisibility struct {
	hiddenBy string // see [admin.Snapshot.HiddenBy]
	at       time.Time
}

// CheckHidden corrects the guess of [Client.Hidden] by evidence about topics. hiddenBy names an access rule that hides some, or is "".
//
// The rights on the cluster prove nothing about topics: one rule can hide a topic from an administrator. Metadata omits such a topic
// from its list, but refuses a request for its name, whether or not it exists. All names that match the same rules get the same
// decision, so one name for each pattern covers them all. Log directories would miss a topic whose brokers are down.
func (c *Client) CheckHidden(ctx context.Context, guess []string) (kinds []string, hiddenBy string) {
	if slices.Contains(guess, admin.HiddenGroups) { // the user may not read the rules either
		return guess, ""
	}

	known := c.visibility.Load()
	if known == nil || time.Since(known.at) > visibilityLasts {
		hiddenBy, err := c.findHiddenTopics(ctx)
		if errors.Is(err, kerr.ClusterAuthorizationFailed) { // brokers before 2.8 do not report the user's rights
			return []string{admin.HiddenGroups, admin.HiddenTopics}, ""
		}
		if _, isOff := errors.AsType[*optional.OffError](err); err != nil && (!isOff || guess != nil) {
			return guess, ""
		}
		known = &topicVisibility{hiddenBy, time.Now()}
		c.visibility.Store(known)
	}
	if known.hiddenBy == "" {
		return nil, ""
	}
	return []string{admin.HiddenTopics}, known.hiddenBy
}

// rulesOfTopics returns the rules that apply to the list of topics. While only one broker has responded to a command, the list comes
// from that broker, so it does not matter whether another one has an authorizer.
func (c *Client) rulesOfTopics(ctx context.Context) ([]access.Rule, error) {
	addrs, _ := c.addrs()
	if addrs = slices.DeleteFunc(addrs, func(addr string) bool { return !c.hasResponded(addr) }); len(addrs) == 1 && c.dialed != nil {
		a := c.askFirst(ctx, addrs, false, func() kmsg.Request { return describeACLs(kmsg.ACLResourceTypeTopic) }, Answered)
		if a.err == nil || Refused(a.err) {
			return rulesIn(a.resp, a.err)
		}
	}
	return c.ACLsOfType(ctx, kmsg.ACLResourceTypeTopic)
}

func (c *Client) findHiddenTopics(ctx context.Context) (hiddenBy string, err error) {
	rules, err := c.rulesOfTopics(ctx)
	if err != nil {
		return "", err
	}
	patterns := ExampleNames(rules)
	names := append([]string{ArbitraryName}, slices.Sorted(maps.Keys(patterns))...)

	// Brokers log each refused name, so the requests begin small.
	for size := 1; len(names) > 0; size *= 4 {
		some := names[:min(size, len(names))]
		names = names[len(some):]
		resp, err := c.AskAny(ctx, func() kmsg.Request { return metadataOf(some) }, func(kmsg.Response) error { return nil })
		if err != nil {
			return "", err
		}
		switch refused := firstRefusedTopic(resp.(*kmsg.MetadataResponse)); refused {
		case "":
		case ArbitraryName:
			return "you may not describe all topics (" + Grant("Describe", "--topic", "*") + ")", nil
		default:
			return fmt.Sprintf("the access rules for %s exclude you (kdrill acls lists them)", patterns[refused]), nil
		}
	}
	return "", nil
}

func firstRefusedTopic(resp *kmsg.MetadataResponse) string {
	for _, t := range resp.Topics {
		if t.ErrorCode == kerr.TopicAuthorizationFailed.Code {
			return orEmpty(t.Topic)
		}
	}
	return ""
}

// ExampleNames returns the words for each pattern in some rules, by a name that matches it.
func ExampleNames(rules []access.Rule) map[string]string {
	patterns := map[string]string{}
	for _, r := range rules {
		switch {
		case r.Pattern == access.Prefixed:
			patterns[r.Name+ArbitraryName] = "the prefix " + r.Name
		case r.Name != access.Any:
			patterns[r.Name] = r.Name
		}
	}
	return patterns
}
