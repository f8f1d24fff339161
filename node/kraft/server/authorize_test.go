package server

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/settings"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/controller"
)

func TestRulesFollowTheImage(t *testing.T) {
	values, err := settings.NewValues(map[string]string{"authorizer.class.name": "StandardAuthorizer", "super.users": "User:admin"})
	if err != nil {
		t.Fatal(err)
	}
	a, im := newAccess(values), image.New()
	alice := authorizer.Who{Principal: "User:alice", Host: "127.0.0.1"}
	if a.mayActForCluster(im, alice) || !a.mayActForCluster(im, authorizer.Who{Principal: "User:admin"}) {
		t.Error("without lists, only super users may do everything")
	}
	im, err = im.Apply(&record.AccessControlEntry{
		ID: record.UUID{1}, ResourceType: int8(kmsg.ACLResourceTypeCluster), ResourceName: authorizer.ClusterName, PatternType: int8(kmsg.ACLResourcePatternTypeLiteral),
		Principal: "User:alice", Host: "*", Operation: int8(kmsg.ACLOperationClusterAction), PermissionType: int8(kmsg.ACLPermissionTypeAllow),
	})
	if err != nil || !a.mayActForCluster(im, alice) {
		t.Errorf("a new entry has no effect: %v", err)
	}
	im, _ = im.Apply(&record.RemoveAccessControlEntry{ID: record.UUID{1}})
	if a.mayActForCluster(im, alice) {
		t.Error("a removed entry still applies")
	}
}

// The controller checks what brokers forward, since they do not.
func TestForwardedRequestsAreChecked(t *testing.T) {
	o := &options{settings: controller.DefaultSettings()}
	o.settings.Values, _ = settings.NewValues(map[string]string{"authorizer.class.name": "StandardAuthorizer", "super.users": "User:broker"})
	s := &server{options: o, controller: controller.New(o.settings, slog.New(slog.DiscardHandler)), access: newAccess(o.settings.Values), log: slog.New(slog.DiscardHandler)}
	s.caughtUp.Store(true)
	envelope := func(sender, client string) *kmsg.EnvelopeResponse {
		req := kmsg.NewPtrUnregisterBrokerRequest()
		header := kbin.AppendInt32(kbin.AppendInt16(kbin.AppendInt16(nil, req.Key()), 0), 7)
		header = append(kbin.AppendNullableString(header, nil), 0)
		e := kmsg.NewPtrEnvelopeRequest()
		e.RequestData, e.ClientHostAddress = req.AppendTo(header), net.IPv4(127, 0, 0, 1).To4()
		e.RequestPrincipal = append(kbin.AppendBool(kbin.AppendCompactString(kbin.AppendCompactString(kbin.AppendInt16(nil, 0), "User"), client), false), 0)
		from := &wire.ConnInfo{Remote: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, Principal: "User:" + sender}
		return s.Serve(t.Context(), &wire.Request{Key: e.Key(), Body: e, Conn: from}).(*kmsg.EnvelopeResponse)
	}
	if code := envelope("alice", "broker").ErrorCode; code != kerr.ClusterAuthorizationFailed.Code {
		t.Errorf("a client makes itself a super user: error %d", code)
	}
	resp := kmsg.NewPtrUnregisterBrokerResponse()
	const header = 5
	if data := envelope("broker", "alice").ResponseData; len(data) < header || resp.ReadFrom(data[header:]) != nil || resp.ErrorCode != kerr.ClusterAuthorizationFailed.Code {
		t.Errorf("alice may remove a broker: %+v", resp)
	}
}

// allow.everyone.if.no.acl.found says nothing about a controller that has not read the lists yet.
func TestOnlySuperUsersBeforeTheListsAreRead(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, c := range []struct {
		voters int
		accept bool
	}{{1, true}, {3, false}} { // one of three has no leader, from which it could learn them
		p := format(t, c.voters, "authorizer.class.name=StandardAuthorizer", "allow.everyone.if.no.acl.found=true", "super.users=User:admin")[0]
		p.start()
		accepted := func() bool {
			conn, err := (wire.Dialer{}).Dial(ctx, p.address, "node")
			if err != nil {
				return false
			}
			defer conn.Close()
			resp, err := conn.Request(ctx, kmsg.NewPtrBrokerHeartbeatRequest())
			return err == nil && resp.(*kmsg.BrokerHeartbeatResponse).ErrorCode == kerr.BrokerIDNotRegistered.Code
		}
		if c.accept {
			await(ctx, t, "the controller accepts everybody", accepted)
			continue
		}
		await(ctx, t, "the controller refuses a node", func() bool { return accepted() || strings.Contains(p.text(), "only users in super.users") })
		if accepted() {
			t.Error("a node is accepted without a super user")
		}
	}
}
