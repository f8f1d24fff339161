package verbs

import (
	"strings"

	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// MoveOff plans to move all replicas away from brokers.
func MoveOff(nodes []string) []ui.Request {
	ids, err := reassign.ReadBrokers(strings.Join(nodes, " "))
	if err != nil {
		return []ui.Request{ui.Toast{Text: human.Sentence("Not possible: " + err.Error())}}
	}
	return PlanMoves(reassign.Request{Off: ids})
}
