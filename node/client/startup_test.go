package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"kdrill/internal/testkit/synctest"
)

func TestOnlyLastingRefusalStopsClient(t *testing.T) {
	dead := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	for name, test := range map[string]struct {
		errs []error // one per second, nil for success
		ends bool
	}{
		"a broker is dead":              {[]error{dead, dead, io.EOF, dead, context.DeadlineExceeded, dead}, false},
		"a topic is not known yet":      {[]error{kerr.UnknownTopicOrPartition, kerr.UnknownTopicOrPartition, kerr.UnknownTopicOrPartition, kerr.LeaderNotAvailable}, false},
		"a replica has not caught up":   {[]error{kerr.NotEnoughReplicas, kerr.NotLeaderForPartition, kerr.CoordinatorNotAvailable, kerr.NotEnoughReplicas}, false},
		"a user is added late":          {[]error{kerr.SaslAuthenticationFailed, kerr.SaslAuthenticationFailed, nil, kerr.SaslAuthenticationFailed}, false},
		"a password is wrong":           {[]error{kerr.SaslAuthenticationFailed, kerr.SaslAuthenticationFailed, kerr.SaslAuthenticationFailed}, true},
		"a refusal, then a dead broker": {[]error{kerr.SaslAuthenticationFailed, dead, dead, kerr.SaslAuthenticationFailed}, true},
		"a permission is missing":       {[]error{fmt.Errorf("write: %w", kerr.TopicAuthorizationFailed), kerr.TopicAuthorizationFailed, kerr.TopicAuthorizationFailed}, true},
		"a permission is removed later": {[]error{nil, kerr.TopicAuthorizationFailed, kerr.TopicAuthorizationFailed, kerr.TopicAuthorizationFailed, kerr.TopicAuthorizationFailed}, false},
		"an untrusted certificate":      {[]error{&tls.CertificateVerificationError{Err: io.EOF}, &tls.CertificateVerificationError{Err: io.EOF}, &tls.CertificateVerificationError{Err: io.EOF}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o, ended := startup{log: slog.New(slog.DiscardHandler)}, error(nil)
				for _, err := range test.errs {
					if err == nil {
						o.succeeded()
					} else {
						ended = o.failed("try", err)
					}
					time.Sleep(time.Second)
				}
				if (ended != nil) != test.ends {
					t.Errorf("the client ends with %v", ended)
				}
			})
		})
	}
}

// begin runs a client until it ends or ctx is done.
func begin(ctx context.Context, t *testing.T, c *kfake.Cluster, login, does string) (log string, err error) {
	t.Helper()
	folder := t.TempDir()
	text := "bootstrap.servers=" + strings.Join(c.ListenAddrs(), ",") + "\ncommand.config=" + filepath.Join(folder, "login") + "\n" + does
	for name, text := range map[string]string{"login": login, "client": text} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	err = Run(ctx, filepath.Join(folder, "client"), &out)
	return out.String(), err
}

func as(user, password string) string {
	return fmt.Sprintf("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"+
		"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=%q password=%q;\n", user, password)
}

func TestRefusedClientReportsReason(t *testing.T) {
	t.Parallel()
	may := func(of kmsg.ACLResourceType, name string, operations ...kmsg.ACLOperation) (all []kfake.ACL) {
		for _, o := range operations {
			all = append(all, kfake.ACL{Resource: of, Name: name, Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: o, Allow: true})
		}
		return all
	}
	looks := may(kmsg.ACLResourceTypeTopic, "orders", kmsg.ACLOperationDescribe)
	reads := may(kmsg.ACLResourceTypeTopic, "orders", kmsg.ACLOperationRead)
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "copies"), kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "root", "root"),
		kfake.User("PLAIN", "nobody", "nobody"), kfake.User("PLAIN", "guest", "guest", looks...), kfake.User("PLAIN", "loner", "loner", reads...),
		kfake.User("PLAIN", "clerk", "clerk", append(append(reads, may(kmsg.ACLResourceTypeTopic, "copies", kmsg.ACLOperationDescribe)...), may(kmsg.ACLResourceTypeGroup, "g", kmsg.ACLOperationRead)...)...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	// kfake closes the connection after a wrong password, while Kafka sends an error.
	strange, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(strange.Close)
	strange.ControlKey(int16(kmsg.SASLAuthenticate), func(req kmsg.Request) (kmsg.Response, error, bool) {
		strange.KeepControl()
		answer := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		answer.ErrorCode = kerr.SaslAuthenticationFailed.Code
		return answer, nil, true
	})
	const writes, reading, copies = "produce=orders\n", "consume=orders\ngroup.id=g\n", "consume=orders\nto=copies\ngroup.id=g\n"
	root, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.SASL(plain.Auth{User: "root", Pass: "root"}.AsMechanism()))
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := root.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ login, does, why string }{
		"a writer with a wrong password":           {as("root", "toor"), writes, "the brokers refuse its login: check the name and the password in sasl.jaas.config"},
		"a reader with a wrong password":           {as("root", "toor"), reading, "the brokers refuse its login: check the name and the password in sasl.jaas.config"},
		"a writer without permissions":             {as("nobody", "nobody"), writes, "its user is not allowed to describe orders: that requires a permission on the topic"},
		"a writer with Describe only":              {as("guest", "guest"), writes, "its user is not allowed to write to orders/0: that requires permission to write to a topic, or IdempotentWrite on the cluster"},
		"a reader without permission on the group": {as("loner", "loner"), reading, "its user is not allowed to read: that requires a permission on the group"},
		"a copier without permission to write":     {as("clerk", "clerk"), copies, "its user is not allowed to copy: that requires permission to write to a topic, or IdempotentWrite on the cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			to := c
			if strings.HasSuffix(name, "password") {
				to = strange
			}
			if log, err := begin(t.Context(), t, to, test.login, test.does); err == nil || err.Error() != test.why {
				t.Errorf("%v\n%s", err, log)
			}
		})
	}
}
