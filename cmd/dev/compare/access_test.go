package compare

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/need"
)

// The authorizers of each mode.
const (
	aclAuthorizer      = "kafka.security.authorizer.AclAuthorizer"
	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

// TestAccess administers access to clusters of each kind, and compares kdrill's judgement of random rules with that of the brokers.
func TestAccess(t *testing.T) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) { guarded(&local{stage.New(t)}, aclAuthorizer, false) })
	t.Run("embedded KRaft", func(t *testing.T) { guarded(&local{stage.New(t)}, standardAuthorizer, false, "--mode", "kraft") })
	t.Run("3.9 with ZooKeeper", func(t *testing.T) { guarded(prepare(t, need.Kafka3), aclAuthorizer, true, "--engine", "apache") })
	t.Run("4", func(t *testing.T) { guarded(prepare(t, need.Kafka4), standardAuthorizer, false, "--engine", "apache") })
}

// guarded starts a broker with an authorizer. Programs without a login may do everything; ann, bob and others log in at another port.
func guarded(c *local, authorizer string, open bool, upArgs ...string) {
	c.T.Helper()
	ports := freeport.Find(c.T, 2)
	login := fmt.Sprintf("127.0.0.1:%d", ports[1])
	args := append([]string{"up", "--timeout", longTimeout.String(), "--brokers", "1", "--coordinators", "1", "--port", fmt.Sprint(ports[0])}, upArgs...)
	roles := []string{"broker"}
	if authorizer == standardAuthorizer {
		roles = append(roles, "controller")
	}
	for _, role := range roles {
		args = append(args, "--set", role+".authorizer.class.name="+authorizer, "--set", role+".super.users=User:ANONYMOUS")
		if open {
			args = append(args, "--set", role+".allow.everyone.if.no.acl.found=true")
		}
	}
	const module = "org.apache.kafka.common.security."
	c.Run(append(args, "--set", "broker.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
		"--set", fmt.Sprintf("broker.listeners=PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://%s", ports[0], login),
		"--set", "broker.listener.name.sasl_plaintext.plain.sasl.jaas.config="+module+`plain.PlainLoginModule required user_ann="secret";`,
		"--set", "broker.listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config="+module+"scram.ScramLoginModule required;")...)
	c.users(login)
	c.quotas()
	c.ranges(login)
	c.judges(login, open)
}

// ranges compares kdrill's judgement of a rule for an address range with that of the broker. Only Kafka 4.4 matches ranges.
func (c *local) ranges(login string) {
	c.T.Helper()
	ann, err := kgo.NewClient(kgo.SeedBrokers(login), kgo.SASL(plain.Auth{User: "ann", Pass: "secret"}.AsMechanism()))
	if err != nil {
		c.T.Fatal(err)
	}
	defer ann.Close()
	sees := func() bool {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{{Topic: new("ranged")}}
		resp, err := ann.SeedBrokers()[0].Request(c.T.Context(), req)
		if err != nil {
			c.T.Fatal(err)
		}
		return resp.(*kmsg.MetadataResponse).Topics[0].ErrorCode != kerr.TopicAuthorizationFailed.Code
	}
	_, added, _ := c.Try("acl", "add", "--allow-principal", "ann", "--allow-host", "127.0.0.0/8", "--topic", "ranged", "--yes")
	eventually(c.T, "the broker has the range", func() bool { return strings.Contains(c.Run("acls"), "127.0.0.0/8") })
	out, _, _ := c.Try("acl", "check", "--principal", "ann", "--host", "127.0.0.1", "--operation", "Describe", "--topic", "ranged")
	judged := strings.HasPrefix(out, "yes")
	if judged == strings.Contains(added, "has no effect") {
		c.T.Errorf("%s%s", added, out)
	}
	eventually(c.T, "the broker agrees with "+out, func() bool { return sees() == judged })
	c.Run("acl", "delete", "--principal", "ann", "--yes")
	eventually(c.T, "the rules are deleted", func() bool { return c.Run("acls", "-o", "json") == "[]\n" })
}

// users creates a user, changes its password and deletes it.
func (c *local) users(login string) {
	c.T.Helper()
	file := filepath.Join(c.T.TempDir(), "password")
	set := func(password string) {
		if err := os.WriteFile(file, []byte(password+"\n"), 0o600); err != nil {
			c.T.Fatal(err)
		}
		c.Run("user", "set", "carl", "--password-file", file)
	}
	letsIn := func(password string) bool {
		client, err := kgo.NewClient(kgo.SeedBrokers(login), kgo.SASL(scram.Auth{User: "carl", Pass: password}.AsSha256Mechanism()))
		if err != nil {
			c.T.Fatal(err)
		}
		defer client.Close()
		ctx, cancel := context.WithTimeout(c.T.Context(), longTimeout)
		defer cancel()
		_, err = client.SeedBrokers()[0].Request(ctx, kmsg.NewPtrMetadataRequest())
		if err != nil && !errors.Is(err, kerr.SaslAuthenticationFailed) {
			c.T.Fatal(err)
		}
		return err == nil
	}
	set("größer")
	eventually(c.T, "carl can log in", func() bool { return letsIn("größer") })
	eventually(c.T, "carl has both mechanisms", func() bool {
		return strings.Contains(c.Run("users"), "carl  SCRAM-SHA-256, SCRAM-SHA-512       4,096")
	})
	set("second")
	eventually(c.T, "the new password is valid", func() bool { return letsIn("second") })
	if letsIn("größer") {
		c.T.Error("the old password is still valid")
	}
	c.Run("user", "delete", "carl")
	eventually(c.T, "carl cannot log in any more", func() bool { return !letsIn("second") })
}

// quotas sets, lists and deletes quotas of each kind.
func (c *local) quotas() {
	c.T.Helper()
	shows := func(want string, args ...string) {
		c.T.Helper()
		eventually(c.T, want, func() bool {
			return strings.Contains(strings.Join(strings.Fields(c.Run(append([]string{"quotas"}, args...)...)), " "), want)
		})
	}
	// the quota of other users applies to kdrill, too, so it must be generous
	c.Run("quota", "set", "--user-defaults", "--add-config", "producer_byte_rate=1MB,request_percentage=512.5")
	c.Run("quota", "set", "--user", "ann", "--client", "report", "--add-config", "consumer_byte_rate=2MB")
	c.Run("quota", "set", "--ip", "10.0.0.1", "--add-config", "connection_creation_rate=5")
	shows("every other user 1.0 MB/s - 512.5% - -")
	shows("user ann, client id report (1.0 MB/s) 2.0 MB/s (512.5%) - -")
	shows("address 10.0.0.1 - - - - 5/s")
	shows("producer_byte_rate 1.0 MB/s every other user consumer_byte_rate 2.0 MB/s user ann, client id report", "--user", "ann", "--client", "report")
	c.Run("quota", "set", "--user-defaults", "--delete-config", "producer_byte_rate")
	shows("every other user - - 512.5% - -")
	for _, of := range [][]string{{"--user-defaults"}, {"--user", "ann", "--client", "report"}, {"--ip", "10.0.0.1"}} {
		c.Run(append([]string{"quota", "delete"}, of...)...)
	}
	eventually(c.T, "all quotas are deleted", func() bool { return c.Run("quotas", "-o", "json") == "[]\n" })
}

// names are the topics and groups of random rules.
var names = []string{"o", "ord", "orders", "shop"}

// judges compares what ann may do by kdrill's judgement with what the broker says.
func (c *local) judges(login string, open bool) {
	c.T.Helper()
	for _, name := range names {
		c.createTopic(name, 1)
	}
	client, err := kclient.Dial(c.T.Context(), kclient.Config{Bootstrap: c.Status().Bootstrap, Deadline: longTimeout})
	if err != nil {
		c.T.Fatal(err)
	}
	defer client.Close()
	ann, err := kgo.NewClient(kgo.SeedBrokers(login), kgo.SASL(plain.Auth{User: "ann", Pass: "secret"}.AsMechanism()))
	if err != nil {
		c.T.Fatal(err)
	}
	defer ann.Close()
	for _, group := range names {
		eventually(c.T, "group "+group+" has a coordinator", func() bool {
			req := kmsg.NewPtrDescribeGroupsRequest()
			req.Groups = []string{group}
			_, addr, err := client.FindCoordinator(c.T.Context(), group)
			if err == nil {
				var resp kmsg.Response
				if resp, err = client.Ask(c.T.Context(), addr, req); err == nil {
					err = kclient.Outcome(resp)
				}
			}
			return err == nil || errors.Is(err, kerr.GroupIDNotFound)
		})
	}
	compared := 0
	for round := range 60 {
		random := rand.New(rand.NewPCG(uint64(round), 1))
		var rules []access.Rule
		for range 1 + random.IntN(7) {
			if r := randomRule(random); !slices.Contains(rules, r) {
				rules = append(rules, r)
			}
		}
		access.Sort(rules)
		if _, err := client.Change(c.T.Context(), access.Creation(rules)); err != nil {
			c.T.Fatal(err)
		}
		all := c.rulesInForce(client, rules)
		all.Settings.Open, all.Settings.HiddenOpen = open, false // Apache's brokers do not show the value
		for q, may := range c.authorized(ann) {
			if open && q.Type == access.Topic && q.Operation == access.Create { // the cluster allows it, too, but the broker does not include that
				continue
			}
			compared++
			if v := all.Decide(q); (v.Answer == access.Yes) != may {
				c.T.Errorf("%s %s %s: the broker says %t, kdrill says %s; the rules:\n%v", q.Operation, q.Type, q.Name, may, v.Sentence(), rules)
			}
		}
		if _, err := client.Change(c.T.Context(), access.Deletion(rules)); err != nil {
			c.T.Fatal(err)
		}
		c.rulesInForce(client, nil)
	}
	if compared < 500 {
		c.T.Errorf("only %d answers were compared", compared)
	}
}

func randomRule(random *rand.Rand) access.Rule {
	one := func(of ...string) string { return of[random.IntN(len(of))] }
	r := access.Rule{
		Principal: one("User:ann", "User:ann", "User:bob", access.Everyone), Host: one(access.Any, access.Any, "127.0.0.1", "10.0.0.1"),
		Permission: one(access.Allow, access.Allow, access.Deny), Resource: access.Resource{Type: one(access.Topic, access.Topic, access.Group), Pattern: one(access.Literal, access.Prefixed)},
	}
	r.Name = one(names...)
	if r.Pattern == access.Literal && random.IntN(4) == 0 {
		r.Name = access.Any
	}
	r.Operation = one(access.All, access.Read, access.Describe, access.Delete, access.DescribeConfigs, access.AlterConfigs)
	return r
}

// rulesInForce waits until the broker decides by these rules.
func (c *local) rulesInForce(client *kclient.Client, rules []access.Rule) (all access.Rules) {
	c.T.Helper()
	eventually(c.T, "the rules are in force", func() bool {
		var err error
		if all, err = client.AccessRules(c.T.Context()); err != nil {
			c.T.Fatal(err)
		}
		return slices.Equal(all.List, rules)
	})
	return all
}

// authorized returns what the user of a client may do, by the broker. If the user may not describe a topic, nothing else is known about it.
func (c *local) authorized(user *kgo.Client) map[access.Question]bool {
	c.T.Helper()
	answers := map[access.Question]bool{}
	add := func(kind, name string, err error, bits int32, operations ...string) {
		q := access.Question{Principal: "User:ann", Host: "127.0.0.1", Operation: access.Describe, Type: kind, Name: name}
		if answers[q] = err == nil; err != nil {
			if !kclient.Denied(err) {
				c.T.Fatal(err)
			}
			return
		}
		for _, name := range operations {
			op, err := kmsg.ParseACLOperation(name)
			if err != nil {
				c.T.Fatal(err)
			}
			q.Operation = name
			answers[q] = bits&(1<<op) != 0
		}
	}
	topics := kmsg.NewPtrMetadataRequest()
	topics.IncludeTopicAuthorizedOperations, topics.AllowAutoTopicCreation = true, false
	groups := kmsg.NewPtrDescribeGroupsRequest()
	groups.IncludeAuthorizedOperations, groups.Groups = true, names
	for _, name := range names {
		topics.Topics = append(topics.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := user.SeedBrokers()[0].Request(c.T.Context(), topics)
	if err != nil {
		c.T.Fatal(err)
	}
	for _, t := range resp.(*kmsg.MetadataResponse).Topics {
		add(access.Topic, *t.Topic, kerr.ErrorForCode(t.ErrorCode), t.AuthorizedOperations,
			access.Read, access.Write, access.Describe, access.Create, access.Delete, access.Alter, access.DescribeConfigs, access.AlterConfigs)
	}
	if resp, err = user.SeedBrokers()[0].Request(c.T.Context(), groups); err != nil {
		c.T.Fatal(err)
	}
	for _, g := range resp.(*kmsg.DescribeGroupsResponse).Groups {
		err := kerr.ErrorForCode(g.ErrorCode)
		if errors.Is(err, kerr.GroupIDNotFound) { // since Kafka 4, after the check of the permission
			err = nil
			if g.AuthorizedOperations == math.MinInt32 {
				add(access.Group, g.Group, nil, 0)
				continue
			}
		}
		add(access.Group, g.Group, err, g.AuthorizedOperations, access.Read, access.Describe, access.Delete)
	}
	return answers
}
