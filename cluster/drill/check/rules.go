package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/internal/human"
)

// rule adds to the result of a phase. It reports whether that is final, because the records cannot be counted.
type rule func(*evidence, *Result) (final bool)

// rules are applied in this order.
var rules = []rule{
	outputWasUnreadable,
	wrongOutputWasFollowed,
	instancesFencedEachOther,
	countDuplicates,
	findCrashLoop,
	startWasTooSlow,
	findStall,
	recordsMayStillArrive,
	countLosses,
	countReordered,
}

// rulesBetweenCases apply to the records with which kdrill tests that the program works again.
var rulesBetweenCases = []rule{countDuplicates, recordsWereSkipped, recordsMayStillArrive, countLosses}

// recordsWereSkipped applies if kdrill has not waited for the records, or has moved the program past them.
func recordsWereSkipped(e *evidence, _ *Result) bool {
	return e.Wait.Ended.IsZero() || e.Wait.Unreadable != "" || e.stoppedWorking()
}

func (e *evidence) applyRules() Result {
	owed := filter(e.records, (*SentRecord).isAccepted)
	r := Result{
		Sent: int64(len(owed)), Diverted: int64(len(filter(owed, e.history.isDiverted))),
		Crashed: e.crashed(), NotTested: e.NotTested,
	}
	for _, f := range e.Facts {
		if f.Kind == processExited {
			r.Exits++
		}
	}
	applicable := rules
	if e.Case == 0 {
		applicable = rulesBetweenCases
	}
	for _, apply := range applicable {
		if apply(e, &r) {
			break
		}
	}
	return r
}

// outputWasUnreadable keeps a results command that fails from looking like an empty store.
func outputWasUnreadable(e *evidence, r *Result) bool {
	r.Doubt = e.Wait.Unreadable
	return r.Doubt != ""
}

// wrongOutputWasFollowed applies to a program that only logs the records, and writes them to a topic much later.
func wrongOutputWasFollowed(e *evidence, r *Result) bool {
	inTopics := filter(e.records, func(sent *SentRecord) bool {
		return e.history.Expected.isComplete(sent) && slices.ContainsFunc(sent.Copies, func(c Copy) bool { return c.Topic != "" })
	})
	if !e.history.Profile.Prints || len(inTopics) <= len(e.records)/2 {
		return false
	}
	const text = "kdrill followed the lines that %s prints, but the records also arrived in %s: add --outputs"
	r.Doubt = fmt.Sprintf(text, e.history.Profile.Program, human.And(topicsOf(inTopics)))
	return true
}

// instancesFencedEachOther excuses a standstill that kdrill has caused by starting the same program twice.
func instancesFencedEachOther(e *evidence, r *Result) bool {
	if !e.has(producerFenced) || !e.stoppedWorking() {
		return false
	}
	r.NotTested = "the instances have a transactional id in common, and fenced each other: add " + instanceVariable + " to it"
	return true
}

func (e *evidence) stoppedWorking() bool { return e.isCrashLoop(&e.Wait) || e.isStalled() }

func countDuplicates(e *evidence, r *Result) bool {
	if e.history.Profile.NoDuplicates == "" {
		r.Duplicated = new(int64(len(e.duplicates)))
		e.addFinding(r, Duplicated, e.duplicates, e.share(e.duplicates))
	}
	return false
}

const (
	crashLoopExits = 3
	// crashLoopTime allows for a store that is still starting, or for the lock of a killed process.
	crashLoopTime = 15 * time.Second
)

// isCrashLoop reports whether a program keeps exiting. Time does not repair a bad record or an offset that is out of range.
func (p *Phase) isCrashLoop(w *Wait) bool {
	return w.Exits >= crashLoopExits && (w.ExitingFor >= crashLoopTime || p.has(badRecordSent, recordsDeleted))
}

func findCrashLoop(e *evidence, r *Result) bool {
	if !e.isCrashLoop(&e.Wait) {
		return false
	}
	summary := fmt.Sprintf("%s exited %d times without progress", e.history.Profile.Program, e.Wait.Exits)
	return e.addFinding(r, CrashLoop, e.undeliveredInTime(0), summary)
}

// isStalled reports whether the program has stopped delivering. One that delivers new records, or commits them, has skipped the others.
func (e *evidence) isStalled() bool {
	if !e.Wait.timedOut() {
		return false
	}
	probes := e.undeliveredInTime(e.Wait.FirstProbe)
	waitInStage := len(probes) > 0 && len(e.Wait.Backlogs) > 0
	return waitInStage || !every(probes, e.Wait.Committed.covers)
}

// startWasTooSlow keeps a restart on a busy machine from looking like a stall.
func startWasTooSlow(e *evidence, r *Result) bool {
	if !e.Wait.Starting || !e.isStalled() {
		return false
	}
	const text = "%s was not ready %s after its restart: see its output, or allow more time with --timeout"
	r.Doubt = fmt.Sprintf(text, e.history.Profile.Program, human.Age(e.Wait.Quiet))
	return true
}

func findStall(e *evidence, r *Result) bool {
	if !e.isStalled() {
		return false
	}
	records := e.undeliveredInTime(0)
	const text = "%s keeps running, but %s did not arrive within %s"
	summary := fmt.Sprintf(text, e.history.Profile.Program, human.Plural(len(records), "record"), human.Age(e.Wait.Quiet))
	return e.addFinding(r, Stalled, records, summary)
}

// recordsMayStillArrive keeps late records from being called lost before the last wait has run out.
func recordsMayStillArrive(e *evidence, r *Result) bool {
	wait := cmp.Or(e.history.LateWait, &Wait{})
	missing := e.missing()
	if wait.timedOut() || !slices.ContainsFunc(missing, e.mayArriveLate) {
		return false
	}
	r.Pending = int64(len(missing))
	r.Doubt = cmp.Or(wait.Unreadable, e.share(missing)+" have not arrived, and may still come late")
	return true
}

func countLosses(e *evidence, r *Result) bool {
	missing := slices.DeleteFunc(e.missing(), e.history.awaitsRetry)
	r.Lost = new(int64(len(missing)))
	if waiting := filter(e.missing(), e.history.awaitsRetry); len(waiting) > 0 {
		r.Doubt = fmt.Sprintf("%s still wait in %s: raise --late", e.share(waiting), human.And(e.history.retryTopicsOf(waiting...)))
		if len(missing) == 0 {
			r.Lost = nil
		}
	}
	e.addFinding(r, Lost, missing, e.share(missing))
	return false
}

func countReordered(e *evidence, r *Result) bool {
	if e.history.Profile.NoOrder == "" {
		early := e.history.Expected.reordered(e.records)
		r.Reordered = new(int64(len(early)))
		e.addFinding(r, Reordered, early, e.share(early)+" arrived before an earlier one with the same key")
	}
	return false
}

// total returns the number of the phase's records, and of the earlier ones among some.
func (e *evidence) total(some []*SentRecord) int {
	earlier := filter(some, func(r *SentRecord) bool { return r.Serial < e.FirstRecord })
	return len(earlier) + len(filter(e.records, (*SentRecord).isAccepted))
}

func (e *evidence) share(some []*SentRecord) string {
	return fmt.Sprintf("%d of %s", len(some), human.Plural(e.total(some), "record"))
}

// addFinding adds a finding if it concerns any records, and reports whether it does.
func (e *evidence) addFinding(r *Result, kind Kind, records []*SentRecord, summary string) bool {
	if len(records) == 0 {
		return false
	}
	first := records[0]
	f := Finding{
		Kind: kind, Records: int64(len(records)), Of: int64(e.total(records)), Summary: summary + ", " + e.situation(),
		First: e.history.describe(first), Events: e.story(first), Cause: e.likelyCause(kind, first), Log: e.history.Run.Log,
		afterCrash: e.crashed() || e.Case == 0,
	}
	if kind != Duplicated && kind != Reordered {
		for _, sent := range records {
			e.reported[sent] = true
		}
	}
	if kind == Stalled || kind == CrashLoop {
		f.First = cmp.Or(e.BadRecord, f.First)
		f.Output = e.Wait.Printed
	}
	r.Findings = append(r.Findings, f)
	return true
}
