package ui

import (
	"slices"
	"strings"
)

// Action is the one meaning that a key has in the whole console.
//
// Code names an action by its default key, as in Key{Keys: "K"}, Hint("K", "kills") or Keyed("Press {K}."). The
// [Keymap] of the user translates at the edges: [Meant] for a pressed key, and [KeyFor] for a shown one.
type Action struct {
	Name    string // in the user's settings
	Default string // the key that the settings replace; empty for none
	Fixed   string // keys that always work, also in dialogs, separated by spaces
	Task    Task
	Meaning string
}

// Actions has every key of the screens and of the console. Only those for [Changing] and [Rehearsing] may change the cluster.
var Actions = []Action{
	{"open", "", "enter", Looking, "open the selection, or take the next step"},
	{"details", "d", "", Looking, "show details: of a row, the evidence of a problem, a group's next record, a stack trace"},
	{"view", "v", "", Looking, "switch to the next view, such as a topic's configs, the placement or the znodes"},
	{"raw", "V", "", Looking, "show data raw or decoded"},
	{"tail", "t", "", Looking, "tail the records of a topic or partition"},
	{"log", "l", "", Looking, "show the log of a node"},
	{"follow", "f", "", Looking, "follow new records, lines or znodes, or stop following"},
	{"problems", "F", "", Looking, "show only the rows with problems, or all"},
	{"internal", "i", "", Looking, "show or hide internal topics"},
	{"findings", "A", "", Looking, "show all problems"},
	{"mute", "h", "", Looking, "mute or unmute a problem"},
	{"muted", "H", "", Looking, "show or hide muted problems"},
	{"faults", "!", "", Looking, "list the faults, with who had to wait"},
	{"what-if", "I", "", Looking, "show what the loss of a broker would do"},
	{"balance", "b", "", Looking, "plan a reassignment to balance the brokers, or show its progress"},
	{"search", "*", "", Looking, "search all topics, or the listed ones; on a record, for its key"},
	{"jump", "J", "", Looking, "jump to another place in a topic"},
	{"time", "T", "", Looking, "choose the time in a chart"},
	{"latest", "L", "", Looking, "show only the latest value of each key"},
	{"count-keys", "#", "", Looking, "count records by key"},
	{"count-values", "%", "", Looking, "count the values of a field"},
	{"origin", "o", "", Looking, "open the origin: a dead letter's original, or the moment when a fault began"},
	{"compare", "=", "", Looking, "compare the marked rows or records, or a run or a schema with an earlier one"},
	{"copy", "c", "", Looking, "copy to the clipboard"},
	{"json", "y", "", Looking, "show the selection as JSON"},
	{"save", "w", "", Looking, "save to a file"},
	{"action-log", "@", "", Looking, "list your changes, to undo or copy them"},

	{"new", "n", "", Changing, "create a topic, a node, or whatever the screen lists"},
	{"edit", "e", "", Changing, "change the selection: its configs, offsets or data, or the cause of a problem"},
	{"delete", "D", "", Changing, "delete the selection; a broker is retired, a transaction aborted"},
	{"produce", "p", "", Changing, "produce a record"},
	{"again", "a", "", Changing, "send a record again"},
	{"send-back", "O", "", Changing, "send dead letters back to their original topics"},
	{"skip", "N", "", Changing, "skip a group's next record, or a case of a lesson"},
	{"move", "m", "", Changing, "move replicas"},
	{"revert", "u", "", Changing, "reset a config, undo a plan, or heal the faults of clients"},

	{"kill", "K", "", Rehearsing, "kill a node"},
	{"stop", "X", "", Rehearsing, "stop a node, a drill, a plan or a connector"},
	{"pause", "P", "", Rehearsing, "pause or resume a node, a plan or a connector"},
	{"restart", "R", "", Rehearsing, "start or restart a node, a drill or a connector"},
	{"undo", "U", "", Rehearsing, "heal the latest fault"},
	{"repeat", ".", "", Rehearsing, "repeat the last fault"},
	{"mark-fault", "M", "", Rehearsing, "record a fault that kdrill did not cause"},
	{"measure", "W", "", Rehearsing, "stop the test clients, and check for losses; without any, start a writer and a reader"},
	{"more", "+", "", Rehearsing, "start a test client, or raise a plan's throttle"},
	{"less", "-", "", Rehearsing, "stop a test client, or lower a plan's throttle"},
	{"elect", "E", "", Rehearsing, "elect the preferred leaders"},
	{"lesson", "B", "", Rehearsing, "begin a lesson: a drill, step by step"},
	{"stop-task", "ctrl+x", "", Rehearsing, "stop a rolling restart, a copy, a save or a move"},

	{"down", "j", "down", Navigating, "move down"},
	{"up", "k", "up", Navigating, "move up"},
	{"left", "", "left", Navigating, "move left"},
	{"right", "", "right", Navigating, "move right"},
	{"first", "g", "home", Navigating, "move to the first row"},
	{"last", "G", "end", Navigating, "move to the last row"},
	{"half-down", "ctrl+d", "", Navigating, "half a page down"},
	{"half-up", "ctrl+u", "", Navigating, "half a page up"},
	{"page-down", "ctrl+f", "pgdown", Navigating, "a page down"},
	{"page-up", "ctrl+b", "pgup", Navigating, "a page up"},
	{"mark", "space", "", Navigating, "mark a row; keys then act on all marked rows, and a plan leaves it out"},
	{"mark-all", "ctrl+a", "", Navigating, "mark all rows that pass the filter, or unmark them"},
	{"sort", "s", "", Navigating, "sort by the next column"},
	{"reverse", "S", "", Navigating, "reverse the order"},
	{"filter", "/", "", Navigating, "filter the rows"},
	{"command", ":", "", Navigating, "open the command line"},
	{"next-tab", "", "tab", Navigating, "open the next tab"},
	{"previous-tab", "", "shift+tab", Navigating, "open the previous tab"},
	{"backward", "[", "", Navigating, "go back in the history of screens"},
	{"forward", "]", "", Navigating, "go forward in the history of screens"},
	{"earlier", "<", "", Navigating, "show an earlier moment, or step of a fault"},
	{"later", ">", "", Navigating, "show a later moment, or step of a fault"},
	{"cluster", "C", "", Navigating, "switch to another cluster"},
	{"rehearse", "ctrl+t", "", Navigating, "try on a local copy, or go back"},

	{"help", "?", "", Handling, "show the keys of the screen, and then all keys"},
	{"menu", "x", "", Handling, "list the possible actions, also those without a key; typing filters them"},
	{"cancel", "", "esc backspace", Handling, "clear marks or a filter, or go back"},
	{"back", "q", "", Handling, "go back, or quit"},
	{"read-only", "ctrl+o", "", Handling, "allow changes on a read-only cluster, or make it read-only again"},
	{"refresh", "r", "", Handling, "refresh now"},
	{"interval", "ctrl+r", "", Handling, "change the refresh interval"},
	{"freeze", "z", "", Handling, "freeze or continue the display"},
	{"enlarge", "_", "", Handling, "enlarge the focused pane, or show all panes"},
	{"save-screen", "ctrl+s", "", Handling, "save the screen to a file"},
	{"repaint", "", "ctrl+l", Handling, "repaint the screen"},
	{"suspend", "", "ctrl+z", Handling, "return to the shell; fg continues"},
	{"quit", "", "ctrl+c", Handling, "quit at once"},

	{"overview", "1", "", Switching, "Overview"},
	{"nodes", "2", "", Switching, "Nodes"},
	{"topics", "3", "", Switching, "Topics"},
	{"groups", "4", "", Switching, "Groups"},
	{"records", "5", "", Switching, "Records"},
	{"timeline", "6", "", Switching, "Timeline"},
	{"quorum", "7", "", Switching, "ZooKeeper, or the controllers of KRaft"},
	{"drills", "8", "", Switching, "Drills"},
	{"clients", "9", "", Switching, "Clients"},
	{"manage", "0", "", Switching, "More: drills, clients and administration"},
}

// DefaultKeys returns the keys of the action without settings. Code names the action by the first one.
func (a Action) DefaultKeys() []string { return strings.Fields(a.Default + " " + a.Fixed) }

// ActionOf returns the action of a default key.
func ActionOf(key string) (Action, bool) {
	i := slices.IndexFunc(Actions, func(a Action) bool { return slices.Contains(a.DefaultKeys(), key) })
	if i < 0 {
		return Action{}, false
	}
	return Actions[i], true
}
