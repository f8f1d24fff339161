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
		suspicions = e.causesOfDuplicates(first)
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
		{wasSkipped && program.Group == "" && !e.has(offsetOutOfRange), noGroup},
		{wasSkipped, resetToLatest},
		{writer.Acks == 0 && (writeFailed || e.has(processKilled, processTerminated)), noAcks},
		{writer.Acks == 1 && e.has(brokerFailed), weakAcks},
		{e.has(commitWasEarly), earlyCommit},
		{e.has(writeRefused) && restarted && !program.Source, progressWasEarly},
		{e.RefusedTries > 1, limitedRetries},
		{e.has(brokerFailed, leadersRestored) && len(program.Outputs) > 0, droppedAtFailover},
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

// commitsOneShort reports whether the commits of a partition have reached the last fetched record, and never passed it.
func (h *History) commitsOneShort(partition int32) (isShort bool) {
	var fetchedEnd int64
	for _, p := range h.Phases {
		for _, f := range p.Facts {
			switch {
			case f.Partition != partition:
			case f.Kind == recordsFetched:
				fetchedEnd = max(fetchedEnd, f.End)
			case f.Kind == offsetCommitted && f.End >= fetchedEnd:
				return false
			case f.Kind == offsetCommitted && f.End == fetchedEnd-1:
				isShort = true
			}
		}
	}
	return isShort
}

func (e *evidence) causesOfDuplicates(first *SentRecord) []suspicion {
	program := &e.history.Profile
	retried := e.has(responseLost, writeOvertaken)
	resumesAtFirst := func(f Fact) bool {
		return f.Kind == readingBegan && f.Partition == first.Partition && f.From == first.Offset
	}
	return []suspicion{
		{slices.ContainsFunc(e.Facts, resumesAtFirst) && e.history.commitsOneShort(first.Partition), shortCommit},
		{e.crashed() && e.history.CommitsInTransactions, mismatchedOffsets},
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
	isSilent := func(b Backlog) bool { return b.Silent > longestHeartbeatGap }
	return []suspicion{
		{e.has(badRecordSent), poison},
		{e.has(recordsDeleted), noReset},
		{kind == CrashLoop && e.has(partitionAdded), fixedPartitions},
		{kind == Stalled && e.Wait.Silent > longestHeartbeatGap, deadConsumer},
		{kind == Stalled && slices.ContainsFunc(e.Wait.Backlogs, isSilent), deadStage},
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
