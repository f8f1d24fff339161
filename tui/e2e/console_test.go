package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/admin/doctor"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/testkit/eventtest"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
	"kdrill/internal/testkit/synctest"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// What the console promises: how long keys and forms wait, and the smallest terminal.
const (
	keyWait        = 3 * time.Second
	permissionWait = 1500 * time.Millisecond
	minWidth       = 40
	minHeight      = 10
)

// console replaces the terminal program: it sends messages to the model and runs its commands.
type console struct {
	t      *testing.T
	model  *tui.Model
	msgs   chan tea.Msg
	done   chan struct{}
	quit   bool
	fake   *fake
	status *cluster.Status // the last one that was sent
}

// open starts a console in a synctest bubble.
func open(t *testing.T, change func(*tui.Config)) *console {
	t.Helper()
	f := &fake{}
	cfg := tui.Config{
		Cluster: "default", Theme: themes.Dark, Nodes: f, Clients: f, Demo: fakeDemo{f}, Marks: f, Proxy: fakeProxy{f},
		Drills: f, Kafka: fakeKafka{f}, Znodes: fakeZnodes{f}, Observer: f, MayStop: true, Contexts: twoClusters(),
	}
	cfg.Location = time.UTC
	cfg.Launcher = fakeLauncher{f}
	cfg.Examine = func(_ context.Context, tell func(doctor.Finding)) error {
		tell(doctor.Finding{Step: "connection", At: "kafka1:9092", Found: "made"})
		tell(doctor.Finding{Step: "login", At: "kafka1:9092", Wrong: "kafka1:9092 does not let alice in", Do: "check her password"})
		return nil
	}
	if change != nil {
		change(&cfg)
	}
	c := &console{t: t, model: tui.New(cfg), msgs: make(chan tea.Msg, 1000), done: make(chan struct{}), fake: f}
	ctx, leave := context.WithCancel(t.Context())
	c.model.Connect(ctx, func(msg tea.Msg) { c.msgs <- msg })
	t.Cleanup(func() {
		close(c.done)
		leave()
		time.Sleep(2 * keyWait) // of the bubble: the last ticks end
	})
	c.run(c.model.Init())
	c.settle()
	c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	return c
}

// run runs a command like the terminal program.
func (c *console) run(cmd tea.Cmd) {
	if cmd == nil {
		return
	}
	go func() {
		switch msg := cmd().(type) {
		case nil:
		case tea.BatchMsg:
			for _, one := range msg {
				c.run(one)
			}
		default:
			select {
			case c.msgs <- msg:
			case <-c.done:
			}
		}
	}()
}

func (c *console) send(msg tea.Msg) {
	if s, isStatus := msg.(backend.StatusMsg); isStatus {
		c.status = (*cluster.Status)(&s)
	}
	c.update(msg)
	c.settle()
}

func (c *console) update(msg tea.Msg) {
	_, cmd := c.model.Update(msg)
	c.run(cmd)
}

// command types a command after a colon, and runs it.
func (c *console) command(line string) {
	c.keys(":")
	c.typed(line)
	c.keys("enter")
}

// closeDialogs presses esc until no dialog is open.
func (c *console) closeDialogs() {
	for range 10 {
		if c.model.State().Dialog() == nil {
			return
		}
		c.keys("esc")
	}
	c.t.Fatalf("esc does not close:\n%s", c.screen())
}

// settle waits until nothing happens without the passage of time.
func (c *console) settle() {
	for {
		synctest.Wait()
		select {
		case msg := <-c.msgs:
			if _, ok := msg.(tea.QuitMsg); ok {
				c.quit = true
				continue
			}
			c.update(msg)
		default:
			return
		}
	}
}

// pass lets time pass.
func (c *console) pass(d time.Duration) {
	for range int(d / (50 * time.Millisecond)) {
		time.Sleep(50 * time.Millisecond)
		c.settle()
	}
}

// data sends a fixture, with its times moved to the present.
func (c *console) data(d contract.Data) {
	c.fake.snapshot = d.Snapshot
	now := time.Since(uitest.Now) // from the fixture's time to the bubble's
	events := slices.Clone(d.Events)
	for i := range events {
		events[i].At = events[i].At.Add(now)
		if w := waits.Of(events[i]); len(events[i].Waited().Wait) > 0 {
			w.From = w.From.Add(now)
			eventtest.Edit(&events[i], func(d *admin.Waited) { d.Wait = w.Details() })
		}
	}
	var seen *admin.Snapshot
	if d.Snapshot != nil {
		seen = new(laterSnapshot(*d.Snapshot, now))
	}
	if d.Status != nil {
		uitest.Supervise(&d)
		c.send(backend.StatusMsg(laterStatus(*d.Status, now)))
	}
	if seen != nil {
		c.send(tui.SnapshotMsg{Snapshot: seen})
	}
	if d.Apps.Address != "" {
		c.send(tui.AppsMsg(later(d.Apps, now)))
	}
	if len(d.Events) > 0 {
		c.send(tui.EventsMsg(events))
	}
}

func laterStatus(s cluster.Status, by time.Duration) cluster.Status {
	s.At = s.At.Add(by)
	s.Nodes = slices.Clone(s.Nodes)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		n.Started = n.Started.Add(by)
		if n.State == cluster.Serving && !n.Since.IsZero() {
			n.Since = n.Since.Add(by)
		}
	}
	shifted := contract.Data{Status: &s}
	if f := recovery.Of(&s); !f.IsZero() {
		uitest.Publish(&shifted, uitest.Later(f, by))
	}
	return *shifted.Status
}

func laterSnapshot(s admin.Snapshot, by time.Duration) admin.Snapshot {
	s.At = s.At.Add(by)
	for _, at := range []*time.Time{&s.TopicsAt, &s.GroupsAt} {
		if !at.IsZero() {
			*at = at.Add(by)
		}
	}
	s.Topics = slices.Clone(s.Topics)
	for i := range s.Topics {
		s.Topics[i] = new(*s.Topics[i])
		s.Topics[i].Partitions = slices.Clone(s.Topics[i].Partitions)
		for j := range s.Topics[i].Partitions {
			p := &s.Topics[i].Partitions[j]
			p.ChangedAt = p.ChangedAt.Add(by)
		}
	}
	s.Coordinators = slices.Clone(s.Coordinators)
	for i := range s.Coordinators {
		s.Coordinators[i].Answered = s.Coordinators[i].Answered.Add(by)
	}
	s.Sessions.At = s.Sessions.At.Add(by)
	s.Sessions.List = slices.Clone(s.Sessions.List)
	for i := range s.Sessions.List {
		s.Sessions.List[i].HeardAt = s.Sessions.List[i].HeardAt.Add(by)
	}
	s.Brokers = slices.Clone(s.Brokers)
	for i := range s.Brokers {
		s.Brokers[i].Answered = s.Brokers[i].Answered.Add(by)
	}
	s.Groups = slices.Clone(s.Groups)
	for i := range s.Groups {
		shiftGroup(&s.Groups[i], by)
	}
	s.Judgement.Findings = slices.Clone(s.Judgement.Findings)
	for i := range s.Judgement.Findings {
		s.Judgement.Findings[i].Since = s.Judgement.Findings[i].Since.Add(by)
	}
	return s
}

func shiftGroup(g *admin.Group, by time.Duration) {
	g.At = g.At.Add(by)
	g.Partitions, g.History.Rebalances = slices.Clone(g.Partitions), slices.Clone(g.History.Rebalances)
	for j := range g.Partitions {
		if p := &g.Partitions[j]; !p.DeletedAt.IsZero() {
			p.DeletedAt = p.DeletedAt.Add(by)
		}
	}
	for j := range g.History.Rebalances {
		g.History.Rebalances[j].At = g.History.Rebalances[j].At.Add(by)
	}
}

// later returns what is known of applications with its times moved.
func later(v apps.View, by time.Duration) apps.View {
	v.At, v.Since = v.At.Add(by), v.Since.Add(by)
	steps := func(all []waits.Step) []waits.Step {
		all = slices.Clone(all)
		for i := range all {
			all[i].At = all[i].At.Add(by)
		}
		return all
	}
	stalls := func(all []waits.Wait) []waits.Wait {
		all = slices.Clone(all)
		for i := range all {
			all[i].From, all[i].Steps = all[i].From.Add(by), steps(all[i].Steps)
		}
		return all
	}
	v.Clients = slices.Clone(v.Clients)
	for i := range v.Clients {
		c := &v.Clients[i]
		c.Since, c.Seen, c.Steps, c.Waits, c.Stalls = c.Since.Add(by), c.Seen.Add(by), steps(c.Steps), stalls(c.Waits), stalls(c.Stalls)
	}
	return v
}

// keys presses keys by name.
func (c *console) keys(names ...string) {
	c.t.Helper()
	for _, name := range names {
		c.send(keyPress(c.t, name))
	}
}

func (c *console) typed(text string) {
	for _, r := range text {
		c.send(tea.KeyPressMsg{Code: r, Text: string(r)})
	}
}

var special = map[string]rune{
	"enter": tea.KeyEnter, "esc": tea.KeyEscape, "tab": tea.KeyTab, "up": tea.KeyUp, "down": tea.KeyDown, "left": tea.KeyLeft,
	"right": tea.KeyRight, "delete": tea.KeyDelete,
	"backspace": tea.KeyBackspace, "space": tea.KeySpace, "pgdown": tea.KeyPgDown, "pgup": tea.KeyPgUp,
}

func keyPress(t *testing.T, name string) tea.KeyPressMsg {
	t.Helper()
	rest, ctrl := strings.CutPrefix(name, "ctrl+")
	k := tea.KeyPressMsg{}
	if code, ok := special[rest]; ok {
		k.Code = code
	} else if runes := []rune(rest); len(runes) == 1 {
		k.Code = runes[0]
		if !ctrl {
			k.Text = rest
		}
	} else {
		t.Fatalf("no key %q", name)
	}
	if ctrl {
		k.Mod = tea.ModCtrl
	}
	if k.String() != name {
		t.Fatalf("key %q reads as %q", name, k.String())
	}
	return k
}

// screen returns the screen without styles.
func (c *console) screen() string { return ansi.Strip(c.model.Draw()) }

func (c *console) sees(fragments ...string) {
	c.t.Helper()
	screen := c.screen()
	for _, f := range fragments {
		if !strings.Contains(screen, f) {
			c.t.Fatalf("no %q on the screen:\n%s", f, screen)
		}
	}
}

// browse opens the browser of znodes at a path.
func (c *console) browse(at string) {
	c.run(c.model.GoTo(screens.Place{Screen: "znodes", Arg: at}))
	c.settle()
	c.znodes()
}

// znodes sends the fixtures' view, as the browser does.
func (c *console) znodes() {
	v := uitest.Znodes()
	now := time.Since(uitest.Now)
	for i := range v.Changes {
		v.Changes[i].At = v.Changes[i].At.Add(now)
	}
	v.At = v.At.Add(now)
	if at := c.fake.shown.Detail; at != "" && v.Entries[at] == nil {
		v.Entries[at] = &znodes.Entry{Node: znodes.Node{Path: at}, Error: "there is no such znode"}
	}
	for at, e := range v.Entries {
		e.Stat.Modified, e.Stat.Created = e.Stat.Modified.Add(now), e.Stat.Created.Add(now)
		if c.fake.shown.Open[at] == 0 {
			e.Opened, e.Children = false, nil
		}
	}
	c.send(contract.Znodes{View: v})
}

// fake replaces the cluster and notes all actions.
type fake struct {
	tailed   records.Spec    // last
	snapshot *admin.Snapshot // the last one that the console got

	check    atomic.Pointer[script.Drill] // the last one that was kept
	every    time.Duration                // between two looks
	actions  []string
	interest interests.Interest
	polls    int
	shown    znodes.Spec // what the browser shows
	fail     error
	refusal  error         // of all permissions
	planning chan struct{} // if not nil, plans wait until it is closed
	checking chan struct{} // the same for checks of permissions
	doing    chan struct{} // the same for operations
	moving   int           // seconds that replicas move
	faults   int           // of applications
	lasting  bool          // copies take until they are stopped
}

func (f *fake) note(format string, args ...any) error {
	f.actions = append(f.actions, fmt.Sprintf(format, args...))
	return f.fail
}

func (f *fake) SetInterval(d time.Duration) { f.every = d }

func (f *fake) SetInterest(i interests.Interest) {
	f.interest = i
	f.polls++
}

func (f *fake) NoteUse() {}

func (f *fake) Refresh() {}

func (f *fake) Start(_ context.Context, c measure.Choice) (string, error) {
	return "client-1 writes.", f.note("start clients on %s", c.Topic)
}

func (f *fake) Add(_ context.Context, a measure.Addition) (string, error) {
	if a.Group != "" {
		return "client-2 runs.", f.note("add a member to %s", a.Group)
	}
	return "client-1 runs.", f.note("add a client to %s, writer: %t", a.Topic, a.IsWriter)
}

func (f *fake) ChangeRate(_ context.Context, c measure.RateChange) (string, error) {
	return c.Client + " has another rate.", f.note("set the rate of %s to %d", c.Client, c.Rate)
}

func (f *fake) Stop(context.Context) (measure.Verdict, error) {
	v := measure.Verdict{Verdict: measure.Broken, Reasons: []string{"acknowledged records are lost: 257"}, Acknowledged: 1200, Lost: 257}
	return v, f.note("stop clients")
}

func (f *fake) Mark(_ context.Context, m fault.Marked) (string, error) {
	return m.String(), f.note("mark %s %s over %v", m.Node, m.What, m.Over)
}

// fakeProxy replaces the proxy of applications.
type fakeProxy struct{ *fake }

func (f fakeProxy) Start(context.Context) (string, error) {
	return "127.0.0.1:9040", f.note("start the proxy")
}

func (f fakeProxy) Fail(_ context.Context, of apps.Injection) error {
	f.faults++
	return f.note("%s", of.Line())
}

func (f fakeProxy) Heal(context.Context) (int, error) {
	defer func() { f.faults = 0 }()
	return f.faults, f.note("heal applications")
}

// fakeKafka replaces the brokers.
type fakeKafka struct{ *fake }

// fakeDriver lets the real [operate.Prepared.Run] compare the plans of a fake, and notes the changes.
type fakeDriver struct {
	backend.Operator
	fake     *fake
	listener reassign.Listener
}

func (fakeDriver) Allowed() error { return nil }

func (d fakeDriver) Apply(ctx context.Context, o operate.Operation) (result operate.Result, err error) {
	switch o := o.(type) {
	case operate.CopyRecords:
		result.Done, err = d.fake.copy(ctx, o, d.listener.Progress)
	case operate.Mover:
		result.Done, err = d.fake.move(ctx, o, d.listener)
	default:
		if d.fake.doing != nil {
			<-d.fake.doing
		}
		result.Done, err = "Done: "+o.Line().String(), d.fake.note("%s", o.Line())
	}
	return result, err
}

func (f fakeKafka) Run(ctx context.Context, o operate.Operation, consent operate.Consent, l reassign.Listener) (operate.Result, error) {
	return operate.PrepareExternal(fakeDriver{f, f.fake, l}, o).Run(ctx, consent)
}

// planFor plans an operation for a snapshot. An operation on a service gets a plan without changes.
func planFor(o operate.Operation, s *admin.Snapshot) (operate.Plan, error) {
	if planner, ok := o.(snapshotPlanner); ok {
		return planner.Plan(s)
	}
	return operate.Plan{}, nil
}

type snapshotPlanner interface {
	Plan(*admin.Snapshot) (operate.Plan, error)
}

func (f fakeKafka) Permitted(context.Context, operate.Operation) error {
	if f.checking != nil {
		<-f.checking
	}
	return f.refusal
}

// Plan uses the fixture. The members of the group reports have just been stopped.
func (f fakeKafka) Plan(ctx context.Context, o operate.Operation) (operate.Plan, error) {
	if skip, ok := o.(operate.SkipRecord); ok {
		return skip.Plan(uitest.Troubled().Snapshot)
	}
	if f.planning != nil {
		<-f.planning
	}
	if f.fail != nil {
		return operate.Plan{}, f.fail
	}
	if undo, ok := o.(operate.Undo); ok {
		return operate.Plan{Changes: []operate.Change{{What: undo.Entry.Values[0].Name, After: "not set"}}}, nil
	}
	if needsStandIn(o) {
		return standIn{rules: uitest.AccessRules(), users: []string{"ann", "billing"}, moving: otherMoves()}.plan(ctx, o)
	}
	switch o.(type) {
	case operate.Elect, operate.DeleteTopics:
		return planFor(o, f.snapshot)
	}
	s := uitest.Snapshot()
	for i := range s.Groups {
		if g := &s.Groups[i]; g.ID == "reports" {
			g.State, g.Members = "Empty", nil
			for p := range g.Partitions {
				g.Partitions[p].Member = ""
			}
		}
	}
	return planFor(o, s)
}

// copy ends immediately, or with lasting when it is stopped.
func (f *fake) copy(ctx context.Context, o operate.CopyRecords, tell func(string)) (string, error) {
	if err := f.note("%s", o.Line()); err != nil || !f.lasting {
		return "Copied.", err
	}
	tell("26 %  41,675 of 160,000 read, 3 copied")
	<-ctx.Done()
	return "", errors.New("copy " + o.From + ": interrupted")
}

// move reports a running plan for some seconds.
func (f *fake) move(ctx context.Context, o operate.Mover, listener reassign.Listener) (string, error) {
	if err := f.note("%s", o.Line()); err != nil {
		return "", err
	}
	err := f.reportMoves(ctx, uitest.MoveProgress(4), listener.Report)
	return "Replicas of 1 partition moved.", err
}

// WatchMoves reports the move of another tool for some seconds.
func (f *fake) WatchMoves(ctx context.Context, report func(reassign.Progress) bool) error {
	return f.reportMoves(ctx, reassign.Progress{Others: otherMoves()}, func(p reassign.Progress) { report(p) })
}

func otherMoves() []reassign.Ongoing {
	other := reassign.Ongoing{Replicas: []int32{1, 2, 3}, Adding: []int32{3}, Removing: []int32{1}, Left: 41e6}
	other.Topic = "orders"
	return []reassign.Ongoing{other}
}

func (f *fake) MayHavePlan(string) bool { return false }

func (f *fake) reportMoves(ctx context.Context, p reassign.Progress, report func(reassign.Progress)) error {
	for ; f.moving > 0; f.moving-- {
		report(p)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
	report(reassign.Progress{})
	return nil
}

func (f *fake) TopicConfigs(context.Context, string) ([]kclient.ConfigEntry, error) {
	return []kclient.ConfigEntry{
		{Name: "cleanup.policy", Value: "delete", Default: true, Source: "default"},
		{Name: "min.insync.replicas", Value: "2", Source: "topic", Instead: "1", InsteadOf: "default"},
	}, f.fail
}

// Tail returns no records: the test sends them.
func (f *fake) Tail(ctx context.Context, spec records.Spec) (*records.Tail, error) {
	f.tailed = spec
	<-ctx.Done()
	return nil, ctx.Err()
}

// fakeDemo replaces the demo.
type fakeDemo struct{ *fake }

func (f fakeDemo) Start(context.Context) error { return f.note("kdrill demo") }

func (f fakeDemo) Stop(context.Context) error { return f.note("kdrill demo stop") }

// fakeZnodes replaces ZooKeeper.
type fakeZnodes struct{ *fake }

func (f fakeZnodes) Run(ctx context.Context, o operate.Operation, consent operate.Consent, l reassign.Listener) (operate.Result, error) {
	return operate.PrepareExternal(fakeDriver{f, f.fake, l}, o).Run(ctx, consent)
}

func (f fakeZnodes) Plan(_ context.Context, operation operate.Operation) (operate.Plan, error) {
	o := operation.(operate.OnZnode)
	now := operate.Znode{Subtree: 1, Whole: true}
	if e := uitest.Znodes().Entries[o.At()]; e != nil {
		now.Node, now.Subtree = &e.Node, 1+e.Total
	}
	return o.Plan(now)
}

func (f fakeZnodes) Browse(spec znodes.Spec) (backend.Browser, error) {
	f.shown = spec
	return &fakeBrowser{f.fake, make(chan *znodes.View)}, nil
}

// fakeBrowser sends nothing: the test sends the znodes.
type fakeBrowser struct {
	fake  *fake
	views chan *znodes.View
}

func (b *fakeBrowser) Show(spec znodes.Spec) { b.fake.shown = spec }

func (b *fakeBrowser) Views() <-chan *znodes.View { return b.views }

func (b *fakeBrowser) Run(ctx context.Context) error {
	defer close(b.views)
	<-ctx.Done()
	return nil
}

func (f *fake) Status(context.Context) (cluster.Status, error) { return *uitest.Status(), nil }

func (f *fake) StatusWithSpans(ctx context.Context) (cluster.Status, error) { return f.Status(ctx) }

// Await returns a node that shows the effect.
func (f *fake) Await(_ context.Context, node string, holds func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	for _, n := range []cluster.NodeStatus{
		{State: cluster.Exited},
		{State: cluster.Paused, PID: 41210},
		{State: cluster.Serving, PID: 4711},
	} {
		if n.Name = node; holds(n) {
			return n, nil
		}
	}
	return cluster.NodeStatus{}, errors.New(node + " does nothing")
}

func (f *fake) Do(_ context.Context, node string, o cluster.Order) error {
	return f.note("%s %s by %s", o.Verb, node, o.By)
}

func (f *fake) Heal(_ context.Context, r cluster.Request) error {
	return f.note("%s by %s", strings.Join(append([]string{"heal"}, r.Nodes...), " "), r.By)
}

func (f *fake) Log(_ context.Context, node string, _ int, _ bool) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		_ = yield(`time=2026-03-14T12:04:31.870Z level=INFO msg="broker ready" id=1 address=127.0.0.1:9092`, nil) &&
			yield(`time=2026-03-14T12:04:32.001Z level=WARN msg=slow took=2s`, nil) &&
			yield("goroutine 1 [running]:", nil)
	}
}

// Inspect returns a list of the fixtures.
func (f fakeKafka) TopicDefaults(context.Context) (map[string]string, error) {
	return map[string]string{"min.insync.replicas": "2", "cleanup.policy": "delete", "retention.ms": "604800000"}, nil
}

// Absences finds a failure of broker-2 in a cluster with the topic "earlier", and otherwise nothing.
func (f fakeKafka) Absences(_ context.Context, s *admin.Snapshot, since time.Time, _ func(done, all int)) (admin.Absences, error) {
	found := admin.Absences{From: since, To: s.At, Sampled: 6}
	if _, hasFailed := s.Topic("earlier"); hasFailed {
		at := s.At.Add(-2 * time.Hour)
		end := admin.EpochEnd{Epoch: 3, NextEpoch: 4, Last: at, First: at.Add(time.Second)}
		end.Topic = "earlier"
		found.All = []admin.Absence{{
			Broker: 2, Began: admin.InferredBetween(at, end.First), Ends: []admin.EpochEnd{end}, Unchanged: 5,
			End: admin.LedAgain, Ended: admin.InferredBetween(at.Add(6*time.Minute), at.Add(6*time.Minute)),
			Failed: []admin.FailedPartitions{{
				Condition: admin.Leaderless, Partitions: []admin.TopicPartition{{Topic: "clicks", Partition: 4}},
			}},
		}}
		vague := admin.InferredBetween(s.At.Add(-3*time.Hour), s.At.Add(-3*time.Hour+time.Minute))
		suspected := admin.Absence{Broker: -1, Suspects: []int32{1, 3}, Began: vague, End: admin.EndUnknown, Ends: []admin.EpochEnd{end}}
		found.All = slices.Insert(found.All, 0, suspected)
	}
	return found, nil
}

// Offers knows a schema for the topic payments.
func (f fakeKafka) Offers(ctx context.Context, topic string, like *records.Record) schemas.Offers {
	if topic != "payments" || like != nil {
		return schemas.Offers{}
	}
	if f.fail != nil {
		return schemas.Offers{HasRegistry: true, Value: schemas.Offer{Unknown: f.fail}}
	}
	return schemas.Offers{HasRegistry: true, Value: f.Schema(ctx, "payments-value v3")}
}

func (f fakeKafka) Subjects(context.Context) ([]string, error) {
	return []string{"payments-value", "refunds-value"}, nil
}

// Schema has an amount, which must be a number. The subject refunds-value has two messages.
func (f fakeKafka) Schema(_ context.Context, name string) schemas.Offer {
	t := schemas.Template{
		Name: name + ", Avro", Subject: schemas.SubjectRef{Name: name},
		Example: func() []byte { return []byte(`{"id":"text","amount":12.50}`) },
		Parse: func(typed []byte) ([]byte, error) {
			if json.Unmarshal(typed, &struct{ Amount float64 }{}) != nil {
				return nil, &codecs.Misfit{Path: []string{"amount"}, Problem: "must be a number"}
			}
			return typed, nil
		},
	}
	offer := schemas.Offer{Templates: []schemas.Template{t}}
	if name == "refunds-value" {
		offer.Templates = nil
		for _, t.Message = range []string{"shop.Key", "shop.Refund"} {
			t.Subject.Message = t.Message
			offer.Templates = append(offer.Templates, t)
		}
	}
	return offer
}

func (f fakeKafka) Inspect(_ context.Context, p inspect.Page) (*inspect.List, error) {
	return uitest.List(p), f.fail
}
