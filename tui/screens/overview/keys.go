package overview

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	if run := s.data.ShownDrill(); run != nil {
		return s.drillKeys(run)
	}
	open := []ui.Key{{Keys: "enter", Does: "open the selection", Hint: "open", Act: s.open}}
	if s.focus() == findingsPane {
		return s.withIncidentKeys(slices.Concat(open, s.findingKeys(), s.listKeys(), s.nodeKeys(), s.clusterKeys(), s.cursorKeys()))
	}
	return s.withIncidentKeys(slices.Concat(s.nodeKeys(), open, s.clusterKeys(), s.findingKeys(), s.listKeys(), s.cursorKeys()))
}

func (s *Screen) open() []ui.Request {
	switch name := s.Selection(); {
	case s.finding() != nil && s.attention.isOnSharedRow():
		s.SetFilter(wording.FindingKind(s.finding()).Text + ": ")
		return nil
	case s.finding() != nil:
		return openSubject(s.data, s.finding())
	case s.focus() == partitionsPane && name != s.states.OpenID():
		return open(contract.FaultScreen, name)
	case s.focus() == partitionsPane:
		return open(contract.PartitionsScreen, name)
	case s.focus() == absencesPane:
		return open(contract.TimelineScreen, "")
	case s.focus() == groupsPane:
		return open(contract.GroupScreen, name)
	case s.focus() == topicsPane:
		return open(contract.TopicScreen, name)
	case name != "":
		return []ui.Request{contract.ShowNode{Name: name}}
	}
	return open(contract.NodesScreen, "")
}

func (s *Screen) clusterKeys() []ui.Key {
	topic, noTopic := s.measuredTopic()
	troubled := ui.Key{Keys: "F", Does: "show only the partitions, those with problems first", Label: "list the partitions"}
	troubled.Act = func() []ui.Request { return open(contract.PartitionsScreen, "") }
	if s.data.Health.Impaired() {
		troubled.Hint = "list partitions"
	}
	return []ui.Key{
		troubled,
		s.clientKey(topic, noTopic),
		verbs.MeasureKey(s.data, topic, noTopic),
		{
			Keys: "n", Does: "create a topic", Task: ui.Changing, Hint: "new topic", Not: s.data.Access.NoWrites,
			Act: func() []ui.Request { return ask.NewTopic(s.data) },
		},
		{
			Keys: "p", Does: "produce one record into the selected or the busiest topic", Task: ui.Changing,
			Not: cmp.Or(s.data.Access.NoWrites, noTopic), Act: func() []ui.Request { return ask.NewRecord(s.data, topic) },
		},
		verbs.DemoKey(s.data),
		s.tutorialKey(),
		{
			Keys: "E", Does: "elect the preferred leaders of all partitions", Task: ui.Rehearsing, Not: s.data.Access.NoWrites,
			Act: func() []ui.Request { return verbs.AskElect(nil) },
		},
	}
}

// clientKey starts a test client for the selected group or client, or else for the topic.
func (s *Screen) clientKey(topic, noTopic string) ui.Key {
	if s.focus() == groupsPane {
		return ask.ClientKey(s.data, ask.ClientFor{Group: s.Selection()})
	}
	of := ask.ClientFor{Topic: topic, Not: noTopic}
	if n, _ := s.data.Node(s.Selection()); s.focus() == nodesPane && (n.Group != "" || n.Writes != nil) {
		of = ask.ClientFor{Client: n.Name}
	}
	return ask.ClientKey(s.data, of)
}

// measuredTopic returns the topic of the selected finding, or else the selected or busiest one. none is the reason if there is no topic.
func (s *Screen) measuredTopic() (topic, none string) {
	if f := s.finding(); f != nil && f.Record != nil {
		return f.Record.Topic, ""
	}
	switch {
	case s.ownTopics == 0:
		return "", ui.Keyed("there is no topic yet: {n} creates one")
	case s.focus() == topicsPane:
		return s.Selection(), ""
	case s.defaultTopic == "":
		return "", ui.Keyed("there are only internal topics: {n} creates your first one")
	}
	return s.defaultTopic, ""
}

// nodeKeys returns the keys for the node under the cursor. On a finding, they only work if it is about a node.
func (s *Screen) nodeKeys() []ui.Key {
	node := s.Selection()
	none := "there is no node yet"
	noLog := verbs.NoNode(s.data, node)
	f := s.finding()
	elsewhere := s.focus() != nodesPane && (f == nil || subjectOf(f).is != admin.OfBroker)
	if elsewhere {
		node = ""
		none = "the cursor is not on a node: the arrow keys move it there"
		noLog = none
	}
	log := verbs.LogKey(s.data, "the node", node, time.Time{})
	log.Not = noLog
	if step := s.data.Step(); step != nil {
		log = verbs.LogKey(s.data, "the step's node", cmp.Or(step.Node, node), step.At)
	}
	keys := append(verbs.FaultKeys(s.data, node, "", none), log)
	keys = slices.Concat(keys, verbs.RetireKeys(s.data, node), ask.ChangeKeys(s.data, []string{node}, none))
	for i := range keys {
		if elsewhere {
			keys[i].Hint = ""
		}
		act := keys[i].Act
		keys[i].Act = func() []ui.Request {
			s.choose(s.focus()) // a finding that the fault causes must not take the cursor from the node
			return act()
		}
	}
	if elsewhere {
		keys[0] = s.killFromAfar()
	}
	if f != nil {
		keys[0].Hint = ""
	}
	return slices.Insert(keys, 0, verbs.BalanceKey(s.data))
}

// killFromAfar returns the key that kills, for a cursor that is on no node. It returns to the node that the cursor has left.
func (s *Screen) killFromAfar() ui.Key {
	kill := verbs.FaultKeys(s.data, s.nodes.table.Selection(), "", "there is no node yet")[0]
	ask := kill.Act
	kill.Act = func() []ui.Request {
		s.choose(nodesPane)
		return ask()
	}
	return kill
}

var remedyHints = map[admin.Remedy]string{
	admin.RemedySkip:      "skip the record",
	admin.RemedyElect:     "elect",
	admin.RemedyElectAway: "move its leaders",
	admin.RemedyReset:     "reset the offsets",
	admin.RemedyAbort:     "abort",
	admin.RemedyTerminate: "end the transaction",

	admin.RemedyElectUnclean: "elect unclean",
}

func remedyHint(f *admin.Finding) string { return cmp.Or(remedyHints[f.Remedy], "repair") }

// repairable returns the first finding with a remedy, or nil.
func repairable(findings []*admin.Finding) *admin.Finding {
	if i := slices.IndexFunc(findings, func(f *admin.Finding) bool { return f.Remedy != "" }); i >= 0 {
		return findings[i]
	}
	return nil
}

// findingKeys returns the keys for the selected finding. They have hints only while the cursor is on one.
func (s *Screen) findingKeys() []ui.Key {
	evidence := ui.Key{Keys: "d", Does: "show the evidence of the problem, and advice"}
	repair := ui.Key{Keys: "e", Does: "repair the problem: end the transaction, reset offsets, or elect leaders", Task: ui.Changing}
	skip := verbs.SkipKey(s.data, s.attention.selected())
	mute := ui.Key{Keys: "h", Does: "mute the problem for this cluster, or unmute it"}
	if len(s.attention.selected()) == 0 {
		keys := []ui.Key{evidence, repair, skip, mute}
		for i := range keys {
			keys[i].Not = "first select a problem"
		}
		return keys
	}
	evidence.Hint = "details"
	evidence.Act = func() []ui.Request { return verbs.Evidence(s.data, s.attention.selected()...) }
	repair.Not = ui.Keyed("no single operation helps here: {d} shows the advice")
	if found := repairable(s.attention.selected()); found != nil && found.Remedy == admin.RemedySkip {
		repair.Not = ui.Keyed("{N} skips the record")
	} else if found != nil {
		repair.Hint = remedyHint(found)
		repair.Not = s.data.Access.NoWrites
		repair.Act = func() []ui.Request { return verbs.AskRemedy(found) }
	}
	f := s.finding()
	if f == nil { // the pane of the evidence names these keys, wherever the cursor is
		evidence.Hint, repair.Hint, skip.Hint = "", "", ""
		mute.Not = "first select a problem"
		return []ui.Key{evidence, repair, skip, mute}
	}
	own := s.data.Muted.Match(f)
	mute.Hint = "mute"
	mute.Act = func() []ui.Request { return s.askMute(contract.Mute{Key: listing.Pattern(*f), Muted: own == ""}, f) }
	switch shared := s.data.SharedMutes.Match(f); {
	case shared != "":
		mute.Not = "the file of --mute-file mutes it with " + shared + ": remove that line"
	case own == listing.Pattern(*f):
		mute.Hint = "unmute"
	case listing.HasOtherKey(f, own):
		mute.Hint = "unmute"
		mute.Act = func() []ui.Request { return s.askMute(contract.Mute{Key: own}, f) }
	case own != "":
		mute.Not = "the pattern " + own + s.data.Advice(" mutes it: kdrill status --unmute removes a pattern")
	}
	return []ui.Key{evidence, repair, skip, mute}
}

// askMute asks first, because the key means "left" in vim and k9s, and a mute also silences the alerts of scripts.
func (s *Screen) askMute(mute contract.Mute, f *admin.Finding) []ui.Request {
	verb, flag, effect := "Unmute", "--unmute", "Consoles and kdrill status report it again."
	if mute.Muted {
		verb, flag, effect = "Mute", "--mute", "Saved for this cluster. Consoles hide it, and kdrill status no longer fails for it."
	}
	question := &ui.Confirm{
		Title: verb + " " + ui.Clean(mute.Key), Body: ui.Wrap(themes.Text, effect, 54),
		Same:    s.data.Advice(shell.Command("kdrill status").With(flag, mute.Key).String()),
		Choices: []ui.Choice{{Name: verb, Act: mute, Danger: mute.Muted && f.Urgent}},
	}
	return []ui.Request{ui.Ask{Overlay: question}}
}

// listKeys returns the keys that choose which findings are listed.
func (s *Screen) listKeys() []ui.Key {
	a := &s.attention
	all := ui.Key{Keys: "A", Does: "show the full list of problems, or the overview", Label: "list all problems", Act: s.toggleFullList}
	switch {
	case a.fillsScreen():
		all.Hint = "overview"
	case a.length() > 0:
		all.Hint = "all problems"
	}
	return []ui.Key{
		all,
		{Keys: "H", Does: "show or hide muted problems", Act: func() []ui.Request {
			a.showMuted = !a.showMuted
			s.choose(findingsPane)
			a.fill(s.data)
			return nil
		}},
		{Does: "list the health checks without a result", Label: "list checks without a result", Act: s.showUnjudged},
	}
}

// toggleFullList opens the full list of findings or closes it. The cursor stays on its subject.
func (s *Screen) toggleFullList() []ui.Request {
	a := &s.attention
	selected := a.selected()
	atTop := a.table.First()
	a.full = !a.fillsScreen()
	s.SetFilter("")
	s.choose(findingsPane)
	if len(selected) > 0 && !atTop {
		a.table.Select(selected[0].Key())
		a.table.Select(subjectOf(selected[0]).String())
	}
	return nil
}

func (s *Screen) showUnjudged() []ui.Request {
	snap := s.data.Snapshot
	switch {
	case snap == nil || snap.Judgement.At.IsZero():
		return []ui.Request{ui.Toast{Text: "Nothing has been checked yet."}}
	case len(snap.Judgement.Unjudged) == 0:
		return []ui.Request{ui.Toast{Text: "Everything has been checked."}}
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: "Not checked yet", Lines: func(width int) (lines []ui.Line) {
		for _, why := range snap.Judgement.Unjudged {
			lines = append(lines, ui.Wrap(themes.Text, why, width)...)
		}
		return lines
	}}}}
}
