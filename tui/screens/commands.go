package screens

import (
	"path"
	"slices"
	"strings"

	"kdrill/admin/reassign"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/recall"
	"kdrill/tui/widgets/ui"
)

func showNode(name string) ui.Request { return contract.ShowNode{Name: name} }

// tailTopics opens the records of the topics that the user has typed.
func tailTopics(arg string) ui.Request {
	if !contract.IsScope(arg) {
		return ui.Open{Screen: contract.RecordsScreen, Arg: arg}
	}
	scope := contract.ParseScope(arg)
	scope.Topics = slices.Compact(slices.Sorted(slices.Values(scope.Topics)))
	for _, name := range scope.Topics {
		if len(scope.Topics) > 1 && strings.ContainsAny(name, "/@") {
			return ui.Warning(ui.Clean(name) + " is not the name of a topic: a tail of several topics reads all their partitions.")
		}
	}
	return scope.Search()
}

func FindRecords(filter string) ui.Request {
	if filter == "" {
		return append(contract.Scope{}.Search(), contract.AskFilter{})
	}
	return ui.InOrder(recall.Remember{Kind: recall.RecordFilters, Text: filter}, contract.Scope{Filter: filter}.Search())
}

func openZnode(at string) ui.Request {
	if at != "" {
		at = path.Clean("/" + at)
	}
	return ui.Open{Screen: contract.ZnodesScreen, Arg: at}
}

// showMoves is the command for the last plan, or for the plan in a file.
func showMoves(file string) ui.Request {
	if file == "" {
		return contract.ShowMoves{}
	}
	return verbs.PlanMoves(reassign.Request{File: file})
}
