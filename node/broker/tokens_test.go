package broker

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kdrill/internal/layout"
)

func (s *securedCluster) userAdmin(t *testing.T, name string) *kadm.Client {
	return kadm.NewClient(s.user(t, name))
}

// withToken are the options of a client that has a token, by either mechanism.
func (s *securedCluster) withToken(made kadm.DelegationToken, strong bool) []kgo.Opt {
	has := scram.Auth{User: made.TokenID, Pass: base64.StdEncoding.EncodeToString(made.HMAC), IsToken: true}
	by := has.AsSha256Mechanism()
	if strong {
		by = has.AsSha512Mechanism()
	}
	return []kgo.Opt{kgo.DialTLSConfig(s.Trust("")), kgo.SASL(by)}
}

// testTokens has alice get a token, which others use, renew and end. Only alice may read the topic.
func (s *securedCluster) testTokens(t *testing.T) {
	alice, bob := s.userAdmin(t, "alice"), s.userAdmin(t, "bob")
	made, err := alice.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{Renewers: []kadm.Principal{{Type: "User", Name: "bob"}}, MaxLifetime: time.Hour})
	if err != nil || made.Owner.Name != "alice" || made.MaxTimestamp.Sub(made.IssueTimestamp) != time.Hour {
		t.Fatalf("create: %+v %v", made, err)
	}
	s.awaitPing(t, true, "SCRAM", s.withToken(made, false)...)
	s.awaitPing(t, true, "SCRAM", s.withToken(made, true)...)

	s.create(t, "by-token", 1, nil)
	s.allow(t, kadm.NewACLs().Topics("by-token").Allow("User:alice").Operations(kadm.OpAll))
	produce(t, s.through(t, "SCRAM", s.withToken(made, true)...), "by-token", 0, 10)
	err = s.user(t, "bob", kgo.RecordRetries(0)).ProduceSync(t.Context(), &kgo.Record{Topic: "by-token"}).FirstErr()
	if !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("bob writes what only alice may: %v", err)
	}

	_, err = kadm.NewClient(s.through(t, "SCRAM", s.withToken(made, true)...)).CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
	if !errors.Is(err, kerr.DelegationTokenRequestNotAllowed) {
		t.Errorf("a token by a token: %v", err)
	}
	if _, err = s.admin(t).DescribeDelegationTokens(t.Context()); !errors.Is(err, kerr.DelegationTokenRequestNotAllowed) {
		t.Errorf("tokens in plain text: %v", err)
	}
	s.eventually("bob sees the token", func() bool {
		all, err := bob.DescribeDelegationTokens(t.Context(), kadm.Principal{Type: "User", Name: "alice"})
		return err == nil && len(all) == 1 && all[0].TokenID == made.TokenID && string(all[0].HMAC) == string(made.HMAC)
	})
	s.setPassword(t, "eve", "drop")
	s.awaitPing(t, true, "SCRAM", kgo.DialTLSConfig(s.Trust("")), kgo.SASL(scramAs("eve", "drop")))
	eve := kadm.NewClient(s.through(t, "SCRAM", kgo.DialTLSConfig(s.Trust("")), kgo.SASL(scramAs("eve", "drop"))))
	if _, err = eve.RenewDelegationToken(t.Context(), made.HMAC, time.Hour); !errors.Is(err, kerr.DelegationTokenOwnerMismatch) {
		t.Errorf("eve renews: %v", err)
	}
	if ends, err := bob.RenewDelegationToken(t.Context(), made.HMAC, 2*time.Hour); err != nil || !ends.Equal(made.MaxTimestamp) {
		t.Errorf("bob renews: %v %v", ends, err)
	}
	if _, err := bob.ExpireDelegationToken(t.Context(), made.HMAC, -time.Millisecond); err != nil {
		t.Errorf("bob ends it: %v", err)
	}
	s.awaitPing(t, false, "SCRAM", s.withToken(made, true)...)
	s.testTokenEnds(t, alice)
}

// testTokenEnds keeps a connection until its token ends, and sees the token go.
func (s *securedCluster) testTokenEnds(t *testing.T, owner *kadm.Client) {
	made, err := owner.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{MaxLifetime: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	s.awaitPing(t, true, "SCRAM", s.withToken(made, true)...)
	if _, err := owner.ExpireDelegationToken(t.Context(), made.HMAC, 200*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	s.awaitPing(t, false, "SCRAM", s.withToken(made, true)...)
	for id, port := range s.ports["SIMPLE"] {
		alice := kadm.NewClient(s.user(t, "alice", kgo.SeedBrokers(fmt.Sprintf("127.0.0.1:%d", port))))
		s.eventually(fmt.Sprintf("broker %d has removed the token", id), func() bool {
			all, err := alice.DescribeDelegationTokens(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return len(all) == 0
		})
	}
	if _, err := owner.RenewDelegationToken(t.Context(), made.HMAC, time.Hour); !errors.Is(err, kerr.DelegationTokenNotFound) {
		t.Errorf("a token that is gone is renewed: %v", err)
	}
}

// toolTokens has Apache's tool make, show, renew and end a token, and its producer use it.
func (s *securedCluster) toolTokens(t *testing.T, tool func(input, class string, args ...string) string, commandConfig string) {
	t.Helper()
	const command = "org.apache.kafka.tools.DelegationTokenCommand"
	run := func(args ...string) string {
		t.Helper()
		return tool("", command, append([]string{"--bootstrap-server", fmt.Sprintf("127.0.0.1:%d", s.ports["SCRAM"][1]), "--command-config", commandConfig}, args...)...)
	}
	made := run("--create", "--max-life-time-period", "3600000", "--renewer-principal", "User:alice")
	says(t, made, "Created delegation token with tokenId", "User:hal", "[User:alice]")
	line := strings.Fields(made[strings.LastIndex(made, "\n\n")+1:])
	i := slices.IndexFunc(line, func(word string) bool { return strings.HasSuffix(word, "==") })
	if i < 1 {
		t.Fatalf("no token in\n%s", made)
	}
	id, password := line[i-1], line[i]
	says(t, run("--describe", "--owner-principal", "User:hal"), "Total number of tokens : 1", id, password)
	says(t, run("--renew", "--renew-time-period", "-1", "--hmac", password), "Completed renew operation")
	s.awaitPing(t, true, "SCRAM", kgo.DialTLSConfig(s.Trust("")), kgo.SASL(scram.Auth{User: id, Pass: password, IsToken: true}.AsSha512Mechanism()))
	withToken := s.Write("token.properties", []byte(fmt.Sprintf(`security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-256
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s" tokenauth="true";
ssl.truststore.type=PEM
ssl.truststore.location=%s/ca.pem
`, id, password, s.Authority.Dir)))
	tool("5\n", "kafka.tools.ConsoleProducer", fmt.Sprintf("--bootstrap-server=127.0.0.1:%d", s.ports["SCRAM"][1]), "--producer.config", withToken, "--topic", "tools-1")
	s.consume(t, "tools-1", 6)
	says(t, run("--expire", "--expiry-time-period", "-1", "--hmac", password), "Completed expire operation")
	if left := s.children(layout.DelegationTokens); len(left) != 0 {
		t.Errorf("tokens that are left: %v", left)
	}
}
