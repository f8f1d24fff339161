package screens

import (
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// guide is what a screen teaches about its job. The keys themselves belong to the screen.
type guide struct {
	// Hints has default keys in the order of the footer, which shows the first [tui.maxHints] that can act. So the list also has the keys
	// of other selections, and those that step in where a cluster allows no faults.
	Hints string
	Page  []Section // the help, two sections side by side
}

// Section is a group of keys on a page of help.
type Section struct {
	Title   string
	Entries []Entry
}

// Entry is a line of help. Its text fits into half of 80 columns.
type Entry struct{ Keys, Text string }

// The two steps of a measurement.
var (
	startTraffic = Entry{"+", "1. start test clients"}
	checkLosses  = Entry{"W", "2. stop, check losses"}
)

var Everywhere = Section{"Everywhere", []Entry{
	{"1", "tabs"},
	{"x", "all actions, as a menu"},
	{"U", "heal the last fault"},
	{":", "go to any topic or screen"},
	{"< >", "step through the past"},
	{"esc q", "back; q on a tab quits"},
}}

var overviewGuide = guide{
	Hints: "K P X R F enter e N d h W n + l A / q *",
	Page: []Section{
		{"Fail the node", []Entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it or its replication"},
			{"R", "start or restart it"},
		}},
		{"Look", []Entry{
			{"enter", "open the selection"},
			{"l", "the log of the node"},
			{"I", "preview its failure"},
			{"F", "partitions with problems"},
			{"!", "list the past faults"},
		}},
		{"Try", []Entry{
			{"n", "create a topic"},
			startTraffic,
			checkLosses,
			{"B", "the tutorial"},
		}},
		{"Problems", []Entry{
			{"A", "list all"},
			{"d", "evidence and advice"},
			{"e N", "repair; skip the record"},
			{"h", "mute"},
		}},
	},
}

var nodesGuide = guide{
	Hints: "K P X R enter l v I e /",
	Page: []Section{
		{"Fail the node", []Entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it or its replication"},
			{"R", "start or restart it"},
		}},
		{"Look", []Entry{
			{"enter", "its replicas"},
			{"l", "its log"},
			{"e", "its configs"},
			{"v", "partitions by broker"},
			{"I", "preview its failure"},
		}},
		{"Change the cluster", []Entry{
			{"n", "add a node"},
			{"D", "retire the broker"},
			{"b", "balance the brokers"},
			{"E", "elect the preferred leaders"},
		}},
		{"Find", []Entry{
			{"/", "filter"},
			{"F", "only nodes with problems"},
			{"s", "sort"},
			{"space", "mark several"},
		}},
	},
}

var replicasGuide = guide{
	Hints: "enter t / K P w",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "open the partition's topic"},
			{"t", "tail the partition"},
			{"v", "replicas, configs, log"},
			{"/", "filter"},
			{"w", "save the list"},
		}},
		{"Fail the broker", []Entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it"},
			{"R", "start or restart it"},
		}},
	},
}

var logGuide = guide{
	Hints: "f / K P X R w",
	Page: []Section{
		{"Read", []Entry{
			{"f", "freeze, or follow"},
			{"/", "filter the lines"},
			{"w", "save them"},
		}},
		{"Fail the node", []Entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it or its replication"},
			{"R", "start or restart it"},
		}},
	},
}

var placementGuide = guide{
	Hints: "right K P X enter v i /",
	Page: []Section{
		{"What if it dies?", []Entry{
			{"right left", "choose a broker or a rack"},
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
			{"E", "elect the preferred leaders"},
		}},
		{"Look", []Entry{
			{"enter", "open the topic"},
			{"v", "by topic, or by partition"},
			{"i", "internal topics"},
			{"/", "filter"},
		}},
	},
}

var planGuide = guide{
	Hints: "enter P X + - space e u b d w",
	Page: []Section{
		{"Prepare", []Entry{
			{"b", "plan a balance"},
			{"space", "leave a move out"},
			{"e", "throttle and disk limit"},
			{"d", "all checks and notes"},
			{"w", "save it for Apache's tool"},
		}},
		{"Run", []Entry{
			{"enter", "start the plan"},
			{"P", "pause, or continue"},
			{"+ -", "faster, slower"},
			{"X", "stop, and cancel its moves"},
			{"u", "plan the way back"},
		}},
	},
}

var topicsGuide = guide{
	Hints: "enter space t p n / * v",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "open the topic"},
			{"t", "tail its records"},
			{"*", "search all topics"},
			{"#", "count records by key"},
			{"v", "the list, or a tree"},
			{"=", "compare the marked configs"},
		}},
		{"Change", []Entry{
			{"n", "create a topic"},
			{"p", "write a record"},
			{"e", "its configs"},
			{"m", "move its replicas"},
			{"D", "delete it"},
		}},
		{"Try", []Entry{
			startTraffic,
			checkLosses,
			{"E", "elect the preferred leaders"},
		}},
		{"Find", []Entry{
			{"/ s", "filter; sort, also by lag"},
			{"F i", "only problems; internal"},
			{"space", "mark several"},
			{"ctrl+a", "mark all that match"},
		}},
	},
}

var pickGuide = guide{
	Hints: "enter space * n",
	Page: []Section{{"Choose", []Entry{
		{"/", "filter; or just type a name"},
		{"enter", "tail the topic"},
		{"space", "mark several"},
		{"*", "search all topics"},
	}}},
}

var topicGuide = guide{
	Hints: "K P X R enter e u t p v + /",
	Page: []Section{
		{"Fail a replica", []Entry{
			{"left right", "choose the replica"},
			{"K", "kill its broker"},
			{"P", "pause a follower"},
			{"R", "start or restart its broker"},
			{"E", "elect the preferred leader"},
		}},
		{"Look", []Entry{
			{"v", "partitions, configs, groups"},
			{"t", "tail the topic"},
			{"enter", "tail this partition"},
			{"l", "the log of the broker"},
		}},
		{"Change", []Entry{
			{"p", "write a record"},
			{"e", "its configs"},
			{"m", "move replicas"},
			{"D", "delete the topic"},
		}},
		{"Try", []Entry{
			startTraffic,
			checkLosses,
			{"-", "stop one client"},
		}},
	},
}

var groupsGuide = guide{
	Hints: "enter N e F / D",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "open the group"},
			{"F", "only groups with problems"},
			{"/", "filter"},
			{"s", "sort"},
		}},
		{"Change", []Entry{
			{"e", "reset its offsets"},
			{"N", "skip the record it is stuck on"},
			{"n", "copy them to a new group"},
			{"D", "delete it"},
			{"space", "mark several"},
		}},
		{"Fail its coordinating broker", []Entry{
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
		{"Try", []Entry{
			startTraffic,
			checkLosses,
		}},
	},
}

var groupGuide = guide{
	Hints: "v d N t K + e P R enter",
	Page: []Section{
		{"Look", []Entry{
			{"v", "lag, or members"},
			{"d", "the next record to read"},
			{"t", "tail from its commit"},
			{"enter", "open the topic"},
			{"T", "a longer time in the chart"},
		}},
		{"Change", []Entry{
			{"e", "reset its offsets"},
			{"N", "skip the next record"},
			{"D", "delete the group"},
		}},
		{"Fail a member, or its broker", []Entry{
			startTraffic,
			checkLosses,
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
	},
}

var recordsGuide = guide{
	Hints: "esc = f F / enter o O p K P J t left right c a",
	Page: []Section{
		{"Read", []Entry{
			{"f", "freeze, or follow"},
			{"enter", "the record, and its groups"},
			{"V", "show raw values, or fields"},
			{"L", "the latest of each key"},
			{"t", "another topic"},
		}},
		{"Find", []Entry{
			{"/", "search this topic"},
			{"*", "this key in all topics"},
			{"J", "jump to a time or an offset"},
			{"T", "choose a time in the chart"},
			{"%", "count a field's values"},
		}},
		{"Fail the partition", []Entry{
			{"K X", "kill or stop its leader"},
			{"P", "pause a follower"},
			{"R", "start a dead replica"},
			{"F", "list the lost records"},
			{"+ W", "test clients; check losses"},
		}},
		{"Write or save", []Entry{
			{"p", "a new record"},
			{"a", "this record again"},
			{"e", "again, from your editor"},
			{"c w", "copy, or save to a file"},
			{"space =", "mark several; compare two"},
		}},
	},
}

var timelineGuide = guide{
	Hints: "enter c space = right left l F / o d v",
	Page: []Section{
		{"A fault", []Entry{
			{"enter", "its report, with a chart"},
			{"right", "go down to its events"},
			{"o", "the cluster when it began"},
			{"c w", "copy or save its report"},
			{"space =", "mark two, and compare them"},
		}},
		{"An event", []Entry{
			{"enter", "the cluster at that moment"},
			{"left", "go up to the faults"},
			{"l", "the log of its node"},
			{"d y", "its details, as JSON"},
			{"w", "save these events"},
		}},
		{"Choose the events", []Entry{
			{"F", "all, or those of the fault"},
			{"/", "search all events"},
			{"v", "a line for each event"},
			{"i", "internal topics"},
		}},
	},
}

var quorumGuide = guide{
	Hints: "K P X R l v /",
	Page: []Section{
		{"Fail the node", []Entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it"},
			{"R", "start or restart it"},
		}},
		{"Look", []Entry{
			{"l", "its log"},
			{"v", "znodes, then sessions"},
		}},
	},
}

var znodesGuide = guide{
	Hints: "enter v f e n d /",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "open or close the znode"},
			{"d", "its details"},
			{"V", "as JSON, text or hex"},
			{"f", "follow its changes"},
			{"v", "sessions, then members"},
		}},
		{"Change", []Entry{
			{"n", "create a znode"},
			{"e", "edit its data"},
			{"D", "delete it and its children"},
		}},
	},
}

var sessionsGuide = guide{
	Hints: "enter v F K /",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "its ephemeral znode"},
			{"F", "only silent clients"},
			{"v", "members, then znodes"},
		}},
		{"Fail its broker", []Entry{
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
	},
}

// listGuides has the guides of those lists on Manage that have many keys.
var listGuides = map[ui.ScreenName]guide{contract.ConnectorsScreen: {
	Hints: "R X P e d v t enter /",
	Page: []Section{
		{"Look", []Entry{
			{"enter", "its config and offsets"},
			{"d", "its stack traces"},
			{"v", "its group or a topic"},
			{"t", "tail one of its topics"},
		}},
		{"Repair", []Entry{
			{"R", "restart it, with its tasks"},
			{"P", "pause or resume it"},
			{"e", "edit its configuration"},
			{"X", "stop it, as for a reset"},
			{"n", "apply a file"},
			{"D", "delete it"},
		}},
	},
}}
