package tui

// guide is what a screen teaches about its job. The keys themselves belong to the screen.
type guide struct {
	// hints has default keys in the order of the footer, which shows the first [maxHints] that can act. So the list also has the keys
	// of other selections, and those that step in where a cluster allows no faults.
	hints string
	page  []section // the help, two sections side by side
}

// section is a group of keys on a page of help.
type section struct {
	title   string
	entries []entry
}

// entry is a line of help. Its text fits into half of 80 columns.
type entry struct{ keys, text string }

var everywhere = section{"Everywhere", []entry{
	{"1", "tabs"},
	{"x", "all actions, as a menu"},
	{"U", "undo the last fault"},
	{":", "go to any topic or screen"},
	{"< >", "step through the past"},
	{"esc q", "back, quit"},
}}

var overviewGuide = guide{
	hints: "K P R F enter e d h N W n l A / q",
	page: []section{
		{"Fail the node", []entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause, also as a follower"},
			{"R", "start or restart it"},
		}},
		{"Look", []entry{
			{"enter", "open the selection"},
			{"l", "the log of the node"},
			{"I", "what if it dies?"},
			{"F", "partitions with problems"},
			{"!", "what happened?"},
		}},
		{"Try", []entry{
			{"n", "create a topic"},
			{"W", "measure what clients notice"},
			{"+", "start a reader or a writer"},
			{"B", "the tutorial"},
		}},
		{"Findings", []entry{
			{"A", "list all"},
			{"d", "evidence and advice"},
			{"e", "repair"},
			{"h", "mute"},
		}},
	},
}

var nodesGuide = guide{
	hints: "K P R l v I e /",
	page: []section{
		{"Fail the node", []entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause, also as a follower"},
			{"R", "start or restart it"},
		}},
		{"Look", []entry{
			{"l", "its log"},
			{"e", "its configs"},
			{"v", "partitions by broker"},
			{"I", "what if it dies?"},
		}},
		{"Change the cluster", []entry{
			{"n", "add a node"},
			{"D", "retire the broker"},
			{"b", "balance the brokers"},
			{"E", "elect the preferred leaders"},
		}},
		{"Find", []entry{
			{"/", "filter"},
			{"F", "only nodes with problems"},
			{"s", "sort"},
			{"space", "mark several"},
		}},
	},
}

var logGuide = guide{
	hints: "f / w K R",
	page: []section{
		{"Read", []entry{
			{"f", "pause, or follow"},
			{"/", "filter the lines"},
			{"w", "save them"},
		}},
		{"Fail the node", []entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause, also as a follower"},
			{"R", "start or restart it"},
		}},
	},
}

var placementGuide = guide{
	hints: "right K enter v i /",
	page: []section{
		{"What if it dies?", []entry{
			{"right left", "choose a broker or a rack"},
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
			{"E", "elect the preferred leaders"},
		}},
		{"Look", []entry{
			{"enter", "open the topic"},
			{"v", "by topic, or by partition"},
			{"i", "internal topics"},
			{"/", "filter"},
		}},
	},
}

var planGuide = guide{
	hints: "enter P X + - space e u b d w",
	page: []section{
		{"Prepare", []entry{
			{"b", "plan a balance"},
			{"space", "leave a move out"},
			{"e", "throttle and disk limit"},
			{"d", "all checks and notes"},
			{"w", "save it for Apache's tool"},
		}},
		{"Run", []entry{
			{"enter", "start the plan"},
			{"P", "pause, or continue"},
			{"+ -", "faster, slower"},
			{"X", "stop, and cancel its moves"},
			{"u", "plan the way back"},
		}},
	},
}

var topicsGuide = guide{
	hints: "enter t p n / *",
	page: []section{
		{"Look", []entry{
			{"enter", "open the topic"},
			{"t", "tail its records"},
			{"*", "search all topics"},
			{"#", "count records by key"},
		}},
		{"Change", []entry{
			{"n", "create a topic"},
			{"p", "write a record"},
			{"m", "move its replicas"},
			{"D", "delete it"},
		}},
		{"Try", []entry{
			{"+", "start a reader or a writer"},
			{"W", "measure what clients notice"},
			{"E", "elect the preferred leaders"},
		}},
		{"Find", []entry{
			{"/", "filter"},
			{"s", "sort, also by lag"},
			{"F", "only topics with problems"},
			{"i", "internal topics"},
			{"space", "mark several"},
		}},
	},
}

var topicGuide = guide{
	hints: "K P R enter e u t p v + /",
	page: []section{
		{"Fail a replica", []entry{
			{"left right", "choose the replica"},
			{"K", "kill its broker"},
			{"P", "pause only this follower"},
			{"R", "start or restart its broker"},
			{"E", "elect the preferred leader"},
		}},
		{"Look", []entry{
			{"v", "partitions, configs, groups"},
			{"t", "tail the topic"},
			{"enter", "tail this partition"},
			{"l", "the log of the broker"},
		}},
		{"Change", []entry{
			{"p", "write a record"},
			{"e", "change a config"},
			{"m", "move replicas"},
			{"D", "delete the topic"},
		}},
		{"Try", []entry{
			{"+ -", "start or stop a client"},
			{"W", "measure what clients notice"},
		}},
	},
}

var groupsGuide = guide{
	hints: "enter e F K / D",
	page: []section{
		{"Look", []entry{
			{"enter", "open the group"},
			{"F", "only groups with problems"},
			{"/", "filter"},
			{"s", "sort"},
		}},
		{"Change", []entry{
			{"e", "reset its offsets"},
			{"D", "delete it"},
			{"space", "mark several"},
		}},
		{"Fail its coordinating broker", []entry{
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
	},
}

var groupGuide = guide{
	hints: "v d t K + e P R N enter",
	page: []section{
		{"Look", []entry{
			{"v", "lag, or members"},
			{"d", "the next record to read"},
			{"t", "tail the partition"},
			{"enter", "open the topic"},
			{"T", "a longer time in the chart"},
		}},
		{"Change", []entry{
			{"e", "reset its offsets"},
			{"N", "skip the next record"},
			{"D", "delete the group"},
		}},
		{"Fail a member, or its broker", []entry{
			{"+", "add a member"},
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
	},
}

var recordsGuide = guide{
	hints: "esc f F / enter o O p K P J t left right c a",
	page: []section{
		{"Read", []entry{
			{"f", "pause, or follow"},
			{"enter", "open the record"},
			{"V", "raw, or as fields"},
			{"L", "the latest of each key"},
			{"t", "another topic"},
		}},
		{"Find", []entry{
			{"/", "search this topic"},
			{"*", "this key in all topics"},
			{"J", "jump to a time or offset"},
			{"T", "choose a time in the chart"},
			{"%", "count a field's values"},
		}},
		{"Fail the partition", []entry{
			{"K X", "kill or stop its leader"},
			{"P", "pause a follower"},
			{"R", "start a dead replica"},
			{"F", "only the lost records"},
			{"+", "start a writer"},
		}},
		{"Write and keep", []entry{
			{"p", "a new record"},
			{"a", "this record again"},
			{"D", "a tombstone for its key"},
			{"c w", "copy, or save to a file"},
			{"space", "mark several"},
		}},
	},
}

var timelineGuide = guide{
	hints: "enter right left l F / o d v",
	page: []section{
		{"A fault", []entry{
			{"enter", "its report, with a chart"},
			{"right", "go down to its events"},
			{"o", "the cluster when it began"},
			{"w", "save its report"},
		}},
		{"An event", []entry{
			{"enter", "the cluster at that moment"},
			{"left", "go up to the faults"},
			{"l", "the log of its node"},
			{"d y", "its details, as JSON"},
			{"w", "save these events"},
		}},
		{"Choose the events", []entry{
			{"F", "all, or those of the fault"},
			{"/", "search all events"},
			{"v", "a line for each event"},
			{"i", "internal topics"},
		}},
	},
}

var quorumGuide = guide{
	hints: "K P R l v /",
	page: []section{
		{"Fail the node", []entry{
			{"K", "kill it"},
			{"X", "stop it cleanly"},
			{"P", "pause it"},
			{"R", "start or restart it"},
		}},
		{"Look", []entry{
			{"l", "its log"},
			{"v", "znodes, then sessions"},
		}},
	},
}

var znodesGuide = guide{
	hints: "enter v f e n d /",
	page: []section{
		{"Look", []entry{
			{"enter", "open or close the znode"},
			{"d", "its details"},
			{"V", "as JSON, text or hex"},
			{"f", "follow its changes"},
			{"v", "sessions, then members"},
		}},
		{"Change", []entry{
			{"n", "create a znode"},
			{"e", "edit its data"},
			{"D", "delete it and its children"},
		}},
	},
}

var sessionsGuide = guide{
	hints: "enter v F K /",
	page: []section{
		{"Look", []entry{
			{"enter", "its ephemeral znode"},
			{"F", "only silent clients"},
			{"v", "members, then znodes"},
		}},
		{"Fail its broker", []entry{
			{"K X P", "kill, stop or pause it"},
			{"R", "start or restart it"},
		}},
	},
}
