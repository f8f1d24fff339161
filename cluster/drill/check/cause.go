package check

import (
	"slices"
	"strings"
)

// mistake is a usual cause of findings.
type mistake int

const (
	earlyCommit mistake = iota
	resetToLatest
	noFlush
	ignoredError
	earlyAnswer
	weakAcks
	droppedPoll
	noIdempotence
	outsideTransaction
	noTransaction
	uncommittedWork
	poison
	deadConsumer
	noReset
	unknown
)

var mistakes = map[mistake]string{
	earlyCommit:        "offsets are committed before the work is done: commit only records whose output is confirmed",
	resetToLatest:      "a partition without a valid committed offset is read from its end",
	noFlush:            "the program ends before its work is confirmed: finish it, and flush the producer, before the exit",
	ignoredError:       "the error of a write is ignored: check the result of each write",
	earlyAnswer:        "a record counts as done before the broker has confirmed it: wait for the confirmation",
	weakAcks:           "writes are confirmed before all replicas have them, or their errors are ignored",
	droppedPoll:        "after an error, the other records of the same poll are skipped: handle the error for each record",
	noIdempotence:      "the producer repeats writes without idempotence",
	outsideTransaction: "offsets are committed outside of the transaction",
	noTransaction:      "work is repeated after a crash: write in transactions, or store each record by a unique id",
	uncommittedWork:    "finished work is not committed before the program gives up a partition",
	poison:             "one bad record stops the program: skip it, or move it to a topic for dead letters",
	deadConsumer:       "the client has given up after an error, but the process lives: exit, or create a new client",
	noReset:            "the program cannot continue when its offset is out of range",
	unknown:            "unknown: see the events and the output of the program",
}

// library has the settings and calls of a client library that correct mistakes.
type library struct {
	title     string
	announces []string // parts of the software that it names in requests
	advice    map[mistake]string
}

var libraries = []library{
	{"Java's client", []string{"apache-kafka-java"}, map[mistake]string{
		earlyCommit: "enable.auto.commit=false, and commitSync after the work", resetToLatest: "auto.offset.reset=earliest", noReset: "auto.offset.reset=earliest",
		noFlush: "close() in a shutdown hook", ignoredError: "the future or the callback of send()", earlyAnswer: "send(…).get()", weakAcks: "acks=all",
		noIdempotence: "enable.idempotence=true", outsideTransaction: "sendOffsetsToTransaction", uncommittedWork: "commitSync in onPartitionsRevoked",
	}},
	{"librdkafka", []string{"rdkafka", "confluent-kafka-"}, map[mistake]string{
		earlyCommit: "enable.auto.offset.store=false, and store or commit offsets after the work", resetToLatest: "auto.offset.reset=earliest", noReset: "auto.offset.reset=earliest",
		noFlush: "flush()", ignoredError: "the delivery report", earlyAnswer: "the delivery report", weakAcks: "acks=all",
		noIdempotence: "enable.idempotence=true", outsideTransaction: "send_offsets_to_transaction", uncommittedWork: "a commit in the revoke callback, and close()",
		deadConsumer: "the errors from poll(), and a timeout for each call of a transaction",
	}},
	{"franz-go", []string{"kgo"}, map[mistake]string{
		earlyCommit: "DisableAutoCommit, and CommitRecords when all earlier records are done", resetToLatest: "ConsumeResetOffset(NewOffset().AtStart())",
		noFlush: "Flush before Close", ignoredError: "the error in the promise of Produce", earlyAnswer: "ProduceSync", weakAcks: "RequiredAcks(AllISRAcks())",
		noIdempotence: "leave out DisableIdempotentWrite", outsideTransaction: "GroupTransactSession", uncommittedWork: "BlockRebalanceOnPoll, or a commit in OnPartitionsRevoked",
	}},
	{"Sarama", []string{"sarama"}, map[mistake]string{
		earlyCommit: "MarkMessage after the work", resetToLatest: "Consumer.Offsets.Initial = OffsetOldest", noFlush: "Close", ignoredError: "the channel Errors()",
		earlyAnswer: "SyncProducer", weakAcks: "Producer.RequiredAcks = WaitForAll", noIdempotence: "Producer.Idempotent", outsideTransaction: "AddOffsetsToTxn",
	}},
	{"KafkaJS", []string{"kafkajs"}, map[mistake]string{
		earlyCommit: "await the work in eachMessage", resetToLatest: "fromBeginning: true", noFlush: "await disconnect()", ignoredError: "await send()", earlyAnswer: "await send()",
		noIdempotence: "idempotent: true", outsideTransaction: "sendOffsets", deadConsumer: "the event CRASH",
	}},
	{"kafka-python", []string{"kafka-python", "aiokafka"}, map[mistake]string{
		earlyCommit: "enable_auto_commit=False, and commit() after the work", resetToLatest: "auto_offset_reset='earliest'", noFlush: "flush()",
		ignoredError: "the future of send()", earlyAnswer: "the future of send()", weakAcks: "acks='all'", noIdempotence: "enable_idempotence=True",
	}},
}

// cause returns the likely cause of a finding, with the advice for the program's library. The caller holds the mutex.
func (s *Session) cause(kind Kind, first *entry) string {
	m := s.mistake(kind, first)
	for _, l := range libraries {
		if l.advice[m] != "" && slices.ContainsFunc(l.announces, func(name string) bool { return strings.Contains(s.wire.software, name) }) {
			return mistakes[m] + ". With " + l.title + ": " + l.advice[m]
		}
	}
	return mistakes[m]
}

func (s *Session) mistake(kind Kind, first *entry) mistake {
	c, source := s.now, s.Subject.Source()
	type rule struct {
		applies bool
		mistake
	}
	rules := map[Kind][]rule{
		Lost: {
			{!source && !c.fetchedSince(c.began, first), resetToLatest},
			{c.early, earlyCommit},
			{c.refused && !source && c.crashed, earlyCommit},
			{c.refused || c.unanswered || c.overtaken, ignoredError},
			{c.stopped, noFlush},
			{c.extra != nil && !c.crashed, droppedPoll},
			{c.broker && !s.Subject.Sink(), weakAcks},
			{source, earlyAnswer},
			{c.crashed || c.rebalance, earlyCommit},
		},
		Duplicated: {
			{c.crashed && s.wire.transactions && !source, outsideTransaction},
			{c.unanswered || c.overtaken, noIdempotence},
			{c.crashed, noTransaction},
			{!source && (c.stopped || c.rebalance), uncommittedWork},
		},
		Reordered: {{c.overtaken || c.unanswered || c.broker, noIdempotence}},
		Stalled:   {{c.extra != nil, poison}, {c.deleted, noReset}, {c.fetchError || c.refused || c.unanswered || c.broker, deadConsumer}},
		CrashLoop: {{c.extra != nil, poison}, {c.deleted, noReset}},
	}[kind]
	if i := slices.IndexFunc(rules, func(r rule) bool { return r.applies }); i >= 0 {
		return rules[i].mistake
	}
	return unknown
}
