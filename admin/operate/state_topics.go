package operate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// stateTopic is a kind of topic in which Kafka or one of its services keeps its own state.
type stateTopic struct {
	names   string // a regular expression; see connectPrefix for CONNECT
	isUsual bool   // the name is only a convention
	state   string
	loss    string // the consequence if records are deleted
	growth  string // the consequence of more partitions
	foreign string // the consequence of records from another topic; empty if brokers refuse them
}

// connectPrefix matches the beginning of the names that Connect's topics usually have, also those of MirrorMaker.
const connectPrefix = `(?i)(^mm2|(^|[._-]|kafka)connect([._-].*)?)[._-]`

const (
	brokersLoseState = "After their next restart, brokers look for groups or transactions in other partitions, " +
		"and no longer find their state."
	olderValuesWin = "With more partitions, a key moves to another one, and an older value can win after a restart."
)

var stateTopics = []stateTopic{
	{
		names: `^__consumer_offsets$`, state: "the offsets of all groups", growth: brokersLoseState,
		loss: "every group loses its position: it reads its topics again or skips records, as auto.offset.reset decides",
	},
	{
		names: `^__transaction_state$`, state: "the state of all transactions", growth: brokersLoseState,
		loss: "open transactions never end and block consumers with read_committed, and old producers are no longer fenced",
	},
	{
		names: `^__share_group_state$`, state: "the state of all share groups", growth: brokersLoseState,
		loss: "every share group loses its position, and receives records again or skips them",
	},
	{
		names: `^__remote_log_metadata$`, state: "the list of all segments in tiered storage",
		loss:    "the brokers no longer find the records in remote storage",
		growth:  "With more partitions, brokers look for this list in the wrong ones.",
		foreign: "make brokers look for the wrong segments",
	},
	{
		names: `^_schemas($|[._-])|^kafkasql-journal$`, isUsual: true, state: "the schemas of a schema registry",
		loss:    "the registry is empty after its next restart and reuses ids, so that records with a schema can no longer be decoded",
		growth:  "A registry needs its records in order, in one partition.",
		foreign: "replace schemas with the same id or version, so that records are decoded wrongly",
	},
	{
		names: `CONNECToffsets?($|[._-])`, isUsual: true, state: "the offsets of Kafka Connect's source connectors", growth: olderValuesWin,
		loss:    "source connectors lose their position, and copy their data again or skip some",
		foreign: "replace positions, so that connectors skip data or copy it again",
	},
	{
		names: `CONNECTconfigs?($|[._-])`, isUsual: true, state: "the configs of Kafka Connect's connectors",
		loss:    "all connectors are gone when the workers restart",
		growth:  "Workers do not start if it has more than one partition.",
		foreign: "create, change or delete connectors",
	},
	{
		names: `CONNECTstatus(es)?($|[._-])`, isUsual: true, state: "the status of Kafka Connect's connectors", growth: olderValuesWin,
		loss:    "workers lose the status of connectors and tasks, and the lists of their topics",
		foreign: "make workers report a wrong status",
	},
	{
		names: `-changelog$`, isUsual: true, state: "a state store of Kafka Streams",
		loss:    "a task that restores its store starts with incomplete state",
		growth:  "The application does not start if the number of partitions differs from that of its tasks.",
		foreign: "replace values in the store when a task restores it",
	},
	{
		names: `^(schema-?history|schema-changes|dbhistory)[._-]`, isUsual: true, state: "the schema history of a Debezium connector",
		loss:    "the connector fails at its next restart, until its history is recovered or it takes a new snapshot",
		growth:  "The connector needs its history in order, in one partition.",
		foreign: "give the connector wrong definitions of tables at its next restart",
	},
	{
		names: `^_confluent-ksql-.*_command_topic$`, isUsual: true, state: "the statements of ksqlDB",
		loss:    "ksqlDB loses all streams, tables and persistent queries at its next restart",
		growth:  "ksqlDB needs its statements in order, in one partition.",
		foreign: "run as statements, or stop ksqlDB from running new ones",
	},
}

// findState reports each kind of state in topics, with the topics that hold it. s may be nil.
func findState(s *admin.Snapshot, topics []string, found func(kind stateTopic, holders []string)) {
	prefixes := connectPrefixes(s)
	for _, kind := range stateTopics {
		pattern := regexp.MustCompile(strings.Replace(kind.names, "CONNECT", prefixes, 1))
		matching := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !pattern.MatchString(topic) })
		if len(matching) > 0 {
			found(kind, matching)
		}
	}
}

// connectPrefixes returns [connectPrefix], and the ids of the groups of workers, after which their topics are often named.
func connectPrefixes(s *admin.Snapshot) string {
	all := []string{connectPrefix}
	if s != nil {
		for id, protocol := range s.OtherGroups {
			if protocol == "connect" {
				all = append(all, `^_*`+regexp.QuoteMeta(strings.ToValidUTF8(id, "?"))+`[._-]`)
			}
		}
	}
	return "(" + strings.Join(all, "|") + ")"
}

func (k stateTopic) describe(topics []string) string {
	prefix, verb := "By its name, ", " holds "
	if len(topics) > 1 {
		prefix, verb = "By their names, ", " hold "
	}
	if !k.isUsual {
		prefix = ""
	}
	return prefix + human.And(topics) + verb + k.state + "."
}

// stateLoss returns the consequences if the records of topics are deleted, one for each kind of state that they hold.
func stateLoss(s *admin.Snapshot, topics ...string) (all []Consequence) {
	findState(s, topics, func(kind stateTopic, holders []string) {
		verb := "hold "
		if kind.isUsual {
			verb = "seem to hold "
		}
		all = append(all, Consequence{
			Text: kind.describe(holders), Detail: "Without these records, " + kind.loss + ".",
			Kind: "topics " + verb + kind.state, Names: holders, Harm: LosesData,
		})
	})
	return all
}

// stateOverwrite returns sentences about the consequences of a copy to a topic, or "" if the topic holds no state.
func stateOverwrite(s *admin.Snapshot, topic string) (text string) {
	findState(s, []string{topic}, func(kind stateTopic, holders []string) {
		if kind.foreign != "" {
			text = sentences(text, kind.describe(holders), "New records can "+kind.foreign+".")
		}
	})
	return text
}

// stateGrowth returns sentences about the consequences of more partitions, or "" if the topic holds no state. s may be nil.
func stateGrowth(s *admin.Snapshot, topic string) (text string) {
	findState(s, []string{topic}, func(kind stateTopic, holders []string) {
		if kind.isUsual {
			text = sentences(text, kind.describe(holders))
		}
		text = sentences(text, kind.growth)
	})
	return text
}

// frameworkNames matches the topics that frameworks keep for themselves, apart from [stateTopics].
const frameworkNames = `^_|-repartition$|^(changelog|repartition)__|-__assignor-__leader$|` +
	`\.checkpoints\.internal$|^mm2-.*\.internal$|(^|\.)heartbeats$`

var infrastructureNames = sync.OnceValue(func() *regexp.Regexp {
	names := frameworkNames
	for _, kind := range stateTopics {
		names += "|(" + strings.Replace(kind.names, "CONNECT", connectPrefixes(nil), 1) + ")"
	}
	return regexp.MustCompile(names)
})

// IsInfrastructure reports whether a topic belongs to Kafka or, by its name, to a registry or a framework. No key may choose such a
// topic by itself. s may be nil.
func IsInfrastructure(s *admin.Snapshot, topic string) bool {
	isFound := infrastructureNames().MatchString(topic)
	if !isFound && connectSuffix().MatchString(topic) { // only the id of a group of workers can decide
		findState(s, []string{topic}, func(stateTopic, []string) { isFound = true })
	}
	return isFound
}

var connectSuffix = lazy.Regexp(`(?i)[._-](offsets?|configs?|status(es)?)($|[._-])`)

// WriteWarning returns sentences about the consequences of a record in a topic of the infrastructure, or "" for any other topic.
func WriteWarning(s *admin.Snapshot, topic string) (text string) {
	findState(s, []string{topic}, func(kind stateTopic, holders []string) {
		text = sentences(kind.describe(holders), "A record can "+cmp.Or(kind.foreign, "damage this state")+".")
	})
	if text == "" && IsInfrastructure(s, topic) {
		return "By its name, " + topic + " is the internal topic of a service or a framework, which may fail on your record."
	}
	return text
}
