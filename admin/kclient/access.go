package kclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/access"
)

// ACLs reads all rules, sorted by resource.
func (c *Client) ACLs(ctx context.Context) ([]access.Rule, error) {
	return c.ACLsOfType(ctx, kmsg.ACLResourceTypeAny)
}

// ACLsOfType reads the rules for one type of resource, sorted by resource.
func (c *Client) ACLsOfType(ctx context.Context, resourceType kmsg.ACLResourceType) ([]access.Rule, error) {
	return rulesIn(c.AskAny(ctx, func() kmsg.Request { return describeACLs(resourceType) }, Answered))
}

func describeACLs(resourceType kmsg.ACLResourceType) kmsg.Request {
	req := kmsg.NewPtrDescribeACLsRequest()
	req.ResourceType = resourceType
	req.ResourcePatternType = kmsg.ACLResourcePatternTypeAny
	req.Operation = kmsg.ACLOperationAny
	req.PermissionType = kmsg.ACLPermissionTypeAny
	return req
}

func rulesIn(resp kmsg.Response, err error) ([]access.Rule, error) {
	if err != nil {
		return nil, access.Explain(err)
	}
	return access.RulesIn(resp.(*kmsg.DescribeACLsResponse)), nil
}

// AccessRules reads the ACLs and the authorizer's settings. Settings that cannot be read are unknown.
func (c *Client) AccessRules(ctx context.Context) (access.Rules, error) {
	list, err := c.ACLs(ctx)
	if err != nil {
		return access.Rules{}, err
	}
	s := c.authorizerSettings(ctx)
	s.Ranges, err = c.matchesRanges(ctx)
	return access.Rules{List: list, Settings: s}, err
}

// rangesLevel is the level of metadata.version 4.4-IV1, which introduced address ranges.
const rangesLevel = 32

// matchesRanges reports whether the brokers' release knows address ranges. Older ones store them without effect.
func (c *Client) matchesRanges(ctx context.Context) (bool, error) {
	resp, err := c.AskAny(ctx, APIVersions, Answered)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(resp.(*kmsg.ApiVersionsResponse).SupportedFeatures, func(f kmsg.ApiVersionsResponseSupportedFeature) bool {
		return f.Name == "metadata.version" && f.MaxVersion >= rangesLevel
	}), nil
}

const (
	superUsersConfig    = "super.users"
	allowEveryoneConfig = "allow.everyone.if.no.acl.found"
)

// authorizerSettings reads the authorizer's settings from the first broker that answers.
func (c *Client) authorizerSettings(ctx context.Context) access.Settings {
	m, err := c.Brokers(ctx)
	if err != nil {
		return access.Settings{Unread: err.Error()}
	}
	err = errors.New("no broker answers")
	for _, b := range m.Brokers {
		var s access.Settings
		if s, err = c.authorizerSettingsOf(ctx, b.NodeID); err == nil {
			return s
		}
	}
	if Denied(err) {
		return access.Settings{Unread: "you may not read the brokers' configs"}
	}
	return access.Settings{Unread: fmt.Sprintf("the brokers' configs are unknown (%s)", Plain(err))}
}

func (c *Client) authorizerSettingsOf(ctx context.Context, broker int32) (s access.Settings, err error) {
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType = kmsg.ConfigResourceTypeBroker
	resource.ResourceName = strconv.Itoa(int(broker))
	resource.ConfigNames = []string{superUsersConfig, allowEveryoneConfig}
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = append(req.Resources, resource)
	resp, err := c.Ask(ctx, c.Addr(broker), req)
	if err != nil {
		return s, err
	}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		if err := ProtocolError(r.ErrorCode, r.ErrorMessage); err != nil {
			return s, err
		}
		for _, config := range r.Configs {
			setAuthorizerConfig(&s, config.Name, config.Value)
		}
	}
	return s, nil
}

// setAuthorizerConfig takes a nil value for one that the broker hides.
func setAuthorizerConfig(s *access.Settings, name string, value *string) {
	switch {
	case name == superUsersConfig && value == nil:
		s.HiddenUsers = true
	case name == superUsersConfig:
		for user := range strings.SplitSeq(*value, ";") {
			s.SuperUsers = append(s.SuperUsers, strings.TrimSpace(user))
		}
	case name == allowEveryoneConfig && value == nil:
		s.HiddenOpen = true
	case name == allowEveryoneConfig:
		s.Open, _ = strconv.ParseBool(strings.TrimSpace(*value))
	}
}

// Quotas reads all quotas, sorted by client.
func (c *Client) Quotas(ctx context.Context) ([]access.Quota, error) {
	resp, err := c.AskAny(ctx, func() kmsg.Request { return kmsg.NewPtrDescribeClientQuotasRequest() }, Answered)
	if err != nil {
		return nil, err
	}
	return access.QuotasIn(resp.(*kmsg.DescribeClientQuotasResponse)), nil
}

// DescribeThrottle names the quota that delays the requests of this client, or returns "" if none does. The user may be unknown.
func (c *Client) DescribeThrottle(ctx context.Context, user string) string {
	delay := c.Throttled()
	if delay == 0 {
		return ""
	}
	return c.describeThrottle(ctx, user, delay, "request_percentage")
}

// DescribeFetchThrottle names the quota by which a broker has delayed a fetch. The response does not say which of two limits that was.
func (c *Client) DescribeFetchThrottle(ctx context.Context, user string, delay time.Duration) string {
	return c.describeThrottle(ctx, user, delay, "consumer_byte_rate", "request_percentage")
}

func (c *Client) describeThrottle(ctx context.Context, user string, delay time.Duration, limits ...string) string {
	self := access.Client{User: cmp.Or(user, "ANONYMOUS"), ClientID: c.cfg.ClientID()}
	all, _ := c.Quotas(ctx) // without them, the text names the command that shows them
	return access.DescribeThrottle(delay, self, all, limits...)
}

// Accounts reads all users with SCRAM credentials, sorted by name.
func (c *Client) Accounts(ctx context.Context) ([]access.Account, error) {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
		req.Users = []kmsg.DescribeUserSCRAMCredentialsRequestUser{} // Apache's brokers do not answer if they deny a request with null
		return req
	}, Answered)
	if err != nil {
		return nil, err
	}
	var all []access.Account
	for _, r := range resp.(*kmsg.DescribeUserSCRAMCredentialsResponse).Results {
		if err := ProtocolError(r.ErrorCode, r.ErrorMessage); err != nil {
			return nil, fmt.Errorf("read user %s: %w", r.User, err)
		}
		all = append(all, access.AccountIn(r))
	}
	slices.SortFunc(all, func(a, b access.Account) int { return cmp.Compare(a.User, b.User) })
	return all, nil
}
