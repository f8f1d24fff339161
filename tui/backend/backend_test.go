package backend

import (
	"context"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// failingConnector accepts each change, after which a task fails.
type failingConnector struct{ Kafka }

func (failingConnector) Run(context.Context, operate.Operation, operate.Consent, reassign.Listener) (operate.Result, error) {
	return operate.Result{Done: "restarted billing, but task 0 has failed"}, &operate.ConnectorResultError{HasFailed: true}
}

// An error would open its form again.
func TestAnAcceptedChangeOfAConnectorIsAResult(t *testing.T) {
	restart := operate.RestartConnectors{Names: []string{"billing"}}
	done := New(Services{Kafka: failingConnector{}}).carryOut(restart, time.Time{}).(contract.Done)
	if done.Err != nil || !strings.Contains(done.Result, "has failed") {
		t.Errorf("got %+v", done)
	}
}

// tellingNodes is a supervisor that sends the spans only on request.
type tellingNodes struct{ Nodes }

func (tellingNodes) Status(context.Context) (cluster.Status, error) { return cluster.Status{}, nil }

func (tellingNodes) StatusWithSpans(context.Context) (cluster.Status, error) {
	return cluster.Status{Spans: []byte(`{}`)}, nil
}

// Otherwise a fault would lose its outages and waits, also in the result of the test clients.
func TestTheStatusAfterAChangeHasTheSpans(t *testing.T) {
	var sent StatusMsg
	b := New(Services{Nodes: tellingNodes{}, FollowsStatus: true})
	b.send = func(msg tea.Msg) { sent, _ = msg.(StatusMsg) }
	if b.sendStatus(); len(sent.Spans) == 0 {
		t.Error("the status has no spans")
	}
}
