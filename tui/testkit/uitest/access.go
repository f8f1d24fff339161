package uitest

import (
	"slices"

	"kdrill/admin/inspect"
	"kdrill/admin/security/access"
)

// rules are the access rules of the fixture.
var rules = access.Rules{
	List: []access.Rule{
		{Principal: "User:billing", Host: access.Any, Permission: access.Allow, Operation: access.Read, Resource: access.Resource{Type: access.Group, Name: "billing", Pattern: access.Literal}},
		{Principal: "User:ann", Host: access.Any, Permission: access.Allow, Operation: access.Read, Resource: access.Resource{Type: access.Topic, Name: "orders", Pattern: access.Literal}},
		{Principal: "User:ann", Host: "10.0.0.7", Permission: access.Deny, Operation: access.All, Resource: access.Resource{Type: access.Topic, Name: "orders", Pattern: access.Literal}},
		{Principal: "User:billing", Host: access.Any, Permission: access.Allow, Operation: access.Read, Resource: access.Resource{Type: access.Topic, Name: "orders", Pattern: access.Literal}},
		{Principal: "User:CN=shop,OU=web,O=Example", Host: access.Any, Permission: access.Allow, Operation: access.Write, Resource: access.Resource{Type: access.Topic, Name: "shop.", Pattern: access.Prefixed}},
	},
	Settings: access.Settings{HiddenUsers: true},
}

// AccessRules returns the access rules of the fixture.
func AccessRules() []access.Rule { return slices.Clone(rules.List) }

func acls(page inspect.ACLs) *inspect.List { return page.List(rules.List) }

func permissions() *inspect.List { return inspect.Access{Principal: "User:ann"}.List(rules) }

func users() *inspect.List {
	sha256, sha512 := access.Credential{Mechanism: "SCRAM-SHA-256", Iterations: 4096}, access.Credential{Mechanism: "SCRAM-SHA-512", Iterations: 8192}
	return inspect.Users{}.List([]access.Account{{User: "ann", Credentials: []access.Credential{sha256, sha512}}, {User: "billing", Credentials: []access.Credential{sha512}}})
}

func quotas() *inspect.List {
	return inspect.Quotas{}.List([]access.Quota{
		{Client: access.Client{User: access.Default}, Limits: map[string]float64{"producer_byte_rate": 1e6, "consumer_byte_rate": 5e6}},
		{Client: access.Client{User: "ann", ClientID: "report"}, Limits: map[string]float64{"consumer_byte_rate": 2.5e6, "request_percentage": 50}},
		{Client: access.Client{IP: "10.0.0.7"}, Limits: map[string]float64{"connection_creation_rate": 10}},
	})
}
