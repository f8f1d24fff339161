package check

import (
	"context"
	"fmt"
	"slices"

	"kdrill/cluster/drill/script"
)

// chooseGroup finds a group on which the followed output depends, if several read the input. Any other group would hold in all cases,
// whatever it loses.
func (s *Session) chooseGroup(ctx context.Context) error {
	st := s.state
	groups := read(st, func() []string { return with([]string{st.group()}, st.traffic.parallelGroups[st.input]...) })
	if len(groups) == 1 {
		return nil
	}
	if st.subject.Group != "" {
		groups = groups[:1]
	}
	for _, group := range groups {
		if isNeeded, err := s.outputNeeds(ctx, group); isNeeded || err != nil {
			return err
		}
	}
	const text = "all records arrive without the group %s: check its service alone, with --results if it stores them"
	return s.program.unclear(text, groups[0])
}

// outputNeeds moves a group past some records, and reports whether the output then lacks any of them.
func (s *Session) outputNeeds(ctx context.Context, group string) (bool, error) {
	st := s.state
	s.stopAndRead(ctx)
	if err := s.skipSentRecords(ctx); err != nil { // without a commit, another group might begin at the end, too
		return false, err
	}
	skipped, err := s.feeder.send(ctx, script.Action{Count: read(st, st.lanes)})
	if err != nil {
		return false, err
	}
	if err := s.cluster.skipRecords(ctx, st.input, group); err != nil {
		return false, fmt.Errorf("kdrill could not move the group %s: %w", group, err)
	}
	st.update(func() {
		for _, r := range skipped {
			r.State = excused
		}
		st.followGroup(group)
	})
	if err := s.endPhase(ctx); err != nil {
		return false, err
	}
	st.update(st.extendCalmRun)
	haveArrived := func() bool { return every(skipped, st.history.Expected.isComplete) }
	err = s.program.awaitAtMost(ctx, st.currentPace().moment(), haveArrived)
	return !st.holds(haveArrived), err
}

// followGroup forgets the commits that were seen so far, which may be those of several groups.
func (s *state) followGroup(group string) {
	s.history.Profile.Group = group
	s.traffic.committer = group
	s.traffic.committed = offsets{}
	s.traffic.furthest = offsets{}
	s.traffic.commitsBack = false
}

// extendCalmRun counts the running process and all records so far as a part of the run without a fault.
func (s *state) extendCalmRun() {
	h := &s.history
	s.calmProcess = s.mainProcess()
	s.calmEnd = len(h.Records)
	followed := filter(h.Records, func(r *SentRecord) bool { return r.place == s.place && r.isAccepted() })
	h.Expected.UsualTopics = with(h.Expected.UsualTopics, topicsOf(followed)...)
}

// aimAtGroup returns the group to which a fault for fetches of the input is limited, empty if only one reads it.
func (s *state) aimAtGroup() string {
	p := s.mainProcess()
	groups := p.groups[s.input]
	own := s.group()
	if len(groups) < 2 {
		return ""
	}
	s.phase.SharesClient = slices.ContainsFunc(groups, func(other string) bool {
		return other != own && p.consumers[other].clientID == p.consumers[own].clientID
	})
	return own
}
