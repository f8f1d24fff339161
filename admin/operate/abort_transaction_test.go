package operate

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/inspect"
)

// A transaction can only be aborted before its end is decided. The question says so.
func TestTheEndOfATerminatedTransaction(t *testing.T) {
	f, c := dial(t, kfake.NumBrokers(1))
	for state, want := range map[string]string{
		"Ongoing":        "aborted",
		"PrepareAbort":   "aborted",
		"PrepareCommit":  "committed, which has begun; its producer is fenced",
		"CompleteCommit": "no open transaction; its producer is fenced",
	} {
		f.ControlKey(int16(kmsg.ListTransactions), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.ListTransactionsResponse)
			resp.TransactionStates = append(resp.TransactionStates, kmsg.ListTransactionsResponseTransactionState{TransactionalID: "checkout-1", TransactionState: state})
			return resp, nil, true
		})
		f.ControlKey(int16(kmsg.DescribeTransactions), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
			resp.TransactionStates = append(resp.TransactionStates, kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: "checkout-1", State: state, StartTimestamp: 1})
			return resp, nil, true
		})
		plan, err := planNow(t.Context(), c, TerminateTransactions{IDs: []string{"checkout-1"}})
		if err != nil {
			t.Fatal(err)
		}
		if got := plan.Changes[0]; got != (Change{What: "transaction of checkout-1", Before: state, After: want}) {
			t.Errorf("%+v, want %s", got, want)
		}
	}
}

// Only a transaction that certainly hangs gets a marker, because its producer does not learn of that.
func TestHowATransactionIsAborted(t *testing.T) {
	listing := func(code int16) event {
		return func(s *scene) {
			answer(s, kmsg.ListTransactions, func(resp *kmsg.ListTransactionsResponse) { resp.ErrorCode = code })
		}
	}
	hidden := event(func(s *scene) {
		answer(s, kmsg.DescribeTransactions, func(resp *kmsg.DescribeTransactionsResponse) {
			denied := kerr.TransactionalIDAuthorizationFailed.Code
			resp.TransactionStates = []kmsg.DescribeTransactionsResponseTransactionState{{ErrorCode: denied}}
		})
	})
	rulesUnread := event(func(s *scene) {
		answer(s, kmsg.DescribeACLs, func(resp *kmsg.DescribeACLsResponse) { resp.ErrorCode = kerr.ClusterAuthorizationFailed.Code })
	})
	const literal, prefixed = kmsg.ACLResourcePatternTypeLiteral, kmsg.ACLResourcePatternTypePrefixed
	for name, c := range map[string]struct {
		coordinator    event
		want           string
		marker, fenced bool
	}{
		"live":    {run(), "Transaction of checkout aborted in orders/0", false, true},
		"hanging": {listing(0), "Transaction aborted in orders/0.", true, false},
		"loading": {listing(kerr.CoordinatorLoadInProgress.Code), "whether it hangs is unknown", false, false},
		"hidden":  {run(listing(0), hidden), "not allowed to see all transactional IDs", false, false},

		"hidden by name":   {run(listing(0), ruleOnID(literal, "checkout", true)), "rules for checkout exclude you", false, false},
		"hidden by prefix": {run(listing(0), ruleOnID(prefixed, "check", true)), "rules for the prefix check exclude you", false, false},
		"allowed by name":  {run(listing(0), ruleOnID(literal, "checkout", false)), "Transaction aborted in orders/0.", true, false},
		"unreadable rules": {run(listing(0), rulesUnread), "they could not be read", false, false},
	} {
		for _, byID := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " by id ", byID), func(t *testing.T) {
				s := newScene(t)
				producer := s.begin()
				o := AbortTransaction{TopicPartition: firstOfOrder}
				if byID {
					id, epoch, err := producer.ProducerID(t.Context())
					s.must(err)
					o.Producer = &inspect.Producer{ID: id, Epoch: int32(epoch)}
				}
				c.coordinator(s)
				var marker atomic.Bool
				s.brokers.ControlKey(int16(kmsg.WriteTxnMarkers), func(kmsg.Request) (kmsg.Response, error, bool) {
					marker.Store(true)
					return nil, nil, false
				})
				if got := fmt.Sprint(s.try(o)); !strings.Contains(got, c.want) || marker.Load() != c.marker {
					t.Errorf("%s, marker %t", got, marker.Load())
				}
				if err := producer.EndTransaction(t.Context(), kgo.TryCommit); (err != nil) != c.fenced {
					t.Errorf("the producer commits: %v", err)
				}
			})
		}
	}
}

// ruleOnID returns the event that adds a rule for transactional IDs, which may hide them from the user.
func ruleOnID(pattern kmsg.ACLResourcePatternType, name string, hides bool) event {
	return func(s *scene) {
		answer(s, kmsg.DescribeACLs, func(resp *kmsg.DescribeACLsResponse) {
			resp.Resources = []kmsg.DescribeACLsResponseResource{{
				ResourceType: kmsg.ACLResourceTypeTransactionalId, ResourceName: name, ResourcePatternType: pattern,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: "User:app", Host: "*"}},
			}}
		})
		s.brokers.ControlKey(int16(kmsg.DescribeTransactions), func(r kmsg.Request) (kmsg.Response, error, bool) {
			s.brokers.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
			for _, id := range r.(*kmsg.DescribeTransactionsRequest).TransactionalIDs {
				state := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: id}
				state.ErrorCode = kerr.TransactionalIDNotFound.Code
				if hides && strings.HasPrefix(id, name) {
					state.ErrorCode = kerr.TransactionalIDAuthorizationFailed.Code
				}
				resp.TransactionStates = append(resp.TransactionStates, state)
			}
			return resp, nil, true
		})
	}
}
