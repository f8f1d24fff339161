package check

import (
	"kdrill/admin/apps/library"
	"kdrill/internal/human"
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
	earlyPosition
	noAcks
	ownRetry
	endlessWait
	swallowedStoreError
	commitAtShutdown
	fixedPartitions
	unsavedProgress
	limitedRetries
	ignoredCommit
	droppedRetry
	retryTopic
	deadStage
	shortCommit
	mismatchedOffsets
	droppedAtFailover
	noGroup
	unknown
)

var mistakes = map[mistake]string{
	earlyCommit:         "offsets are committed before the work is done: commit only records whose output is confirmed",
	resetToLatest:       "a partition without a valid committed offset is read from its end",
	noFlush:             "the program ends before its work is confirmed: finish it, and flush the producer, before the exit",
	ignoredError:        "the error of a write is ignored: check the result of each write, and do not just log a failure",
	earlyAnswer:         "a record counts as done before the broker has confirmed it: wait for the confirmation",
	weakAcks:            "with acks=1, the leader confirms a write before its followers have it",
	droppedPoll:         "after an error, the other records of the same poll are skipped: handle the error for each record",
	noIdempotence:       "the producer repeats writes without idempotence",
	outsideTransaction:  "offsets are committed outside of the transaction",
	noTransaction:       "work is repeated after a crash: write in transactions, or store each record by a unique id",
	uncommittedWork:     "finished work is not committed before the program gives up a partition",
	poison:              "one bad record stops the program: skip it, or move it to a topic for dead letters",
	deadConsumer:        "the client sends no more requests after an error, but the process lives: exit, or create a new client",
	noReset:             "the program cannot continue when its offset is out of range",
	earlyPosition:       "the program saves its position before the work is done: save both in one transaction, or the position last",
	noAcks:              "with acks=0, the broker confirms nothing, so the program cannot notice a failed write",
	ownRetry:            "the producer is idempotent, but the program itself repeats a failed write: leave retries to the client",
	endlessWait:         "the client still sends requests, but the program waits or keeps retrying; if it only pauses, raise --timeout",
	swallowedStoreError: "an error of the store is ignored, and the offsets are committed: retry, or exit without a commit",
	commitAtShutdown:    "the shutdown commits the offsets of unfinished records: commit only records whose output is confirmed",
	fixedPartitions:     "the program does not start with a further partition: topics that it joins may need the same number",
	unsavedProgress:     "the program exits before it has saved which records are written, and writes them again after its start",
	limitedRetries:      "a failed write is repeated, and then dropped: keep retrying, exit without a commit, or write a dead letter",
	ignoredCommit:       "the program ignores its committed offset: do not seek to the end at the start, and keep the same group id",
	droppedRetry:        "a record in a retry topic is committed without its output: deliver it, or write a dead letter",
	retryTopic:          "later records overtake one in a retry topic: retry in place, or accept this with --any-order",
	deadStage:           "one consumer sends no more heartbeats, but its process lives: exit, or create a new client",
	shortCommit:         "the offset of the last finished record is committed, so it is read again: commit that offset plus 1",
	mismatchedOffsets:   "the offsets in a transaction do not match its writes: put each record's output and offset into the same one",
	droppedAtFailover:   "a write is dropped when its leader changes: check the result of each write, or else suspect the library",
	noGroup:             "the program has no consumer group, and starts at the end of its input: set a group id, and commit after the work",
	unknown:             "unknown: see the events and the output of the program",
}

// remedies has the mistakes for which libraries have a setting or a call.
var remedies = map[mistake]library.Mistake{
	earlyCommit:        library.EarlyCommit,
	commitAtShutdown:   library.EarlyCommit,
	resetToLatest:      library.ResetToLatest,
	noFlush:            library.NoFlush,
	ignoredError:       library.IgnoredError,
	droppedAtFailover:  library.IgnoredError,
	earlyAnswer:        library.EarlyAnswer,
	weakAcks:           library.WeakAcks,
	noIdempotence:      library.NoIdempotence,
	outsideTransaction: library.OutsideTransaction,
	uncommittedWork:    library.UncommittedWork,
	deadConsumer:       library.DeadConsumer,
	deadStage:          library.DeadConsumer,
	noReset:            library.NoReset,
	noAcks:             library.WeakAcks,
}

// likelyCause returns the cause of a finding, with the advice for the program's library.
func (e *evidence) likelyCause(kind Kind, first *SentRecord) string {
	m := e.findMistake(kind, first)
	cause := mistakes[m] + e.history.Profile.adviceOn(m)
	if stop := e.history.lastStop(first); kind == Lost && stop != "" {
		return cause + ". The record had reached " + stop
	}
	if kind == Stalled && len(e.Wait.Backlogs) > 0 {
		var names []string
		for _, b := range e.Wait.Backlogs {
			names = append(names, b.String())
		}
		return cause + ". Records wait for " + human.And(names)
	}
	if m == retryTopic {
		return cause + ". Records passed through " + human.And(e.history.retryTopicsOf(e.records...))
	}
	return cause
}

// adviceOn returns a further sentence with the remedy in the program's framework or library, empty if there is none.
func (p *Profile) adviceOn(m mistake) string {
	var title, advice string
	switch remedy, hasRemedy := remedies[m]; {
	case p.Framework == spring:
		title, advice = spring, springAdvice[m]
	case hasRemedy && p.Framework != "":
		title, advice = p.Framework, "it controls the client, so look for an option or a newer version of the framework"
	case hasRemedy:
		used := library.Of(p.Software)
		title, advice = used.Title, used.Advice[remedy]
	}
	if advice == "" {
		return ""
	}
	return ". With " + title + ": " + advice
}
