package contract

import "kdrill/tui/widgets/ui"

// The names of the screens. Stored layouts contain them, so they must not change. Each has a row in tui/screens/screens.go, or is the
// name of a kind of list in package manage.
const (
	OverviewScreen     ui.ScreenName = "overview"
	PartitionsScreen   ui.ScreenName = "partitions"
	NodesScreen        ui.ScreenName = "nodes"
	ReplicasScreen     ui.ScreenName = "replicas"
	LogScreen          ui.ScreenName = "log"
	PlacementScreen    ui.ScreenName = "placement"
	TopicsScreen       ui.ScreenName = "topics"
	TopicScreen        ui.ScreenName = "topic"
	GroupsScreen       ui.ScreenName = "groups"
	GroupScreen        ui.ScreenName = "group"
	RecordsScreen      ui.ScreenName = "records"
	TopicChoiceScreen  ui.ScreenName = "choose-topic"
	KeysScreen         ui.ScreenName = "keys"
	TimelineScreen     ui.ScreenName = "timeline"
	CoordinatorsScreen ui.ScreenName = "coordinators"
	ZnodesScreen       ui.ScreenName = "znodes"
	SessionsScreen     ui.ScreenName = "sessions"
	FaultScreen        ui.ScreenName = "fault"
	DrillsScreen       ui.ScreenName = "drills"
	DrillScreen        ui.ScreenName = "drill"
	ClientsScreen      ui.ScreenName = "clients"
	ClientScreen       ui.ScreenName = "client"
	PlanScreen         ui.ScreenName = "plan"
	ManageScreen       ui.ScreenName = "manage"
	ActionsScreen      ui.ScreenName = "actions"

	// Lists of package manage that other screens open.
	BrokerScreen       ui.ScreenName = "broker"
	ACLsScreen         ui.ScreenName = "acls"
	TopicACLsScreen    ui.ScreenName = "topic-acls"
	AccessScreen       ui.ScreenName = "access"
	ProducersScreen    ui.ScreenName = "producers"
	SubjectScreen      ui.ScreenName = "subject"
	SchemaDiffScreen   ui.ScreenName = "schema-diff"
	SchemaTopicsScreen ui.ScreenName = "schema-topics"
	ConnectorsScreen   ui.ScreenName = "connectors"
)

// UnderReplicated is the argument of [PartitionsScreen] for the partitions that work with fewer replicas. The others are conditions.
const UnderReplicated = "under-replicated"
