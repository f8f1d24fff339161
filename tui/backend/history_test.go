package backend

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/tui/contract"
)

func TestAConsoleWithoutBrokersSearchesNoLogs(t *testing.T) {
	var b Backend
	msg := b.ReadFaults(contract.ReadFaults{LookBack: &admin.Snapshot{}}, history.Source{}, false)()
	if faults, ok := msg.(contract.Faults); !ok || faults.Searching != "" || faults.Searched != nil {
		t.Errorf("got %+v", msg)
	}
}
