package inspect

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin/kclient"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTransactionsAreChosenByNameAndByPattern(t *testing.T) {
	listed := &kmsg.ListTransactionsResponse{TransactionStates: []kmsg.ListTransactionsResponseTransactionState{
		{TransactionalID: "pay-1"}, {TransactionalID: "pay-2"}, {TransactionalID: "ship"},
	}}
	for want, page := range map[string]Transactions{
		"pay-1 pay-2 ship": {}, "ship": {IDs: []string{"ship"}}, "pay-1 pay-2": {Match: regexp.MustCompile("^pay")},
	} {
		if got := strings.Join(page.matching(listed), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// restricted returns a client that may describe neither all topics nor all transactional IDs. The transaction log has no leader.
func restricted(t *testing.T) *kclient.Client {
	t.Helper()
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	fake.ControlKey(int16(kmsg.DescribeTransactions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
		refused := kmsg.DescribeTransactionsResponseTransactionState{ErrorCode: kerr.TransactionalIDAuthorizationFailed.Code}
		resp.TransactionStates = append(resp.TransactionStates, refused)
		return resp, nil, true
	})
	special := map[string]kmsg.MetadataResponseTopic{
		kclient.ArbitraryName: {ErrorCode: kerr.TopicAuthorizationFailed.Code},
		"__transaction_state": {Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: -1}}},
	}
	fake.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		resp := r.ResponseKind().(*kmsg.MetadataResponse)
		address := netip.MustParseAddrPort(fake.ListenAddrs()[0])
		resp.Brokers = []kmsg.MetadataResponseBroker{{Host: address.Addr().String(), Port: int32(address.Port())}}
		for _, asked := range r.(*kmsg.MetadataRequest).Topics {
			if topic, isSpecial := special[*cmp.Or(asked.Topic, new(string))]; isSpecial {
				topic.Topic = asked.Topic
				resp.Topics = append(resp.Topics, topic)
			}
		}
		return resp, nil, len(resp.Topics) > 0
	})
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: fake.ListenAddrs(), Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestAListNamesWhatTheUserCannotSee(t *testing.T) {
	t.Parallel()
	c := restricted(t)
	read := func(p Page) string {
		list, err := p.Read(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(list.Notes, list.Omissions)
	}
	for want, got := range map[string]string{
		"all transactional IDs (":                 fmt.Sprint(checkAllVisible(t.Context(), c)),
		"no broker leads some partitions":         fmt.Sprint(omittedCoordinators(t.Context(), c)),
		"hidden-topics":                           read(Hanging{}),
		"not allowed to see are not considered: ": read(Brokers{}),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}
