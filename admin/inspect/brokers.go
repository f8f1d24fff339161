package inspect

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/predict"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Brokers lists the brokers with the partitions that lack them, for rolling restarts and updates.
type Brokers struct {
	Mutes listing.Mutes // fragile:TOPIC accepts the outage of a topic with one replica
}

// Broker is a broker with its effect on the partitions.
type Broker struct {
	ID       int32  `json:"id"`                // the broker id
	Address  string `json:"address"`           // host:port, empty if unknown
	Rack     string `json:"rack,omitempty"`    // its broker.rack
	Version  string `json:"version,omitempty"` // its release of Kafka, such as 4.1
	Serves   bool   `json:"serves"`            // whether the broker is a member of the cluster, and answers
	Leads    int    `json:"leads"`             // the number of partitions that the broker leads, -1 unknown
	Replicas int    `json:"replicas"`          // the number of replicas on the broker, -1 unknown
	// Lacking are the partitions that are under-replicated because this broker is down or behind.
	Lacking []string `json:"lacking"`
	// Needed are the partitions that already lack another replica, and would have no leader or too few replicas in sync without this
	// broker. A rolling restart waits until this list is empty. The list is nil if the topics are unknown.
	Needed []string `json:"needed"`
	// Cost is the effect on all partitions of stopping the broker now, as numbers of partitions. It is nil if the broker does not
	// serve, or if the topics are unknown.
	Cost *predict.Cost `json:"cost"`
	// Unreplicated are the topics with one replica that would go offline with this broker. Muted topics are left out, here and in Cost.
	Unreplicated []string `json:"unreplicated,omitempty"`
	// NoFailover is the reason why other brokers could not take over from this broker now, or why that is unknown. It is empty if
	// they could.
	NoFailover string `json:"no_failover,omitempty"`
	// MayHaveHidden reports that the login might lack the permission to see some topics, so Needed and Cost may be incomplete.
	MayHaveHidden bool `json:"may_have_hidden_topics,omitempty"`
	// Leaving reports whether the user has begun to retire the broker.
	Leaving bool `json:"leaving,omitempty"`
	// Fenced reports whether the broker is still registered, although it does not serve. It is unknown before Kafka 4.0.
	Fenced bool `json:"fenced,omitempty"`

	outage        string // the store of the metadata, if it is lost or suspected
	holdsMajority bool
	isSilent      bool
	isCutOff      bool
}

// Read implements Page.
func (p Brokers) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	var fenced []admin.Broker
	var asking background.Group
	asking.Go(func() {
		if offered, err := c.Offered(ctx); err == nil && !kclient.UsesZooKeeper(offered) {
			fenced, _ = c.Fenced(ctx)
		}
	})
	s, err := observe.Once(ctx, c, interests.Interest{Versions: true})
	asking.Wait()
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "broker"},
		{Title: "address", Kind: tabular.Name, Priority: 3},
		{Title: "version", Priority: 5},
		{Title: "rack", Kind: tabular.Name, Priority: 4},
		{Title: "state", Kind: tabular.Verdict},
		{Title: "leads", Kind: tabular.Figure, Priority: 2},
		{Title: "replicas", Kind: tabular.Figure, Priority: 2},
		{Title: "out of sync", Aliases: "out", Kind: tabular.Figure},
		{Title: "restart now", Fill: true},
	}, Notes: append(describeFailover(s), s.WhyUnread("")...)}
	unread := s.Unread[admin.UnreadTopics] != ""
	for _, b := range addDeparting(c, s, fenced, brokersOf(s, p.Mutes...)) {
		if unread {
			b.Leads, b.Replicas, b.Lacking, b.Needed, b.Cost = -1, -1, nil, nil, nil
		}
		list.Rows = append(list.Rows, b.markDeparture(b.row(), list.Columns))
		list.Notes = append(list.Notes, b.describeDeparture()...)
	}
	if slices.ContainsFunc(list.Rows, func(r Row) bool { return r.Value.(Broker).Unreplicated != nil }) && len(list.Rows) > 1 {
		list.Notes = append(list.Notes, "To accept the outage of a topic with one replica, use kdrill status --mute fragile:TOPIC")
	}
	if !unread && s.MayHide(admin.HiddenTopics) {
		why := cmp.Or(s.HiddenBy, kclient.Grant("Describe", "--topic", "*")+" shows them")
		list.Notes = append(list.Notes, "Topics that you are not allowed to see are not considered: "+why+".")
	}
	list.Omissions = slices.Concat(listing.OmittedTopics(s), listing.OmittedBrokers(s), listing.OmittedConfigs(s), listing.OmittedQuorum(s))
	return list, nil
}

func newBroker(s *admin.Snapshot, id int32) Broker {
	failover := s.Failover()
	b := Broker{ID: id, Lacking: []string{}, Needed: []string{}, NoFailover: failover.Why, isSilent: s.IsSilent(id)}
	b.MayHaveHidden = s.MayHide(admin.HiddenTopics)
	if failover.IsOutage() {
		b.outage = s.MetadataStore()
	}
	return b
}

// describeFailover returns a note unless the cluster is known to be able to fail over.
func describeFailover(s *admin.Snapshot) []string {
	switch failover := s.Failover(); {
	case failover.IsOutage():
		return []string{human.Sentence(failover.Why) + " " + s.RestartWarning()}
	case failover.State == admin.FailoverUnknown:
		return []string{"A restart may be unsafe: " + failover.Why + "."}
	}
	return nil
}

// brokersOf returns all brokers, also those that are only known from their replicas.
func brokersOf(s *admin.Snapshot, mutes ...string) (all []Broker) {
	at := map[int32]int{}
	find := func(id int32) *Broker {
		i, ok := at[id]
		if !ok {
			i = len(all)
			at[id], all = i, append(all, newBroker(s, id))
		}
		return &all[i]
	}
	for _, b := range s.Brokers {
		found := find(b.ID)
		found.Rack, found.Serves, found.Version = b.Rack, s.Serves(b.ID), b.Version
		found.isCutOff = b.IsCutOff()
		if b.Host != "" {
			found.Address = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		}
	}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			if p.Leader >= 0 {
				find(p.Leader).Leads++
			}
			for _, id := range p.Replicas {
				b := find(id)
				b.Replicas++
				if p.Lacks(id) {
					b.Lacking = append(b.Lacking, admin.TopicPartition{Topic: t.Name, Partition: p.ID}.String())
				}
			}
		}
	}
	addCosts(s, all, mutes)
	slices.SortFunc(all, func(a, b Broker) int { return int(a.ID) - int(b.ID) })
	return all
}

// addCosts predicts the effect of stopping each broker that serves.
func addCosts(s *admin.Snapshot, all []Broker, mutes listing.Mutes) {
	var away []int32
	var halted []admin.Missing
	for _, b := range all {
		if !b.Serves {
			away, halted = append(away, b.ID), append(halted, admin.Missing{ID: b.ID, Broker: true, Halted: true})
		}
	}
	for i := range all {
		if needed := predict.Needed(s, all[i].ID, away); all[i].Serves && len(needed) > 0 {
			all[i].Needed = needed
		}
	}
	counted, unreplicated := withoutAccepted(s.Without(halted...), mutes)
	for _, r := range predict.Risks(counted) {
		if b := &all[slices.IndexFunc(all, func(b Broker) bool { return b.ID == r.Brokers[0] })]; r.Rack == "" && b.Serves {
			b.Cost, b.Unreplicated = &r.Cost, unreplicated[b.ID]
			b.noteQuorum(r.Quorum)
		}
	}
}

// withoutAccepted drops the topics with one replica that the user has muted, and returns the names of the others by broker. A mute
// never drops a replicated topic, whose outage a later restart would avoid.
func withoutAccepted(s *admin.Snapshot, mutes listing.Mutes) (_ *admin.Snapshot, unreplicated map[int32][]string) {
	counted := *s
	counted.Topics, unreplicated = nil, map[int32][]string{}
	for _, t := range s.Topics {
		isUnreplicated := !slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return len(p.Replicas) != 1 || p.Opaque() })
		if isUnreplicated && mutes.Match(&admin.Finding{Kind: admin.Fragile, Subject: t.Name, Alias: "fragile:cluster"}) != "" {
			continue
		}
		counted.Topics = append(counted.Topics, t)
		for i := 0; isUnreplicated && i < len(t.Partitions); i++ {
			if id := t.Partitions[i].Leader; len(unreplicated[id]) == 0 || unreplicated[id][len(unreplicated[id])-1] != t.Name {
				unreplicated[id] = append(unreplicated[id], t.Name)
			}
		}
	}
	return &counted, unreplicated
}

// noteQuorum records that the broker has a vote that the majority needs. after may be nil.
func (b *Broker) noteQuorum(after *predict.Quorum) {
	b.holdsMajority = after != nil && !after.Holds()
	if b.holdsMajority && b.NoFailover == "" {
		b.NoFailover = "the controllers have no majority without it"
	}
}

// RestartVerdicts returns whether each broker can restart now, as the list says it.
func RestartVerdicts(s *admin.Snapshot, mutes listing.Mutes) map[int32]tabular.Cell {
	verdicts := map[int32]tabular.Cell{}
	if s.Problem != "" || s.Unread[admin.UnreadTopics] != "" {
		return verdicts
	}
	for _, b := range brokersOf(s, mutes...) {
		_, verdicts[b.ID] = b.verdicts()
	}
	return verdicts
}

func (b Broker) verdicts() (state, restart tabular.Cell) {
	state, restart = tabular.Cell{Text: "serves", Role: themes.Good}, tabular.Cell{Text: "yes", Role: themes.Good}
	switch {
	case b.isCutOff:
		state = tabular.Cell{Text: "cut off", Role: themes.Bad}
		restart = tabular.Cell{Text: "no: heal its connection first", Role: themes.Bad}
	case b.isSilent:
		state = tabular.Cell{Text: "silent", Role: themes.Bad}
		restart = tabular.Cell{Text: "check it: it may still run", Role: themes.Dim}
	case !b.Serves:
		state, restart = tabular.Cell{Text: "down", Role: themes.Bad}, tabular.Cell{Text: "start it", Role: themes.Dim}
	case b.outage != "":
		restart = tabular.Cell{Text: "no: check " + b.outage + " first", Role: themes.Bad}
	case b.Cost != nil && b.Cost.Harms():
		restart = tabular.Cell{Text: "no: " + b.Cost.Harm(), Role: themes.Warn}
		if b.Unreplicated != nil {
			restart.Text += "; 1 replica: " + human.Some(b.Unreplicated, 3)
		}
	case b.holdsMajority:
		restart = tabular.Cell{Text: "no: the quorum needs it", Role: themes.Warn}
	case b.Cost == nil, b.Cost.Unknown > 0, b.NoFailover != "":
		restart = tabular.Cell{Text: human.Unknown}
	case b.Cost.LosesRecords > 0:
		restart = tabular.Cell{Text: "no: the next leader lacks records", Role: themes.Bad}
	case b.MayHaveHidden:
		restart = tabular.Cell{Text: human.Unknown}
	}
	return state, restart
}

func (b Broker) row() Row {
	state, restart := b.verdicts()
	lacking := Number(int64(len(b.Lacking)))
	if b.Lacking == nil {
		lacking = Number(-1)
	}
	if len(b.Lacking) > 0 {
		lacking.Role = themes.Warn
	}
	r := Row{ID: admin.NodeName(b.ID), Value: b, Cells: []tabular.Cell{
		{Text: admin.NodeName(b.ID), Role: themes.Strong, Order: float64(b.ID)},
		{Text: b.Address, Role: themes.Dim},
		{Text: cmp.Or(b.Version, human.Unknown), Role: themes.Dim},
		{Text: b.Rack, Role: themes.Dim},
		state,
		Number(int64(b.Leads)), Number(int64(b.Replicas)), lacking, restart,
	}}
	if len(b.Lacking) > 0 {
		why := "is behind"
		if !b.Serves {
			why = "is " + state.Text
		}
		r.Facts = append(r.Facts, Fact{Value: fmt.Sprintf("Under-replicated because %s %s:", r.ID, why), Role: themes.Warn},
			Fact{Value: human.And(b.Lacking)})
	}
	if len(b.Needed) > 0 {
		r.Facts = append(r.Facts,
			Fact{
				Value: "Without this broker, these would have no leader, or fewer replicas in sync than min.insync.replicas:",
				Role:  themes.Warn,
			}, Fact{Value: human.And(b.Needed)})
	}
	if b.Cost != nil && b.Cost.Offline+b.Cost.NoWrites > len(b.Needed) {
		r.Facts = append(r.Facts,
			Fact{Role: themes.Warn, Value: fmt.Sprintf("While it is stopped, %s, such as %s. kdrill stop %s --dry-run shows the details.",
				b.Cost.Harm(), b.Cost.Worst, r.ID)})
	}
	if b.NoFailover != "" {
		r.Facts = append(r.Facts, Fact{Role: themes.Warn, Value: human.Sentence(b.NoFailover)})
	} else if b.Cost != nil && b.Cost.Unknown > 0 {
		r.Facts = append(r.Facts, Fact{
			Role:  themes.Warn,
			Value: "The brokers did not report the ISR or min.insync.replicas of " + human.Plural(b.Cost.Unknown, "partition") + ".",
		})
	}
	if b.MayHaveHidden {
		r.Facts = append(r.Facts, Fact{Role: themes.Warn, Value: "It may have replicas of topics that you are not allowed to see."})
	}
	if len(r.Facts) == 0 && b.Needed != nil && !b.isSilent {
		r.Facts = append(r.Facts, Fact{Value: "All its replicas are in sync.", Role: themes.Dim})
	}
	return r
}
