// Package screens lists the screens of the console, with their tabs, commands, guides and layouts. Each screen is a package below it.
package screens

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
	"kdrill/tui/screens/records/newest"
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

// All has a row for each screen of the console, in the order of the tabs, the commands and the manual.
var All = append([]Row{
	{
		Name: contract.OverviewScreen, Tab: "Overview", Create: withoutSubject(overview.New), Guide: overviewGuide,
		Command: Command{Names: "overview", Does: "nodes, leaders, events"},
	},
	{
		Name: contract.NodesScreen, Tab: "Nodes", InHelp: "Nodes", Create: withoutSubject(nodes.New), Guide: nodesGuide,
		Command: Command{
			Names: "nodes node brokers", Does: "brokers, the quorum and clients, or one of them", Args: SeenNodes,
			Run: showNode,
		},
	},
	{
		Name: contract.ReplicasScreen, Parent: contract.NodesScreen, Title: "A broker", Create: withSubject(partitions.OfBroker),
		Example: "broker-1", Guide: replicasGuide,
	},
	{
		Name: contract.LogScreen, Parent: contract.NodesScreen, Title: "Log of a node", Create: withSubject(nodelog.New),
		Example:    "broker-1",
		Guide:      logGuide,
		Unrecorded: "The logs of nodes are not recorded.",
	},
	{
		Name: contract.PlacementScreen, Parent: contract.NodesScreen, Title: "Placement", Create: withSubject(placement.New),
		Guide: placementGuide,
		Command: Command{
			Names: "placement whatif", Does: "where replicas are, and what a failure would do", Args: lossNames,
		},
	},
	{
		Name: contract.PlanScreen, Parent: contract.NodesScreen, Title: "A plan of moves", Create: withoutSubject(plan.New),
		Guide:      planGuide,
		Unrecorded: "Plans of moves are not recorded.",
		Command:    Command{Names: "plan moves", Does: "the progress of moving replicas, or the plan in a file", Run: showMoves},
	},
	{
		Name: contract.TopicsScreen, Tab: "Topics", InHelp: "Topics", Create: withRecords(topics.New), Guide: topicsGuide,
		Command: Command{Names: "topics topic", Does: "all topics, or one", Args: TopicNames, One: contract.TopicScreen},
	},
	{
		Name: contract.TopicScreen, Parent: contract.TopicsScreen, Title: "A topic", InHelp: "a topic",
		Create: withSubject(topic.New), Example: "orders", HasTopicLayout: true, KeepsAnswers: true, Guide: topicGuide,
	},
	{
		Name: contract.GroupsScreen, Tab: "Groups", InHelp: "Groups", Create: withoutSubject(groups.New), Guide: groupsGuide,
		Command: Command{Names: "groups group", Does: "all consumer groups, or one", Args: GroupNames, One: contract.GroupScreen},
	},
	{
		Name: contract.GroupScreen, Parent: contract.GroupsScreen, Title: "A group", InHelp: "a group",
		Create: withSubject(group.New), Example: "billing", Guide: groupGuide,
	},
	{
		Name: contract.RecordsScreen, Tab: "Records", Title: "Records without a topic", Create: withRecords(topics.LastWritten),
		ChoosesSubject: true, LayoutOf: contract.TopicsScreen, Guide: pickGuide,
		Command: Command{Names: "records tail", Does: "new records of a topic, or of several", Args: TopicNames, Run: tailTopics},
	},
	{
		Name: contract.RecordsScreen, Parent: contract.RecordsScreen, Title: "Records of topics", InHelp: "Records",
		Create: withSubject(records.New), Example: "orders", HasTopicLayout: true, Unrecorded: recordsUnrecorded, Guide: recordsGuide,
	},
	{
		Name: contract.TopicChoiceScreen, Parent: contract.RecordsScreen, Title: "Records: choose a topic",
		Create:   withRecords(topics.Pick),
		LayoutOf: contract.TopicsScreen, Guide: pickGuide,
	},
	{
		Name: contract.KeysScreen, Parent: contract.RecordsScreen, Title: "Records by key",
		Create: withSubject(records.NewKeys), Example: "orders", Unrecorded: recordsUnrecorded,
		Command: Command{Names: "keys", Does: "count the newest records of a topic by key", Args: TopicNames},
	},
	{
		Name: contract.TimelineScreen, Tab: "Timeline", InHelp: "Timeline", Create: withoutSubject(timeline.New), Guide: timelineGuide,
		Command: Command{Names: "timeline events faults fault", Does: "what happened: faults and events", One: contract.FaultScreen},
	},
	{
		Name: contract.CoordinatorsScreen, Tab: "ZooKeeper", Create: withoutSubject(coordinators.New), Guide: quorumGuide,
		Command: Command{Names: "zookeeper zk coordinators", Does: "ZooKeeper nodes, or the controllers of KRaft"},
	},
	{
		Name: contract.ZnodesScreen, Parent: contract.CoordinatorsScreen, Title: "Znodes", Create: withSubject(znodes.New),
		Guide:      znodesGuide,
		Unrecorded: "The contents of znodes are not recorded.",
		Command:    Command{Names: "znodes znode", Does: "all znodes, or one", Args: znodePaths, Run: openZnode},
	},
	{
		Name: contract.SessionsScreen, Parent: contract.CoordinatorsScreen, Title: "Sessions", Create: withoutSubject(sessions.New),
		Guide:      sessionsGuide,
		Unrecorded: "The sessions of ZooKeeper are not recorded.",
		Command:    Command{Names: "sessions", Does: "ZooKeeper sessions and their owners"},
	},
	{Name: contract.FaultScreen, Parent: contract.TimelineScreen, Title: "A fault", Create: withSubject(timeline.NewPage), Example: "f1"},
	{
		Name: contract.DrillsScreen, Tab: "Drills", InHelp: "Drills", Create: withoutSubject(drills.NewList),
		Command: Command{Names: "drills drill", Does: "rehearse failures, and see the results", One: contract.DrillScreen},
	},
	{Name: contract.DrillScreen, Parent: contract.DrillsScreen, Title: "A drill", Create: withSubject(drills.NewRun), Example: "tutorial"},
	{
		Name: contract.ClientsScreen, Tab: "Clients", InHelp: "Clients", Create: withoutSubject(clients.New), Unrecorded: clientsUnrecorded,
		Command: Command{
			Names: "clients client applications", Does: "clients behind kdrill's proxy, and their delays",
			Args: ClientNames, One: contract.ClientScreen,
		},
	},
	{
		Name: contract.ClientScreen, Parent: contract.ClientsScreen, Title: "Waits of a client", InHelp: "a client",
		Create: withSubject(client.New), Example: "checkout-1", Unrecorded: clientsUnrecorded,
	},
	{
		Name: contract.ManageScreen, Tab: manage.MoreTitle,
		Create:  func(string, []contract.Done) contract.Screen { return manage.NewMenu(hiddenTabs) },
		Command: Command{Names: "manage admin", Does: "access, disks, schemas and more"},
	},
	{
		Name: contract.PartitionsScreen, Parent: contract.OverviewScreen, Title: "Partitions", Create: withSubject(partitions.New),
		Command: Command{Names: "partitions", Does: "the state of each partition, the worst first"},
	},
	{
		Name: contract.ActionsScreen, Parent: contract.OverviewScreen, Title: "Actions",
		Create:  func(_ string, log []contract.Done) contract.Screen { return actions.New(log) },
		Command: Command{Names: "actions", Does: "your changes as command lines"},
	},
}, listRows()...)

// withRecords creates a list of topics with the pane for the newest records.
func withRecords(create func() *topics.Screen) func(string, []contract.Done) contract.Screen {
	return withoutSubject(func() *topics.Screen { return create().WithRecords(&newest.Pane{}) })
}
