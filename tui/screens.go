package tui

import (
	"kdrill/tui/contract"
	"kdrill/tui/screens/actions"
	"kdrill/tui/screens/client"
	"kdrill/tui/screens/clients"
	"kdrill/tui/screens/coordinators"
	"kdrill/tui/screens/drills"
	"kdrill/tui/screens/group"
	"kdrill/tui/screens/groups"
	"kdrill/tui/screens/manage"
	"kdrill/tui/screens/nodelog"
	"kdrill/tui/screens/nodes"
	"kdrill/tui/screens/overview"
	"kdrill/tui/screens/partitions"
	"kdrill/tui/screens/placement"
	"kdrill/tui/screens/plan"
	"kdrill/tui/screens/records"
	"kdrill/tui/screens/sessions"
	"kdrill/tui/screens/timeline"
	"kdrill/tui/screens/topic"
	"kdrill/tui/screens/topics"
	"kdrill/tui/screens/znodes"
)

const (
	recordsUnrecorded = "The contents of topics are not recorded."
	clientsUnrecorded = "The clients of the proxy are not recorded. The Timeline has their waits."
)

// screens has a row for each screen of the console, in the order of the tabs, the commands and the manual.
var screens = append([]screenRow{
	{
		name: contract.OverviewScreen, tab: "Overview", create: withoutSubject(overview.New), guide: overviewGuide,
		command: screenCommand{names: "overview", does: "nodes, leaders, latest events"},
	},
	{
		name: contract.NodesScreen, tab: "Nodes", inHelp: "Nodes", create: withoutSubject(nodes.New), guide: nodesGuide,
		command: screenCommand{
			names: "nodes node brokers", does: "brokers, the quorum and clients, or one of them", args: seenNodes,
			run: showNode,
		},
	},
	{
		name: contract.LogScreen, parent: contract.NodesScreen, title: "Log of a node", create: withSubject(nodelog.New),
		example:    "broker-1",
		guide:      logGuide,
		unrecorded: "The logs of nodes are not recorded.",
	},
	{
		name: contract.PlacementScreen, parent: contract.NodesScreen, title: "Placement", create: withSubject(placement.New),
		guide: placementGuide,
		command: screenCommand{
			names: "placement whatif", does: "where replicas are, and what a failure would do", args: lossNames,
		},
	},
	{
		name: contract.PlanScreen, parent: contract.NodesScreen, title: "A plan of moves", create: withoutSubject(plan.New),
		guide:      planGuide,
		unrecorded: "Plans of moves are not recorded.",
		command:    screenCommand{names: "plan moves", does: "the progress of moving replicas, or the plan in a file", run: showMoves},
	},
	{
		name: contract.TopicsScreen, tab: "Topics", inHelp: "Topics", create: withoutSubject(topics.New), guide: topicsGuide,
		command: screenCommand{names: "topics topic", does: "all topics, or one", args: topicNames, one: contract.TopicScreen},
	},
	{
		name: contract.TopicScreen, parent: contract.TopicsScreen, title: "A topic", inHelp: "a topic",
		create: withSubject(topic.New), example: "orders", hasTopicLayout: true, keepsAnswers: true, guide: topicGuide,
	},
	{
		name: contract.GroupsScreen, tab: "Groups", inHelp: "Groups", create: withoutSubject(groups.New), guide: groupsGuide,
		command: screenCommand{names: "groups group", does: "all consumer groups, or one", args: groupNames, one: contract.GroupScreen},
	},
	{
		name: contract.GroupScreen, parent: contract.GroupsScreen, title: "A group", inHelp: "a group",
		create: withSubject(group.New), example: "billing", guide: groupGuide,
	},
	{
		name: contract.RecordsScreen, tab: "Records", title: "Records without a topic", create: withoutSubject(topics.LastWritten),
		choosesSubject: true, layoutOf: contract.TopicsScreen, guide: topicsGuide,
		command: screenCommand{names: "records tail", does: "new records of a topic", args: topicNames},
	},
	{
		name: contract.RecordsScreen, parent: contract.RecordsScreen, title: "Records of a topic", inHelp: "Records",
		create: withSubject(records.New), example: "orders", hasTopicLayout: true, unrecorded: recordsUnrecorded, guide: recordsGuide,
	},
	{
		name: contract.TopicChoiceScreen, parent: contract.RecordsScreen, title: "Records: choose a topic",
		create:   withoutSubject(topics.Pick),
		layoutOf: contract.TopicsScreen, guide: topicsGuide,
	},
	{
		name: contract.SearchScreen, parent: contract.RecordsScreen, title: "Records of several topics",
		create: withSubject(records.NewSearch), example: "*", unrecorded: recordsUnrecorded,
		command: screenCommand{names: "find search", does: "search the records of all topics: find ORD-10100", run: findRecords},
	},
	{
		name: contract.KeysScreen, parent: contract.RecordsScreen, title: "Records by key",
		create: withSubject(records.NewKeys), example: "orders", unrecorded: recordsUnrecorded,
		command: screenCommand{names: "keys", does: "count the newest records of a topic by key", args: topicNames},
	},
	{
		name: contract.TimelineScreen, tab: "Timeline", inHelp: "Timeline", create: withoutSubject(timeline.New), guide: timelineGuide,
		command: screenCommand{names: "timeline events faults fault", does: "what happened: faults and events", one: contract.FaultScreen},
	},
	{
		name: contract.CoordinatorsScreen, tab: "ZooKeeper", create: withoutSubject(coordinators.New), guide: quorumGuide,
		command: screenCommand{names: "zookeeper zk coordinators", does: "ZooKeeper nodes, or the controllers of KRaft"},
	},
	{
		name: contract.ZnodesScreen, parent: contract.CoordinatorsScreen, title: "Znodes", create: withSubject(znodes.New),
		guide:      znodesGuide,
		unrecorded: "The contents of znodes are not recorded.",
		command:    screenCommand{names: "znodes znode", does: "all znodes, or one", args: znodePaths, run: openZnode},
	},
	{
		name: contract.SessionsScreen, parent: contract.CoordinatorsScreen, title: "Sessions", create: withoutSubject(sessions.New),
		guide:      sessionsGuide,
		unrecorded: "The sessions of ZooKeeper are not recorded.",
		command:    screenCommand{names: "sessions", does: "ZooKeeper sessions and their owners"},
	},
	{name: contract.FaultScreen, parent: contract.TimelineScreen, title: "A fault", create: withSubject(timeline.NewPage), example: "f1"},
	{
		name: contract.DrillsScreen, tab: "Drills", inHelp: "Drills", create: withoutSubject(drills.NewList),
		command: screenCommand{names: "drills drill", does: "rehearse failures, and see the results", one: contract.DrillScreen},
	},
	{name: contract.DrillScreen, parent: contract.DrillsScreen, title: "A drill", create: withSubject(drills.NewRun), example: "tutorial"},
	{
		name: contract.ClientsScreen, tab: "Clients", inHelp: "Clients", create: withoutSubject(clients.New), unrecorded: clientsUnrecorded,
		command: screenCommand{
			names: "clients client applications", does: "applications that use the proxy, or the waits of one",
			args: clientNames, one: contract.ClientScreen,
		},
	},
	{
		name: contract.ClientScreen, parent: contract.ClientsScreen, title: "Waits of a client", inHelp: "a client",
		create: withSubject(client.New), example: "checkout-1", unrecorded: clientsUnrecorded,
	},
	{
		name: contract.ManageScreen, tab: "Manage",
		create:  func(string, []contract.Done) contract.Screen { return manage.NewMenu(hiddenTabs) },
		command: screenCommand{names: "manage admin", does: "access, disks, schemas and more"},
	},
	{
		name: contract.PartitionsScreen, parent: contract.OverviewScreen, title: "Partitions", create: withSubject(partitions.New),
		command: screenCommand{names: "partitions", does: "the state of each partition, the worst first"},
	},
	{
		name: contract.ActionsScreen, parent: contract.OverviewScreen, title: "Actions",
		create:  func(_ string, log []contract.Done) contract.Screen { return actions.New(log) },
		command: screenCommand{names: "actions", does: "your changes as command lines"},
	},
}, listRows()...)
