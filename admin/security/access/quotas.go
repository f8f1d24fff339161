package access

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Default stands for all users, client ids or addresses without a quota of their own, as in Apache's tools.
const Default = "<default>"

// Client is what a quota applies to: a user, a client id or both, or an address. An empty field is not part of it.
type Client struct {
	User     string `json:"user,omitempty"`      // the user to which it applies
	ClientID string `json:"client_id,omitempty"` // the client.id to which it applies
	IP       string `json:"ip,omitempty"`        // the address to which it applies
}

// Quota has the limits of a client on each broker.
type Quota struct {
	Client
	Limits map[string]float64 `json:"limits"` // the value of each limit, such as producer_byte_rate
}

// Limit is a kind of limit.
type Limit struct {
	Name  string // as in Kafka
	Title string // the heading of its column
	Of    string // what it limits
	IP    bool   // it applies to addresses, the others to users and client ids
	Words func(float64) string
	parse func(string) (float64, error)
}

// Limits are all kinds of limits.
var Limits = []Limit{
	{Name: "producer_byte_rate", Title: "write", Of: "the data that it writes", Words: bytesPerSecond, parse: parseBytes},
	{Name: "consumer_byte_rate", Title: "read", Of: "the data that it reads", Words: bytesPerSecond, parse: parseBytes},
	{
		Name: "request_percentage", Title: "busy", Of: "the time that its requests keep threads busy; 100 % is one thread",
		Words: human.Percent[float64], parse: parsePercent,
	},
	{Name: "controller_mutation_rate", Title: "changes", Of: "the partitions that it creates or deletes", Words: perSecond, parse: parseRate},
	{Name: "connection_creation_rate", Title: "connections", Of: "the new connections", IP: true, Words: perSecond, parse: parseRate},
}

func bytesPerSecond(n float64) string { return human.Bytes(int64(n)) + "/s" }
func perSecond(n float64) string      { return strconv.FormatFloat(n, 'f', -1, 64) + "/s" }

func parseBytes(text string) (float64, error) {
	n, err := human.ParseBytes(strings.TrimSuffix(text, "/s"))
	return float64(n), err
}

func parsePercent(text string) (float64, error) { return parseRate(strings.TrimSuffix(text, "%")) }

func parseRate(text string) (float64, error) {
	n, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(text, "/s")), 64)
	if err != nil || !(n >= 0 && n < 1e15) {
		return 0, fmt.Errorf("%q is not a rate: write 10", text)
	}
	return n, nil
}

// FindLimit returns a kind of limit by its name in Kafka.
func FindLimit(name string) (Limit, error) {
	var names []string
	for _, l := range Limits {
		if l.Name == name {
			return l, nil
		}
		names = append(names, l.Name)
	}
	return Limit{}, fmt.Errorf("there is no limit %q: write %s", name, strings.Join(names, ", "))
}

// LimitWords returns the value of a limit with its unit. A newer Kafka may have limits without one here.
func LimitWords(name string, value float64) string {
	if l, err := FindLimit(name); err == nil {
		return l.Words(value)
	}
	return strconv.FormatFloat(value, 'f', -1, 64)
}

// ParseLimit parses NAME=VALUE, such as producer_byte_rate=1MB.
func ParseLimit(text string) (name string, value float64, err error) {
	name, amount, ok := strings.Cut(text, "=")
	if !ok {
		return "", 0, fmt.Errorf("%q: write producer_byte_rate=1MB", text)
	}
	l, err := FindLimit(strings.TrimSpace(name))
	if err != nil {
		return "", 0, err
	}
	if value, err = l.parse(strings.TrimSpace(amount)); err == nil && value == 0 {
		err = errors.New("the limit is 0: delete it to remove it, or choose a greater one")
	}
	if err != nil {
		return "", 0, fmt.Errorf("%s: %w", l.Name, err)
	}
	return l.Name, value, nil
}

// Check returns what is wrong with a client, and with a limit for it if name is not empty.
func (c Client) Check(name string) error {
	switch {
	case c == Client{}:
		return errors.New("name the user, the client id or the address")
	case c.IP != "" && c.User+c.ClientID != "":
		return errors.New("a quota for an address cannot name a user or a client id")
	}
	if l, err := FindLimit(name); name != "" && (err != nil || l.IP != (c.IP != "")) {
		return fmt.Errorf("%s does not apply to %s", name, c)
	}
	return nil
}

// String returns the client in words.
func (c Client) String() string {
	var words []string
	for _, part := range []struct{ kind, name, others string }{
		{"user ", c.User, "every other user"}, {"client id ", c.ClientID, "every other client id"}, {"address ", c.IP, "every other address"},
	} {
		switch part.name {
		case "":
		case Default:
			words = append(words, part.others)
		default:
			words = append(words, part.kind+part.name)
		}
	}
	return strings.Join(words, ", ")
}

// Flags adds the client to a command line, with the options of kafka-configs.
func (c Client) Flags(line shell.Line) shell.Line {
	for _, part := range []struct{ flag, name string }{{"--user", c.User}, {"--client", c.ClientID}, {"--ip", c.IP}} {
		switch part.name {
		case "":
		case Default:
			line = line.Add(part.flag + "-defaults")
		default:
			line = line.With(part.flag, part.name)
		}
	}
	return line
}

// The types of a client's parts in the protocol.
const (
	userEntity   = "user"
	clientEntity = "client-id"
	ipEntity     = "ip"
)

// QuotasIn returns the quotas of a response, sorted by client.
func QuotasIn(resp *kmsg.DescribeClientQuotasResponse) []Quota {
	var all []Quota
	for _, entry := range resp.Entries {
		q := Quota{Limits: map[string]float64{}}
		for _, e := range entry.Entity {
			name := Default
			if e.Name != nil {
				name = *e.Name
			}
			switch e.Type {
			case userEntity:
				q.User = name
			case clientEntity:
				q.ClientID = name
			case ipEntity:
				q.IP = name
			}
		}
		for _, v := range entry.Values {
			q.Limits[v.Key] = v.Value
		}
		all = append(all, q)
	}
	slices.SortFunc(all, func(a, b Quota) int {
		return cmp.Or(cmp.Compare(a.IP, b.IP), cmp.Compare(a.User, b.User), cmp.Compare(a.ClientID, b.ClientID))
	})
	return all
}

// QuotaChange returns the request to set and remove limits of a client.
func QuotaChange(of Client, set map[string]float64, remove []string) kmsg.Request {
	entry := kmsg.NewAlterClientQuotasRequestEntry()
	for _, part := range []struct{ kind, name string }{{userEntity, of.User}, {clientEntity, of.ClientID}, {ipEntity, of.IP}} {
		if part.name == "" {
			continue
		}
		e := kmsg.NewAlterClientQuotasRequestEntryEntity()
		if e.Type = part.kind; part.name != Default {
			e.Name = &part.name
		}
		entry.Entity = append(entry.Entity, e)
	}
	for name, value := range set {
		op := kmsg.NewAlterClientQuotasRequestEntryOp()
		op.Key, op.Value = name, value
		entry.Ops = append(entry.Ops, op)
	}
	for _, name := range remove {
		op := kmsg.NewAlterClientQuotasRequestEntryOp()
		op.Key, op.Remove = name, true
		entry.Ops = append(entry.Ops, op)
	}
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Entries = append(req.Entries, entry)
	return req
}

// Precedence returns the owners of the quotas that can limit a client. The first one with a limit sets it: quotas for users are more
// specific than those for client ids. Every connection has a user and a client id: one that is not named stands for any without a quota
// of its own.
func (c Client) Precedence() []Client {
	if c.IP != "" {
		return []Client{{IP: c.IP}, {IP: Default}}
	}

	var order []Client
	id := cmp.Or(c.ClientID, Default)
	for _, user := range []string{cmp.Or(c.User, Default), Default, ""} {
		order = append(order, Client{User: user, ClientID: id}, Client{User: user, ClientID: Default}, Client{User: user})
	}
	return order
}

// Effective returns the quota that limits a client, nil for none.
func Effective(all []Quota, of Client, limit string) *Quota {
	for _, c := range of.Precedence() {
		for i := range all {
			if _, has := all[i].Limits[limit]; has && all[i].Client == c {
				return &all[i]
			}
		}
	}
	return nil
}

// DescribeOverridden returns a limit of a client, and the one that is in force because its quota takes precedence.
func DescribeOverridden(name string, own, inForce float64) string {
	return LimitWords(name, own) + ", but " + LimitWords(name, inForce) + " in force"
}

// DescribeThrottle names the quotas for some limits that delay the requests of this program, which is the client self. all may be unknown.
func DescribeThrottle(delay time.Duration, self Client, all []Quota, limits ...string) string {
	var reasons []string
	for _, limit := range limits {
		if q := Effective(all, self, limit); q != nil {
			reasons = append(reasons, fmt.Sprintf("%s of %s is %s", limit, q.Client, LimitWords(limit, q.Limits[limit])))
		}
	}

	text := "throttled: the brokers delay requests of kdrill by up to " + human.Seconds(delay)
	if len(reasons) > 0 {
		return text + ", because " + human.And(reasons)
	}
	show := self.Flags(shell.Command("kdrill quotas"))
	return fmt.Sprintf("%s, because of a quota for %s: %s shows it", text, strings.Join(limits, " or "), show)
}
