package manage

import (
	"cmp"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

var transactions = Kind{
	Name: "transactions", Title: "Transactions", Does: "transactions with their state and age",
	Empty: "No producer has used transactions recently.",
	Page:  func(string) inspect.Page { return inspect.Transactions{} },
	Keys: func(s Selection) []ui.Key {
		var ids []string
		for _, r := range s.All {
			ids = append(ids, r.ID)
		}
		return []ui.Key{{Keys: "D", Does: "abort the transaction, and stop its producer from writing", Task: ui.Changing, Hint: "abort", Not: cmp.Or(s.Data.Access.NoWrites, s.None), Act: func() []ui.Request {
			o := operate.TerminateTransactions{IDs: ids}
			return []ui.Request{contract.Preview{Title: "Abort " + human.Plural(len(ids), "transaction"), Verb: "Abort", Of: o}}
		}}}
	},
}

var hanging = Kind{
	Name: "hanging", Title: "Hanging transactions", Does: "open transactions that no coordinator will end",
	Empty: "No transaction hangs.",
	Page:  func(string) inspect.Page { return inspect.Hanging{Longer: inspect.DefaultLonger} },
	Every: time.Minute, // it asks for the producers of all partitions
	Keys:  abortKeys,
}

var producers = Kind{
	Name: contract.ProducersScreen, Title: "Producers", Does: "who writes to a topic",
	Empty:   "No idempotent or transactional producer has written recently. Others leave no trace.",
	Example: "orders", Parent: contract.TopicsScreen,
	Page: func(topic string) inspect.Page { return inspect.ProducersOf(topic) },
	Keys: abortKeys,
}

// abortKeys returns the key that aborts the open transaction of a producer in one partition.
func abortKeys(s Selection) []ui.Key {
	not := cmp.Or(s.Data.Access.NoWrites, s.None)
	var p inspect.Producer
	if s.Row != nil {
		if p, _ = s.Row.Value.(inspect.Producer); p.OpenSince < 0 {
			not = cmp.Or(not, "it has no open transaction")
		}
	}
	return []ui.Key{{
		Keys: "D", Does: "abort the open transaction in this partition",
		Label: "abort the transaction", Task: ui.Changing, Hint: "abort", Not: not, Act: func() []ui.Request {
			o := operate.AbortTransaction{TopicPartition: p.TopicPartition, StartOffset: p.OpenSince}
			return []ui.Request{contract.Preview{Title: "Abort a transaction", Verb: "Abort", Of: o}}
		},
	}}
}
