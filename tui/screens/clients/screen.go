package clients

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen lists the clients. The ones that wait come first, and the ones that have disconnected last.
type Screen struct {
	data  contract.Data
	table ui.Table
	// faulty shows only clients that wait.
	faulty bool
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
	contract.Rawer
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	return &Screen{table: ui.NewTable(
		ui.Column{Title: "client", Kind: tabular.Name, Min: 12},
		ui.Column{Title: "software", Max: 26, Priority: 4},
		ui.Column{Title: "user", Kind: tabular.Name, Max: 16, Priority: 5},
		ui.Column{Title: "group", Kind: tabular.Name, Max: 20, Priority: 3},
		ui.Column{Title: "does", Kind: tabular.Text, Min: 20, Fill: true},
		ui.Column{Title: "rate", Kind: tabular.Figure, Min: 6, Priority: 1},
		ui.Column{Title: "p99", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 2},
		ui.Column{Title: "errors", Kind: tabular.Figure, Priority: 2},
		ui.Column{Title: "now", Kind: tabular.Verdict, Ranked: true, Min: 19},
	)}
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	if d, ok := msg.(contract.Data); ok {
		s.data = d
		s.fill()
	}
	return nil
}

func (s *Screen) fill() {
	all := slices.Clone(s.data.Apps.Clients)
	slices.SortStableFunc(all, func(a, b apps.Client) int {
		if rank(&a) != rank(&b) {
			return cmp.Compare(rank(&a), rank(&b))
		}
		return compareWaits(&a, &b)
	})
	rows := make([]ui.Row, 0, len(all))
	for i := range all {
		if c := &all[i]; !s.faulty || rank(c) == waiting {
			rows = append(rows, s.row(i, c))
		}
	}
	if !s.faulty {
		rows = append(rows, s.ownRows(len(rows))...)
	}
	s.table.Empty = ui.Keyed("No client waits. Press {F} to see all.")
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

// The order of the rows.
const (
	waiting = iota
	connected
	ended
)

func rank(c *apps.Client) int {
	switch {
	case c.Connections == 0:
		return ended
	case len(c.Waits) > 0:
		return waiting
	}
	return connected
}

// compareWaits orders clients of the same rank. It puts the longest wait first. Of clients that have disconnected, the last one comes first.
func compareWaits(a, b *apps.Client) int {
	switch rank(a) {
	case waiting:
		return a.Waits[0].From.Compare(b.Waits[0].From)
	case ended:
		return b.Seen.Compare(a.Seen)
	}
	return 0
}

func (s *Screen) row(order int, c *apps.Client) ui.Row {
	rate, known := s.data.Apps.PerSecond[c.Identity]
	if !known {
		rate = -1
	}
	errors := ui.Cell{Text: human.Count(int64(c.Wrong())), Order: float64(c.Wrong()), Role: themes.Dim}
	if c.Wrong() > 0 {
		errors.Role = themes.Text
	}
	now := s.now(c)
	now.Order = float64(order)
	return ui.Row{ID: c.Identity.String(), Old: c.Connections == 0 && !s.hurt(c) || s.data.Stale(s.data.Apps.At) > 0, Cells: []ui.Cell{
		{Text: name(c), Role: themes.Strong},
		{Text: c.Software, Role: themes.Dim},
		{Text: c.User, Role: themes.Dim},
		{Text: apps.Some(c.Groups), Role: themes.Dim},
		{Text: c.Does()},
		{Text: human.Rate(rate), Order: rate},
		latency(c),
		errors,
		now,
	}}
}

// latency returns the time that nearly all writes took.
func latency(c *apps.Client) ui.Cell {
	if c.WriteP99 == 0 {
		return ui.Cell{Text: "-", Role: themes.Faint, Order: -1}
	}
	return ui.Cell{Text: human.Seconds(time.Duration(c.WriteP99 * float64(time.Millisecond))), Order: c.WriteP99 / 1000}
}

// name returns the client id, after the name of the application if it is known.
func name(c *apps.Client) string {
	if c.Application != "" && c.Client != "" {
		return c.Application + " " + c.Client
	}
	return c.Name()
}

// hurt reports whether a client has a fault. Without a connection, it may still try to connect.
func (s *Screen) hurt(c *apps.Client) bool {
	return slices.ContainsFunc(s.data.Apps.Faults, func(f apps.Injection) bool { return affects(f, c) })
}

// quiet is the time without a request after which a client counts as idle.
const quiet = 10 * time.Second

// now describes the state of a client.
func (s *Screen) now(c *apps.Client) ui.Cell {
	silent := s.data.Now.Sub(c.Seen)
	overdue, isOverdue := s.describeOverdue(c)
	switch {
	case len(c.Waits) > 0:
		w := c.Waits[0]
		return ui.Cell{Text: "cannot " + w.Does + " " + human.Seconds(max(w.Took(), s.data.Now.Sub(w.From))), Role: themes.Bad}
	case c.Connections == 0 && s.hurt(c):
		return ui.Cell{Text: "no connection " + human.Age(silent), Role: themes.Bad}
	case c.Connections == 0:
		return ui.Cell{Text: "left " + human.Age(silent) + " ago", Role: themes.Faint}
	case isOverdue:
		return overdue
	case silent > quiet:
		return ui.Cell{Text: "idle " + human.Age(silent), Role: themes.Dim}
	}
	return ui.Cell{Text: "ok", Role: themes.Good}
}

// describeOverdue returns the state of a consumer whose requests succeed, although one of its partitions is not being read.
func (s *Screen) describeOverdue(c *apps.Client) (cell ui.Cell, isOverdue bool) {
	for i := 0; s.data.Snapshot != nil && i < len(c.Groups); i++ {
		g, exists := s.data.Snapshot.Group(c.Groups[i])
		if !exists {
			continue
		}
		p := firstInTroubleOf(g, c)
		if p == nil {
			continue
		}

		cell = ui.Cell{Text: g.ReaderStateOf(p).String(), Role: themes.Warn}
		if f := contract.Worst(s.data.Findings().ByGroup[g.ID]); f != nil {
			cell = wording.FindingKind(f)
		}
		cell.Text += " " + p.At().String()
		return cell, true
	}
	return cell, false
}

// firstInTroubleOf returns a partition that a client should read and does not, or nil. Members with one client id look alike.
func firstInTroubleOf(g *admin.Group, c *apps.Client) *admin.GroupLag {
	for _, p := range g.PartitionsInTrouble() {
		isOwner := func(m admin.Member) bool { return m.ID == p.Member && m.ClientID == c.Client }
		if slices.ContainsFunc(g.Members, isOwner) || (p.Member == "" && !p.GivenUp && slices.Contains(c.Reads, p.Topic)) {
			return p
		}
	}
	return nil
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if !hasClients(f.Data) {
		d := &panes.Detail{Frame: f}
		d.Text(panes.MainPane(f, s), panes.WidePane, begin)
		addConsumers(d)
		return d.Draw(f.Area())
	}
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height / 3}.Draw(f)
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = s.table.Heading("Clients")
	if !hasClients(f.Data) { // the cluster may have others
		left = ui.Styled(themes.Strong, "Clients")
	}
	if f.Apps.Address == "" {
		return left, nil
	}
	if s.faulty {
		left = left.Add(themes.Accent, "  waiting only")
	}
	left = left.Dim("  through ").Text(f.Apps.Address)
	if age := f.Stale(f.Apps.At); age > 0 {
		right = right.Add(themes.Warn, human.Old(age)).Gap(3)
	}
	if f.Apps.Forgotten > 0 {
		left = left.Dim(fmt.Sprintf("  %d older not shown", f.Apps.Forgotten))
	}
	if len(f.Apps.Direct) > 0 && f.Wide() {
		left = left.Gap(3).Add(themes.Warn, "without the proxy: "+direct(f.Apps.Direct))
	}
	if n := s.waiting(); n > 0 {
		right = right.Add(themes.Bad, fmt.Sprintf("%d waiting", n))
	}
	if n := len(f.Apps.Faults); n > 0 {
		right = right.Gap(min(3*len(right), 3)).Add(themes.Warn, human.Plural(n, "fault")+" active")
		right = right.Gap(3).Add(themes.Key, ui.KeyFor("u")).Dim(" heals")
	}
	return left, right
}

func (s *Screen) waiting() (n int) {
	for i := range s.data.Apps.Clients {
		if rank(&s.data.Apps.Clients[i]) == waiting {
			n++
		}
	}
	return n
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	runs, hint := "", "start the proxy"
	if n, found := proxyOf(s.data); found && n.State.Runs() {
		runs, hint = "the proxy runs already", ""
	}
	c, selected := s.selected()
	none := ""
	if !selected {
		none = "no client is selected"
	}
	if own, isOwn := s.selectedOwn(); isOwn {
		none = own.Name + " does not use the proxy"
	}
	hurt, heals := cmp.Or(s.data.Access.NoClientFaults(), none), ""
	if hurt == "" && c.Application+c.Client == "" {
		hurt = "the client has no client.id, so faults cannot name it"
	}
	if len(s.data.Apps.Faults) == 0 {
		heals = "no application has a fault"
	}
	proxy, _ := proxyOf(s.data)
	return s.table.With([]ui.Key{
		{
			Keys: "x", Does: "menu of faults for the client: brokers are down or slow, requests fail", Label: "fail the client",
			Task: ui.Rehearsing,
			Hint: "cause a fault", Not: hurt, Act: func() []ui.Request { return ask.HurtClient(s.data, c) },
		},
		{
			Keys: "u", Does: "heal all faults of clients", Task: ui.Rehearsing, Hint: "heal", Not: heals,
			Act: func() []ui.Request { return []ui.Request{contract.HealClients{Proxy: proxy.Name}} },
		},
		{Keys: "enter d", Does: "explain its waits", Hint: "why it waited", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: contract.ClientScreen, Arg: c.String()}}
		}},
		{
			Keys: "n", Does: "start the proxy for applications", Task: ui.Rehearsing, Hint: hint, Not: runs,
			Act: s.askProxy,
		},
		ask.ClientKey(s.data, s.clientFor()),
		ask.RateKey(s.data, s.selectedNode()),
		s.stopKey(),
		s.measureKey(),
		{Keys: "F", Does: "show only clients that wait, or all", Act: func() []ui.Request {
			s.faulty = !s.faulty
			s.fill()
			return nil
		}},
	})
}

func (s *Screen) askProxy() []ui.Request {
	start := contract.StartProxy{}
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
		Title: "Start the proxy", Same: s.data.Line(start), Choices: []ui.Choice{{Name: "Start", Act: start}},
		Body: []ui.Line{ui.Plain("Starts a process that keeps running after you quit.")},
	}}}
}

// proxyOf returns the node of the proxy.
func proxyOf(d contract.Data) (n cluster.NodeStatus, found bool) {
	if d.Status != nil {
		n, found = d.Status.Proxy()
	}
	return n, found
}

func (s *Screen) selected() (apps.Client, bool) {
	for _, c := range s.data.Apps.Clients {
		if c.Identity.String() == s.table.Selection() {
			return c, true
		}
	}
	return apps.Client{}, false
}

// Selection implements contract.Selector. Without a client of the proxy, it is the address that applications need.
func (s *Screen) Selection() string {
	if c, ok := s.selected(); ok {
		return c.Name()
	}
	if own, isOwn := s.selectedOwn(); isOwn && len(s.data.Apps.Clients) > 0 {
		return own.Name
	}
	return s.data.Apps.Address
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if c, ok := s.selected(); ok {
		return c
	}
	if own, isOwn := s.selectedOwn(); isOwn {
		return own
	}
	return nil
}
