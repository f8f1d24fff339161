package backend

import (
	"context"
	"strings"
	"testing"
	"time"

	"kdrill/admin/operate"
	"kdrill/tui/contract"
)

// failingConnector accepts each change, after which a task fails.
type failingConnector struct{ Kafka }

func (failingConnector) Do(context.Context, operate.Operation) (string, error) {
	return "restarted billing, but task 0 has failed", &operate.ConnectorResultError{HasFailed: true}
}

// An error would open its form again.
func TestAnAcceptedChangeOfAConnectorIsAResult(t *testing.T) {
	restart := operate.RestartConnectors{Names: []string{"billing"}}
	done := New(Services{Kafka: failingConnector{}}).carryOut(restart, time.Time{}).(contract.Done)
	if done.Err != nil || !strings.Contains(done.Result, "has failed") {
		t.Errorf("got %+v", done)
	}
}
