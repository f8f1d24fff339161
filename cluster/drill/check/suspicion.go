package check

import (
	"slices"
	"time"
)

// suspicion is a mistake that explains a finding if its condition holds. The first one that applies is reported.
type suspicion struct {
	applies bool
	mistake mistake
}

func (e *evidence) findMistake(kind Kind, first *SentRecord) mistake {
	var suspicions []suspicion
	switch kind {
	case Lost:
		suspicions = e.causesOfLoss(first)
	case Duplicated:
		suspicions = e.causesOfDuplicates()
	case Reordered:
		suspicions = e.causesOfDisorder()
	case Stalled, CrashLoop:
		suspicions = e.causesOfStandstill(kind)
	}
	for _, s := range suspicions {
		if s.applies {
			return s.mistake
		}
	}
	return unknown
}

func (e *evidence) causesOfLoss(first *SentRecord) []suspicion {
	program := &e.history.Profile
	writer := e.writerOf(func(o Output) bool { return o.lacks(first) })
	writeFailed := e.has(writeRefused, responseLost, writeOvertaken, brokerFailed)
	restarted := e.has(processKilled, processExited, shutdownFailed)
	progressWasEarly := earlyCommit
	if program.Group == "" {
		progressWasEarly = earlyPosition
	}
	wasSkipped := !program.Source && e.wasSkippedByReset(first)
	return []suspicion{
		{len(e.history.retryTopicsOf(first)) > 0, droppedRetry},
		{wasSkipped && e.hadValidCommit(first), ignoredCommit},
		{wasSkipped, resetToLatest},
		{writer.Acks == 0 && (writeFailed || e.has(processKilled, processTerminated)), noAcks},
		{writer.Acks == 1 && e.has(brokerFailed), weakAcks},
		{e.has(commitWasEarly), earlyCommit},
		{e.has(writeRefused) && restarted && !program.Source, progressWasEarly},
		{e.RefusedTries > 1, limitedRetries},
		{writeFailed && len(program.Outputs) > 0, ignoredError},
		{e.wasCommittedAtShutdown(first), commitAtShutdown},
		{e.has(processTerminated) && (program.Source || len(program.Outputs) > 0), noFlush},
		{e.has(processTerminated), progressWasEarly},
		{e.has(badRecordSent) && !restarted, droppedPoll},
		{e.has(commandStarted) && !restarted && !program.Source, swallowedStoreError},
		{program.Source, earlyAnswer},
		{e.crashed() || e.has(groupRebalanced), progressWasEarly},
	}
}

// wasCommittedAtShutdown reports whether the first commit past a record came during an orderly exit that left no write behind.
func (e *evidence) wasCommittedAtShutdown(r *SentRecord) bool {
	commit := slices.IndexFunc(e.Facts, func(f Fact) bool { return f.commitsPast(r) })
	signal := slices.IndexFunc(e.Facts, func(f Fact) bool { return f.Kind == processTerminated })
	exit := slices.IndexFunc(e.Facts, func(f Fact) bool { return f.Kind == shutdownSucceeded })
	isDuringShutdown := signal >= 0 && signal < commit && commit < exit
	return isDuringShutdown && e.Facts[exit].Records == 0
}

func (f Fact) commitsPast(r *SentRecord) bool {
	isCommit := f.Kind == offsetCommitted || f.Kind == commitSent
	return isCommit && f.Partition == r.Partition && f.End > r.Offset
}

// wasSkippedByReset reports whether the program jumped over a record without a commit that told it to.
func (e *evidence) wasSkippedByReset(r *SentRecord) bool {
	if !e.history.Fetched.contains(r) {
		return true
	}
	askedForEnd := false
	for _, f := range e.Facts {
		switch {
		case f.Partition != r.Partition:
		case f.commitsPast(r):
			return false
		case f.Kind == latestRequested:
			askedForEnd = true
		case f.Kind == readingBegan && f.From > r.Offset:
			return askedForEnd
		}
	}
	return false
}

// hadValidCommit reports whether the program had committed an offset from which it would have reached a record.
func (e *evidence) hadValidCommit(r *SentRecord) (isValid bool) {
	phases := e.history.Phases
	for _, p := range phases[:slices.Index(phases, e.Phase)+1] {
		for _, f := range p.Facts {
			switch {
			case f.Kind == recordsDeleted:
				isValid = false
			case f.Partition != r.Partition:
			case f.Kind == offsetOutOfRange:
				isValid = false
			case f.Kind == offsetCommitted && f.End > 0 && f.End <= r.Offset:
				isValid = true
			}
		}
	}
	return isValid
}

func (e *evidence) causesOfDuplicates() []suspicion {
	program := &e.history.Profile
	retried := e.has(responseLost, writeOvertaken)
	return []suspicion{
		{e.crashed() && program.Transactions && !program.Source, outsideTransaction},
		{retried && !e.isIdempotent(), noIdempotence},
		{e.has(brokerFailed) && !e.isIdempotent(), noIdempotence},
		{e.crashed(), noTransaction},
		{retried || e.has(writeRefused), ownRetry},
		{!program.Source && e.has(processTerminated, groupRebalanced), uncommittedWork},
		{e.has(processTerminated), unsavedProgress},
	}
}

func (e *evidence) causesOfDisorder() []suspicion {
	return []suspicion{
		{len(e.history.retryTopicsOf(e.records...)) > 0, retryTopic},
		{e.has(writeOvertaken, responseLost, brokerFailed) && !e.isIdempotent(), noIdempotence},
		{e.has(writeOvertaken, responseLost, writeRefused) && e.isIdempotent(), ownRetry},
	}
}

func (e *evidence) causesOfStandstill(kind Kind) []suspicion {
	const longestHeartbeatGap = 15 * time.Second
	return []suspicion{
		{e.has(badRecordSent), poison},
		{e.has(recordsDeleted), noReset},
		{kind == CrashLoop && e.has(partitionAdded), fixedPartitions},
		{kind == Stalled && e.Wait.Silent > longestHeartbeatGap, deadConsumer},
		{kind == Stalled, endlessWait},
	}
}

// writerOf returns the weakest writer of some outputs. Without one, nothing is weak.
func (e *evidence) writerOf(concerned func(Output) bool) Writer {
	weakest := Writer{Acks: allAcks, Idempotent: true}
	for _, o := range e.history.Expected.Outputs {
		for _, topic := range o.Topics {
			if w, wrote := e.history.Writers[topic]; wrote && concerned(o) {
				weakest = weakest.weakest(w)
			}
		}
	}
	return weakest
}

// isIdempotent reports whether all writes were idempotent that the phase's faults could hit.
func (e *evidence) isIdempotent() bool {
	return e.writerOf(func(o Output) bool { return e.Output == "" || slices.Contains(o.Topics, e.Output) }).Idempotent
}
