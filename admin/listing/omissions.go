package listing

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/verdict"
	"kdrill/internal/human"
)

// Omission is a part of the cluster that a read could not examine, although its answer depends on it. A command with one has no
// success, unless it is minor. A rule that only needs a longer observation is no omission.
type Omission struct {
	// Subject lets a user mute it. Lasting causes and outages have different subjects, so that a mute for one never hides the other.
	Subject string
	Reason  string
	// IsInJudgement reports that [admin.Judgement.Unjudged] has it in other words.
	IsInJudgement bool
	// IsMinor reports that the command has answered its question nevertheless: access rules hide other people's rows, or a cell is
	// unknown that the command does not exist for. A verdict has no minor omissions.
	IsMinor bool
}

// Minor returns omissions that do not fail a command.
func Minor(all ...Omission) (minor []Omission) {
	for _, o := range all {
		o.IsMinor = true
		minor = append(minor, o)
	}
	return minor
}

// Unchecked is the kind in the mute of an omission. No finding has it.
const Unchecked admin.FindingKind = "unchecked"

// Subjects that several reads share.
const (
	HiddenTopics = "hidden-topics"
	Configs      = "configs"
	Offsets      = "offsets"
	Quorum       = "quorum" // of ZooKeeper or KRaft
)

// Key returns the pattern that mutes the omission.
func (o Omission) Key() string { return Pattern(admin.Finding{Kind: Unchecked, Subject: o.Subject}) }

// Unmuted returns the omissions that no pattern accepts.
func (m Mutes) Unmuted(all []Omission) []Omission {
	return slices.DeleteFunc(slices.Clone(all), func(o Omission) bool {
		return m.Match(&admin.Finding{Kind: Unchecked, Subject: o.Subject}) != ""
	})
}

// unreadOmissions returns an omission for each failed read of some kinds in [admin.Snapshot.Unread].
func unreadOmissions(s *admin.Snapshot, subject string, kinds ...string) (all []Omission) {
	for _, kind := range kinds {
		for _, line := range s.WhyUnread(kind) {
			all = append(all, Omission{Subject: subject, Reason: line})
		}
	}
	return all
}

// OmittedBrokers returns the members of the cluster that do not answer. A broker that is known to be down is no omission.
func OmittedBrokers(s *admin.Snapshot) (all []Omission) {
	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.Registered && b.Error != "" {
			all = append(all, Omission{Subject: admin.NodeName(b.ID), Reason: admin.NodeName(b.ID) + " " + b.Error})
		}
	}
	return all
}

// OmittedTopics returns an omission if access rules may hide topics.
func OmittedTopics(s *admin.Snapshot) []Omission {
	if !s.MayHide(admin.HiddenTopics) {
		return nil
	}
	if s.HiddenBy != "" {
		return []Omission{{Subject: HiddenTopics, Reason: "topics may be missing: " + s.HiddenBy}}
	}
	const reason = "the list may be incomplete: it only has topics that you are allowed to describe"
	return []Omission{{Subject: HiddenTopics, Reason: reason, IsInJudgement: s.MayHide(admin.HiddenGroups)}}
}

// OmittedOffsets returns an omission if access rules may hide topics. Kafka then leaves them out of a group's offsets, without an error.
func OmittedOffsets(s *admin.Snapshot) []Omission {
	if !s.MayHide(admin.HiddenTopics) {
		return nil
	}
	const reason = "offsets and lag may be missing: Kafka leaves out the topics that you are not allowed to describe"
	return []Omission{{Subject: HiddenTopics, Reason: reason}}
}

// OmittedConfigs returns why the configs of topics are unknown.
func OmittedConfigs(s *admin.Snapshot) []Omission {
	return unreadOmissions(s, Configs, admin.UnreadMinISR, "configs")
}

// OmittedQuorum returns an omission if it is unknown whether a cluster with ZooKeeper could fail over. Hosted services never show
// their KRaft controllers, so there only a failed request counts.
func OmittedQuorum(s *admin.Snapshot) []Omission {
	isKnown := s.Mode == admin.ModeKRaft || s.FoundZooKeeper.State == zkstate.FoundServing
	if failover := s.Failover(); !isKnown && failover.State == admin.FailoverUnknown {
		return []Omission{{Subject: Quorum, Reason: failover.Why}}
	}
	return unreadOmissions(s, Quorum, admin.UnreadController)
}

// OmittedInTopics returns what the description of some topics lacks. All of it is minor, except for configs that the user may see.
func OmittedInTopics(s *admin.Snapshot, topics ...*admin.Topic) []Omission {
	all := omittedFigures(s, topics)
	for i := range all {
		all[i].IsMinor = all[i].Subject != Configs || !s.ConfigsSkipped
	}
	return all
}

// omittedFigures returns the missing figures of some topics, whose offsets and sizes were requested.
func omittedFigures(s *admin.Snapshot, topics []*admin.Topic) (all []Omission) {
	var unknown []string
	for _, t := range topics {
		if slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return p.End < 0 }) {
			unknown = append(unknown, t.Name)
		}
	}
	if len(unknown) > 0 {
		all = append(all, Omission{Subject: Offsets, Reason: "the end of some partitions of " + human.Some(unknown, 3) + " is unknown"})
	}
	return slices.Concat(all, OmittedConfigs(s), unreadOmissions(s, "sizes", admin.UnreadSizes))
}

// OmittedGroups returns why groups may be missing. Those that access rules hide are minor, and so is a silent broker that
// coordinates none, as after a controlled shutdown.
func OmittedGroups(s *admin.Snapshot) []Omission {
	all := OmittedBrokers(s)
	if offsets, isVisible := s.Topic(admin.OffsetsTopic); isVisible {
		for i := range all {
			leads := func(p admin.Partition) bool { return admin.NodeName(p.Leader) == all[i].Subject }
			all[i].IsMinor = !slices.ContainsFunc(offsets.Partitions, leads)
		}
	}
	all = append(all, unreadOmissions(s, "groups", "groups")...)
	if why := s.WhyGroupsMayBeMissing(); why != "" {
		all = append(all, Omission{Subject: "groups", Reason: "groups may be missing, because " + why})
	}
	if s.MayHide(admin.HiddenGroups) {
		const reason = "the list may be incomplete: it only has groups that you are allowed to describe"
		all = append(all, Omission{Subject: "hidden-groups", Reason: reason, IsInJudgement: true, IsMinor: true})
	}
	return all
}

// OmittedInGroup returns an omission if the members or the lag of a group are unknown.
func OmittedInGroup(g *admin.Group) []Omission {
	lacksEnd := func(p admin.GroupLag) bool { return p.Committed >= 0 && !p.Gone && p.End < 0 }
	switch {
	case g.Error != "":
		return []Omission{{Subject: "group/" + g.ID, Reason: "group " + g.ID + ": " + g.Error}}
	case slices.ContainsFunc(g.Partitions, lacksEnd):
		return []Omission{{Subject: "group/" + g.ID, Reason: "group " + g.ID + ": the lag is unknown", IsInJudgement: true}}
	}
	return nil
}

// OmittedInVerdict returns an omission if nothing could confirm that the tasks of a connector run, as its workers report. A sink
// whose group is known not to be in this cluster is none. s may be nil.
func OmittedInVerdict(s *admin.Snapshot, c *connectstate.Connector, v *verdict.Verdict) []Omission {
	switch {
	case v.Unchecked != "" && c.Group != "" && !lacksGroup(s, c.Group):
		return []Omission{{Subject: "sinks", Reason: "connector " + c.Name + ": " + v.Unchecked, IsInJudgement: true}}
	case v.State == verdict.ConnectorUnconfirmed && c.HasWorkerInDoubt():
		return []Omission{{Subject: "connect", Reason: "connector " + c.Name + ": " + v.Problem, IsInJudgement: true}}
	}
	return nil
}

// lacksGroup reports whether the cluster is known not to have a group.
func lacksGroup(s *admin.Snapshot, id string) bool {
	if s == nil || s.Problem != "" {
		return false
	}
	_, exists := s.Group(id)
	return !exists && len(OmittedGroups(s)) == 0
}

// omittedOwners returns an omission for the old open transactions whose owners are unknown, as those of another team are. Only the
// coordinator knows whether one has outlived its timeout. The timestamp of its last record is too weak for a finding: it may be the time
// of an old event.
func omittedOwners(s *admin.Snapshot) []Omission {
	var places, waiting []string
	for i := range s.Open {
		t := &s.Open[i]
		isSilent := !t.Owner.WroteAt.IsZero() && t.Owner.AskedAt.Sub(t.Owner.WroteAt) >= admin.HangsAfter
		if t.Owner.Problem == "" || !isSilent && t.Age() < admin.HangsAfter {
			continue
		}
		places = append(places, t.String())
		for j := range s.Groups {
			if g := &s.Groups[j]; g.WaitsAt(t.Position) && !slices.Contains(waiting, g.ID) {
				waiting = append(waiting, g.ID)
			}
		}
	}
	if len(places) == 0 {
		return nil
	}
	reason := "hanging: the owner and the timeout of the old open transaction in " + human.Some(places, 3)
	if len(waiting) > 0 {
		reason += ", which blocks " + human.Some(waiting, 3)
	}
	return []Omission{{Subject: string(admin.Hanging), Reason: reason}}
}

// OmittedInCluster returns all that the health and the findings of a whole reading lack.
func OmittedInCluster(s *admin.Snapshot) []Omission {
	all := slices.Concat(OmittedTopics(s), OmittedGroups(s))
	for i := range all {
		all[i].IsMinor = false
	}
	for i := range s.Groups {
		all = append(all, OmittedInGroup(&s.Groups[i])...)
	}
	all = slices.Concat(all, omittedFigures(s, s.Topics), omittedOwners(s), unreadOmissions(s, "metrics", "records in flight"))
	if !s.ConfigsSkipped || s.HasSilentZooKeeper() { // otherwise only the same request is missing
		all = append(all, OmittedQuorum(s)...)
	}
	if s.ConfigsRefused != "" {
		all = append(all, Omission{Subject: Configs, Reason: "changes of configs: " + s.ConfigsRefused})
	}
	for _, line := range s.FailedReads {
		all = append(all, Omission{Subject: "responses", Reason: line})
	}
	for _, gap := range s.Survey.Gaps {
		if gap.IsFailure {
			reason := string(gap.Kind) + ": " + gap.Subject + "; " + gap.Reason
			all = append(all, Omission{Subject: string(gap.Kind), Reason: reason, IsInJudgement: true})
		}
	}

	connect := &s.Survey.Connect
	if connect.Error != "" {
		return append(all, Omission{Subject: "connect", Reason: "connectors: " + connect.Error, IsInJudgement: true})
	}
	for i := range connect.Connectors {
		c := &connect.Connectors[i]
		all = append(all, OmittedInVerdict(s, c, new(verdict.Of(s, c)))...)
	}
	return all
}

// DescribeKeys lists the first few patterns that mute some omissions.
func DescribeKeys(all []Omission) string {
	var keys []string
	for _, o := range all {
		keys = append(keys, o.Key())
	}
	slices.Sort(keys)
	return human.Some(slices.Compact(keys), 8)
}
