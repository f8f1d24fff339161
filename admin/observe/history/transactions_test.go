package history

import (
	"testing"

	"kdrill/admin"
)

func TestAFirstReadingKeepsATransactionWhoseOwnerIsHidden(t *testing.T) {
	for problem, want := range map[string]int{"": 0, "you are not allowed to see all transactional IDs": 1} {
		h := NewTransactions(nil)
		h.Open[admin.TopicPartition{Topic: "orders"}] = admin.OpenTransaction{Owner: admin.TransactionOwner{Problem: problem}}
		if got := len(h.ForSnapshot()); got != want {
			t.Errorf("with the problem %q: got %d transactions, want %d", problem, got, want)
		}
	}
}
