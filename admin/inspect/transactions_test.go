package inspect

import (
	"regexp"
	"strings"
	"testing"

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
