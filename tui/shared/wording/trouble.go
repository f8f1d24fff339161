package wording

import (
	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

const afterRefusal = " Further attempts could lock the account, so the console has stopped: {r} tries again."

// Trouble describes the problem of a cluster, and what the console does about it.
func Trouble(s *admin.Snapshot) string {
	if s.LoginRefused {
		return human.Sentence(s.Problem) + ui.Keyed(afterRefusal)
	}
	return ui.Trouble(s.Problem)
}

// ReadTrouble describes the error of a list that the console reads repeatedly.
func ReadTrouble(err error) string {
	problem := "Could not read this: " + err.Error()
	if kclient.LoginRefused(err) {
		return human.Sentence(problem) + ui.Keyed(afterRefusal)
	}
	return ui.Trouble(problem)
}
