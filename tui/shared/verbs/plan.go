package verbs

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// PlanMoves opens the plan of an operation. It changes nothing, so it also works in a read-only console.
func PlanMoves(w reassign.Work) []ui.Request {
	return []ui.Request{contract.Preview{Of: operate.Mover{Work: w}}}
}

// BalanceKey plans a balance, or shows the moves that are in progress.
func BalanceKey(d contract.Data) ui.Key {
	key := ui.Key{Keys: "b", Does: "plan a reassignment to balance the brokers, or show its progress"}
	key.Act = func() []ui.Request { return PlanMoves(reassign.Request{Balance: true}) }
	isUneven := func(b admin.Broker) bool { return d.WantsReplicas(b.ID) || d.IsOverfull(b.ID) }
	switch {
	case d.Move.IsBusy():
		key.Hint = "moves"
		key.Act = func() []ui.Request { return []ui.Request{contract.ShowMoves{}} }
	case d.Snapshot != nil && slices.ContainsFunc(d.Snapshot.Brokers, isUneven):
		key.Hint = "balance"
	}
	return key
}

// RetireKeys are the keys that retire some brokers.
func RetireKeys(d contract.Data, nodes ...string) []ui.Key {
	ids, _ := reassign.ReadBrokers(strings.Join(nodes, " "))
	not := ""
	if len(ids) == 0 {
		not = "first select a broker"
	}
	cancel := operate.Amend{Amendment: reassign.RetirementCancellation{Brokers: ids}}
	keep := contract.Preview{Title: "Keep " + human.And(nodes), Verb: "Keep", Of: cancel}
	keys := []ui.Key{{
		Keys: "D", Does: "retire the broker: move all replicas away, and remove it", Task: ui.Changing, Not: not,
		Act: func() []ui.Request { return PlanMoves(reassign.Retirement{Brokers: ids}) },
	}}
	isLeaving := func(b admin.Broker) bool { return b.Retirement == admin.Leaving && slices.Contains(ids, b.ID) }
	if d.Snapshot == nil || !slices.ContainsFunc(d.Snapshot.Brokers, isLeaving) {
		return keys
	}
	return append(keys, ui.Key{
		Does: "keep the broker: cancel its retirement", Task: ui.Changing, Not: cmp.Or(d.Access.NoWrites, not),
		Act: func() []ui.Request { return []ui.Request{keep} },
	})
}

// CancelMoves asks before it cancels the unfinished plan, or else all moves.
func CancelMoves(m *contract.Move) []ui.Request {
	cancel := operate.CancelMoves{OnlyPlan: m.State.IsOpen() || len(m.Others) == 0}
	return []ui.Request{contract.Preview{Title: "Stop these moves", Verb: "Stop the move", Of: cancel}}
}
