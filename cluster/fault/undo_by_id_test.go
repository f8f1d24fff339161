package fault

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
)

func statusWithFaults(targets ...failure.Target) cluster.Status {
	status := newStage().status
	for _, t := range targets {
		status.LatestFaults = append(status.LatestFaults, failure.Fault{Targets: []failure.Target{t}})
	}
	return status
}

// undoRecorder is a supervisor that notes its orders.
type undoRecorder struct {
	Nodes
	status cluster.Status
	orders []string
}

func (u *undoRecorder) Status(context.Context) (cluster.Status, error) { return u.status, nil }

func (u *undoRecorder) Do(_ context.Context, node string, o cluster.Order) error {
	u.orders = append(u.orders, o.Fault+"@"+node)
	return nil
}

func TestOnlyIDsOfFaultsAreTakenForThem(t *testing.T) {
	for words, want := range map[string]bool{
		"f1": true, "f1 f20": true, "": false, "1": false, "f": false, "first": false, "f1 all": false,
	} {
		if got := AreIDs(strings.Fields(words)); got != want {
			t.Errorf("%q: got %v", words, got)
		}
	}
}

func TestUndoEndsAllNamedFaultsOrNone(t *testing.T) {
	event := func(id, node string, verb cluster.Verb) admin.Event {
		return admin.Event{Fault: id, Subject: node, Detail: admin.Faulted{Verb: string(verb)}}
	}
	status := statusWithFaults(
		failure.Target{Event: event("f1", "broker-1", cluster.Pause)},
		failure.Target{Event: event("f2", "broker-1", cluster.PauseReplication)},
		failure.Target{Event: event("f3", "broker-2", cluster.Pause), IsUndone: true},
		failure.Target{Event: event("f4", "broker-2", cluster.Kill), End: failure.End{At: start}},
		failure.Target{Event: event("f5", "broker-3", cluster.Mark)},
		failure.Target{Event: event("f6", "billing", cluster.Kill)},
	)
	for ids, want := range map[string]string{
		"f2": "f2@broker-1", "f1 f2": "f1@broker-1 f2@broker-1", "f3": "", "f4": "", "f5": "", "f6": "", "f1 f9": "",
	} {
		supervisor, steps := &undoRecorder{status: status}, 0
		err := undoByID(t.Context(), supervisor, "test", func(Step) { steps++ }, strings.Fields(ids)...)
		_, isMisnamed := errors.AsType[Misnamed](err)
		if got := strings.Join(supervisor.orders, " "); got != want || isMisnamed != (want == "") || steps != len(supervisor.orders) {
			t.Errorf("%s: undoes %q in %d steps, with the error %v; want %q", ids, got, steps, err, want)
		}
	}
}

func TestOnlyAResumeRecallsThePauseOfARole(t *testing.T) {
	const ofFollower = string(cluster.PauseReplication)
	status := statusWithFaults(
		failure.Target{Event: admin.Event{Subject: "broker-1", Detail: admin.Faulted{Verb: "pause", Role: "controller"}}},
		failure.Target{Event: admin.Event{Subject: "broker-2", Detail: admin.Faulted{Verb: "kill", Role: "controller"}}},
		failure.Target{Event: admin.Event{Subject: "broker-2", Detail: admin.Faulted{Verb: ofFollower, Extent: "orders/0"}}},
		failure.Target{
			Event: admin.Event{Subject: "broker-3", Detail: admin.Faulted{Verb: ofFollower, Extent: "orders/1", Role: "leader:pay/0"}},
		},
	)
	for _, test := range []struct {
		verb                    cluster.Verb
		words, partitions, want string
	}{
		{cluster.Resume, "controller", "", "broker-1"},
		{cluster.Kill, "controller", "", "controller"},
		{cluster.Resume, "leader:orders/0", "", "leader:orders/0"},
		{cluster.Resume, "orders/0", "", "orders/0"},
		{cluster.Resume, "follower:orders/0", "", "broker-2 orders/0"},
		{cluster.Resume, "leader:pay/0", "", "broker-3 orders/1"},
		{cluster.Resume, "follower:orders/0", "pay/1", "broker-2 pay/1"},
		{cluster.Resume, "follower:orders/0 controller", "", "broker-2 broker-1"},
	} {
		typed := cluster.Order{Verb: test.verb, Words: strings.Fields(test.words)}
		typed.Extent.Partitions = strings.Fields(test.partitions)
		o := Recall(typed, &status)
		got := strings.Join(slices.Concat(o.Words, o.Extent.Partitions), " ")
		if got != test.want || strings.Join(typed.Words, " ") != test.words {
			t.Errorf("%+v: got %q, and the typed words are %q", test, got, typed.Words)
		}
	}
}

func TestAResumeWithoutASupervisorKeepsItsRole(t *testing.T) {
	if o := Recall(cluster.Order{Verb: cluster.Resume, Words: []string{"controller"}}, nil); o.Words[0] != "controller" {
		t.Errorf("got %v", o.Words)
	}
}
