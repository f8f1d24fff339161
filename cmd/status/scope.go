package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/operate"
	"kdrill/admin/values/connectstate"
	"kdrill/cmd/cli"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// scopeFlags has the values of --topic and --group.
type scopeFlags struct{ topics, groups []string }

func (f *scopeFlags) define(flags *pflag.FlagSet) {
	flags.StringSliceVar(&f.topics, "topic", nil, "judge only these topics or patterns, and their brokers; may be repeated")
	flags.StringSliceVar(&f.groups, "group", nil,
		"judge only these groups or patterns, the topics that they read, and their brokers; may be repeated")
}

func (f scopeFlags) isSet() bool { return len(f.topics)+len(f.groups) > 0 }

// String returns the flags as a user types them, or "".
func (f scopeFlags) String() string {
	var words []string
	for _, topic := range f.topics {
		words = append(words, "--topic", topic)
	}
	for _, group := range f.groups {
		words = append(words, "--group", group)
	}
	return strings.Join(words, " ")
}

// check refuses a pattern before the cluster is read. An unset variable turns "$TEAM*" into *, which would only accept all gaps.
func (f scopeFlags) check() error {
	for _, word := range slices.Concat(f.topics, f.groups) {
		if _, err := glob.Compile(word); err != nil {
			return cli.Usage(err)
		}
		if glob.HasWildcard(word) && !glob.HasText(word) && word != cli.AllNames {
			const text = "%q has no letter or digit outside brackets (is a variable unset?): to judge all that you can see, write '%s'"
			return cli.Usagef(text, word, cli.AllNames)
		}
	}
	return nil
}

// Scope is the part of a cluster that a status judges.
type Scope struct {
	Topics  []string `json:"topics"`  // the topics of --topic, and those that the groups read
	Groups  []string `json:"groups"`  // the groups of --group
	Brokers []int32  `json:"brokers"` // the brokers that have replicas of these topics, or the offsets of these groups

	whole         *admin.Snapshot
	chosenTopics  []string // those of --topic; all lists are sorted
	groupPatterns cli.Patterns
	offsets       []*admin.Partition // the groups' partitions of __consumer_offsets, if the login may describe that topic
}

func has(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}

// resolve finds the scope in a reading of the whole cluster. Each word must select something, or a typo would look like good health.
func (f scopeFlags) resolve(s *admin.Snapshot) (*Scope, error) {
	var topics, groups []string
	for _, t := range s.Topics {
		if !admin.IsInternalTopic(t.Name) || slices.Contains(f.topics, t.Name) {
			topics = append(topics, t.Name)
		}
	}
	for i := range s.Groups {
		groups = append(groups, s.Groups[i].ID)
	}

	sc := &Scope{whole: s}
	var err error
	if sc.chosenTopics, _, err = matchEach("topic", f.topics, topics, s, kclient.NoTopic); err != nil {
		return nil, err
	}
	if sc.Groups, sc.groupPatterns, err = matchEach("group", f.groups, groups, s, operate.NoGroup); err != nil {
		return nil, err
	}
	sc.addNeeds()
	return sc, nil
}

// matchEach returns the names that words select among the sorted ones.
func matchEach(
	kind string, words, names []string, s *admin.Snapshot, missing func(*admin.Snapshot, string) error,
) (found []string, all cli.Patterns, err error) {
	isName := func(word string) bool { return has(names, word) }
	if all, err = cli.NewPatterns(kind, words, isName); err != nil || all.IsEmpty() {
		return []string{}, all, err
	}
	for _, word := range words {
		switch one, _ := cli.NewPatterns(kind, []string{word}, isName); { // all have compiled
		case slices.ContainsFunc(names, one.Match):
		case one.HasWildcard:
			problem := fmt.Errorf("--%s %q matches no %s that kdrill can see", kind, word, kind)
			return nil, all, shell.Suggest(problem, "list them with", shell.Command("kdrill "+kind+"s"))
		default:
			return nil, all, missing(s, word)
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !all.Match(name) }), all, nil
}

// addNeeds adds the topics and brokers on which the chosen topics and groups depend.
func (sc *Scope) addNeeds() {
	s := sc.whole
	topics, brokers := map[string]bool{}, map[int32]bool{}
	addReplicas := func(p *admin.Partition) {
		for _, id := range p.Replicas {
			brokers[id] = true
		}
	}
	offsets, _ := s.Topic(admin.OffsetsTopic)
	for _, id := range sc.Groups {
		g, _ := s.Group(id)
		brokers[g.Coordinator] = true
		for rows := range g.ByTopic {
			topics[rows[0].Topic] = true
		}
		if offsets != nil && len(offsets.Partitions) > 0 {
			p := &offsets.Partitions[admin.OffsetsPartition(id, len(offsets.Partitions))]
			sc.offsets = append(sc.offsets, p)
			addReplicas(p)
		}
	}

	sc.Topics = []string{}
	for _, t := range s.Topics {
		if topics[t.Name] || has(sc.chosenTopics, t.Name) {
			sc.Topics = append(sc.Topics, t.Name)
			for i := range t.Partitions {
				addReplicas(&t.Partitions[i])
			}
		}
	}
	delete(brokers, -1)
	sc.Brokers = append([]int32{}, slices.Sorted(maps.Keys(brokers))...)
}

func (sc *Scope) String() string {
	return fmt.Sprintf("judged only: %s, %s and %s", human.Plural(len(sc.Topics), "topic"), human.Plural(len(sc.Groups), "group"),
		human.Plural(len(sc.Brokers), "broker"))
}

func (sc *Scope) needsBroker(name string) bool {
	return slices.ContainsFunc(sc.Brokers, func(id int32) bool { return admin.NodeName(id) == name })
}

// narrow returns the reading without the topics, groups, findings and gaps of others. It keeps all brokers, because the state of the
// controllers depends on them.
func (sc *Scope) narrow() *admin.Snapshot {
	s := *sc.whole
	s.Topics = slices.DeleteFunc(slices.Clone(s.Topics), func(t *admin.Topic) bool { return !has(sc.Topics, t.Name) })
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g admin.Group) bool { return !has(sc.Groups, g.ID) })
	s.Open = slices.DeleteFunc(slices.Clone(s.Open), func(t admin.OpenTransaction) bool { return !has(sc.Topics, t.Topic) })
	s.Survey.Gaps = slices.DeleteFunc(slices.Clone(s.Survey.Gaps), func(gap admin.SurveyGap) bool { return !sc.hasGap(gap) })
	s.Survey.Connect = connectstate.Connect{}
	s.Hidden, s.Unread, s.ConfigsRefused = nil, nil, ""            // see [Scope.omissions]
	if why := sc.whole.Unread[admin.UnreadController]; why != "" { // a controller that the login may not see is not a missing one
		s.Unread = map[string]string{admin.UnreadController: why}
	}
	s.Sum = admin.SumOf(s.Topics)

	// The rules run again only for their doubts. The findings need the whole cluster for their causes.
	s.Judgement = findings.Judge(&s, admin.Judgement{})
	s.Judgement.Findings = sc.ownFindings()
	s.Judgement.Bugs = sc.whole.Judgement.Bugs
	s.Judgement.Undecided = slices.DeleteFunc(s.Judgement.Undecided, func(f admin.Finding) bool { return !sc.hasFinding(&f) })
	s.Judgement.Unjudged = slices.Concat(s.Judgement.Unjudged, s.Judgement.Bugs)
	slices.Sort(s.Judgement.Unjudged)
	s.Judgement.Unjudged = slices.Compact(s.Judgement.Unjudged)
	return &s
}

// hasGap reports whether a survey has failed for the topics. Disks, throttles, quotas and ACLs are the business of the cluster's operator.
func (sc *Scope) hasGap(gap admin.SurveyGap) bool {
	if gap.Kind == admin.Silent || gap.Kind == admin.Multiplying { // leaders report the writes and the producers
		return sc.needsBroker(gap.Subject)
	}
	return gap.Subject == admin.Login || gap.Kind == admin.Failing && has(sc.chosenTopics, gap.Subject)
}

// ownFindings returns the findings in the scope, and their causes outside of it.
func (sc *Scope) ownFindings() []admin.Finding {
	all := sc.whole.Judgement.Findings
	isKept := map[string]bool{}
	for i := range all {
		if f := &all[i]; sc.hasFinding(f) {
			isKept[f.Key()], isKept[f.CausedBy] = true, true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(f admin.Finding) bool { return !isKept[f.Key()] })
}

func (sc *Scope) hasFinding(f *admin.Finding) bool {
	if slices.ContainsFunc(f.Groups, func(id string) bool { return has(sc.Groups, id) }) {
		return true
	}
	switch f.Kind.Subject() {
	case admin.OfGroup: // it may have vanished
		return !sc.groupPatterns.IsEmpty() && sc.groupPatterns.Match(f.Subject)
	case admin.OfBroker:
		return f.Subject == admin.Login || sc.needsBroker(f.Subject)
	case admin.OfCluster:
		return f.Kind != admin.Skewed && f.Subject != connectstate.ConnectSubject
	case admin.OfConnector:
		return false
	}

	topic, _, _ := strings.Cut(f.Subject, "/")
	// A transaction has one finding, which names only the first of its partitions.
	blocksOwnTopic := f.TransactionalID != "" && slices.ContainsFunc(sc.whole.Open, func(t admin.OpenTransaction) bool {
		return t.Owner.ID == f.TransactionalID && has(sc.Topics, t.Topic)
	})
	return blocksOwnTopic || has(sc.chosenTopics, topic) || has(sc.Topics, topic) && f.Kind.IsIncident()
}

// health judges the narrowed reading, and the partitions that store the commits of the groups.
func (sc *Scope) health(s *admin.Snapshot) health.Health {
	h := health.CheckPart(s, sc.Brokers)
	offsets, _ := sc.whole.Topic(admin.OffsetsTopic)
	states := sc.whole.States()
	for i, p := range sc.offsets {
		where := fmt.Sprintf("the offsets of %s are in %s/%d: ", sc.Groups[i], admin.OffsetsTopic, p.ID)
		switch state := states.Of(offsets, p); {
		case state.Condition.Fails() && !state.IsPassing && h.Level != health.Broken:
			h.Level, h.Why = health.Broken, where+state.Condition.Count(1)
		case p.UnderReplicated() && !h.Impaired():
			h.Level, h.Why = health.Degraded, where+"1 partition under-replicated"
		}
	}
	return h
}

// omissions returns the gaps within the scope. all has those of the narrowed reading.
func (sc *Scope) omissions(all []listing.Omission) []listing.Omission {
	s := sc.whole
	all = slices.DeleteFunc(all, func(o listing.Omission) bool {
		isOfBroker := slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return admin.NodeName(b.ID) == o.Subject })
		return isOfBroker && !sc.needsBroker(o.Subject) || o.Subject == listing.Quorum && !s.HasSilentZooKeeper()
	})
	if sc.groupPatterns.HasWildcard { // a missing group might match
		all = append(all, slices.DeleteFunc(listing.OmittedGroups(s), func(o listing.Omission) bool { return o.IsMinor })...)
	}
	return slices.Concat(all, sc.omittedConfigs(), sc.omittedReads())
}

// omittedConfigs returns why the configs of the chosen topics are unknown. The readers of a topic do not depend on its min ISR.
func (sc *Scope) omittedConfigs() []listing.Omission {
	unknown := slices.DeleteFunc(slices.Clone(sc.chosenTopics), func(name string) bool {
		t, _ := sc.whole.Topic(name)
		return t.MinISR > 0
	})
	all := listing.OmittedConfigs(sc.whole)
	switch {
	case len(unknown) == 0 || len(all) == 0:
		return nil
	case sc.whole.ConfigsSkipped || !sc.whole.MayHide(admin.HiddenTopics):
		return all
	}
	reason := "the configs of " + human.Some(unknown, 3) + ": " + kclient.DeniedConfigs(unknown[0]).Error() // all may name another topic
	return []listing.Omission{{Subject: listing.Configs, Reason: reason}}
}

// omittedReads returns the groups whose members read a hidden topic. Kafka leaves out its offsets without an error.
func (sc *Scope) omittedReads() (all []listing.Omission) {
	if !sc.whole.MayHide(admin.HiddenTopics) {
		return nil
	}
	for _, id := range sc.Groups {
		g, _ := sc.whole.Group(id)
		var hidden []string
		for _, m := range g.Members {
			hidden = slices.AppendSeq(hidden, maps.Keys(m.Assigned))
		}
		hidden = slices.DeleteFunc(hidden, func(topic string) bool { return has(sc.Topics, topic) })
		if len(hidden) > 0 {
			reason := fmt.Sprintf("group %s: the lag in %s is unknown, because that topic is hidden", id, slices.Min(hidden))
			all = append(all, listing.Omission{Subject: "group/" + id, Reason: reason})
		}
	}
	return all
}
