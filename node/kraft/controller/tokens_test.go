package controller

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/token"
)

func TestDelegationTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, func(s *Settings) {
			s.Values, _ = settings.NewValues(map[string]string{"delegation.token.secret.key": "key"})
		})
		alice, bob := token.Principal{Type: "User", Name: "alice"}, token.Principal{Type: "User", Name: "bob"}
		create := kmsg.NewPtrCreateDelegationTokenRequest()
		create.SetVersion(3)
		create.MaxLifetimeMillis = int64(3 * time.Hour / time.Millisecond)
		resp, err := c.AnswerToken(t.Context(), create, alice)
		if err != nil {
			t.Fatal(err)
		}
		made := resp.(*kmsg.CreateDelegationTokenResponse)
		if c.Image().Tokens.Get(made.TokenID) == nil || made.PrincipalName != "alice" {
			t.Errorf("%+v", made)
		}
		renew := kmsg.NewPtrRenewDelegationTokenRequest()
		renew.HMAC, renew.RenewTimeMillis = made.HMAC, 1000
		if _, err := c.AnswerToken(t.Context(), renew, bob); !errors.Is(err, kerr.DelegationTokenOwnerMismatch) {
			t.Errorf("another user renews it: %v", err)
		}
		if _, err := c.AnswerToken(t.Context(), renew, alice); err != nil {
			t.Error(err)
		}
		expire := kmsg.NewPtrExpireDelegationTokenRequest()
		expire.HMAC, expire.ExpiryPeriodMillis = []byte("guess"), -1
		if _, err := c.AnswerToken(t.Context(), expire, alice); !errors.Is(err, kerr.DelegationTokenNotFound) {
			t.Errorf("a wrong secret: %v", err)
		}
		time.Sleep(2 * time.Hour) // in the bubble
		synctest.Wait()
		if c.Image().Tokens.Len() != 0 {
			t.Error("an expired token is still there")
		}
	})
}

func TestBrokersLoseDirectoriesAndLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one, two := c.start(1, 1, -1), c.start(2, 1, -1)
		c.create("orders", nil, []int32{2, 1})
		c.recent()

		moved := kmsg.NewPtrAssignReplicasToDirsRequest()
		moved.BrokerID, moved.BrokerEpoch = 1, one.epoch
		topic := kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: c.partition("orders", 0).TopicID}
		topic.Partitions = []kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition{{Partition: 0}, {Partition: 7}}
		moved.Directories = []kmsg.AssignReplicasToDirsRequestDirectory{{ID: dirOf(1), Topics: []kmsg.AssignReplicasToDirsRequestDirectoryTopic{topic}}}
		resp := send[*kmsg.AssignReplicasToDirsResponse](c, moved).Directories[0].Topics[0].Partitions
		if resp[0].ErrorCode != 0 || resp[1].ErrorCode != kerr.UnknownTopicOrPartition.Code {
			t.Errorf("%+v", resp)
		}
		c.expect("a replica is where it was", "")

		two.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.OfflineLogDirs = [][16]byte{dirOf(2)} })
		if p := c.partition("orders", 0); p.Leader != 1 || len(p.ISR) != 1 {
			t.Errorf("the leader's directory is lost: %+v", p)
		}
		c.recent()

		leave := kmsg.NewPtrUnregisterBrokerRequest()
		leave.BrokerID = 2
		send[*kmsg.UnregisterBrokerResponse](c, leave)
		c.expect("UnregisterBroker", c.epochs(`UnregisterBroker BrokerID=2 BrokerEpoch=#`, two))
		if code := send[*kmsg.UnregisterBrokerResponse](c, leave).ErrorCode; code != kerr.BrokerIDNotRegistered.Code {
			t.Errorf("unregistered twice: %d", code)
		}
	})
}
