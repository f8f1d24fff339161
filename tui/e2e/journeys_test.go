package e2e

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"golang.org/x/tools/txtar"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/contexts"
	"kdrill/admin/health"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// TestJourneys plays the scripts of testdata/journeys: one command a line.
//
//	size W H            the terminal's size
//	data NAME           what the cluster shows: healthy, troubled (it has a finding of each kind), failed (a broker was killed), dying (the cluster has not noticed yet), second (another is paused, too), measured (clients run), cut (a broker does not reach its coordinators), resumed, unreachable, unlisted, halted, quiet, kraft, racks, shop, proxied (no application uses the proxy yet), applications (they use it, and a broker was killed), hurt (one of them has a fault, too)
//	keys K…             keys by name
//	menu TEXT           x, and then the action with this text
//	type TEXT           letters
//	paste TEXT          pasted letters
//	wait DURATION       time passes
//	records N           N records come from the tail of orders
//	next GROUP          the recorded lag and the next record of a group arrive
//	found WHAT          the open search or count gets a batch: order, sample, or half of a search
//	znodes              the browser of znodes sends what is shown
//	fail TEXT           actions fail with this sentence; without a text they succeed again
//	moving N            replicas move for N seconds once they are looked at
//	lasting             copies take until they are stopped
//	see TEXT            is on the screen; unseen TEXT is not
//	action TEXT         was done, as the last one; idle: nothing was done at all
//	left HOW            the console was left: stop, stay, or to another cluster's name
//	options WORD…       before anything else: read-only, remote, production, targets
func TestJourneys(t *testing.T) {
	t.Setenv("TMUX", "")                 // leave the buffers of the tmux that the tests may run in alone
	t.Setenv("SSH_CONNECTION", "remote") // and the clipboard of this computer
	files, err := filepath.Glob("testdata/journeys/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatal("no journeys", err)
	}
	for _, file := range files {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { playJourney(t, string(archive.Comment)) })
		})
	}
}

func playJourney(t *testing.T, script string) {
	var c *console
	for i, line := range strings.Split(script, "\n") {
		line = strings.TrimSpace(line)
		word, rest, _ := strings.Cut(line, " ")
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if c == nil {
			options := ""
			if word == "options" {
				options = rest
			}
			c = open(t, func(cfg *tui.Config) {
				cfg.ReadOnly, cfg.Production = strings.Contains(options, "read-only"), strings.Contains(options, "production")
				if strings.Contains(options, "targets") {
					cfg.Targets, cfg.Guard = true, contexts.NewGuard("default", false)
				}
				if strings.Contains(options, "remote") {
					cfg.Nodes, cfg.MayStop = nil, false
				}
			})
		}
		if word != "options" && !c.step(word, rest) {
			t.Fatalf("line %d: %s\n%s", i+1, line, c.screen())
		}
	}
}

// choose opens the menu, moves to the action with a text, and runs it.
func (c *console) choose(text string) {
	c.t.Helper()
	c.keys("x")
	menu, isOpen := c.model.State().Dialog().(*ui.Menu)
	if !isOpen {
		c.t.Fatalf("x opens no menu:\n%s", c.screen())
	}
	c.keys(slices.Repeat([]string{"up"}, len(menu.Items))...) // it opens below the deletions
	for _, item := range menu.Items {
		if strings.Contains(item.Does, text) {
			c.keys("enter")
			return
		}
		c.keys("down")
	}
	c.t.Fatalf("the menu has no %q:\n%s", text, c.screen())
}

// step runs one line and reports whether it succeeded.
func (c *console) step(word, rest string) bool {
	last := ""
	if n := len(c.fake.actions); n > 0 {
		last = c.fake.actions[n-1]
	}
	switch word {
	case "size":
		w, h, _ := strings.Cut(rest, " ")
		width, _ := strconv.Atoi(w)
		height, _ := strconv.Atoi(h)
		c.send(tea.WindowSizeMsg{Width: width, Height: height})
	case "data":
		c.data(fixture(rest))
	case "keys":
		c.keys(strings.Fields(rest)...)
	case "menu":
		c.choose(rest)
	case "type":
		c.typed(rest)
	case "paste":
		c.send(tea.PasteMsg{Content: rest})
	case "wait":
		d, err := time.ParseDuration(rest)
		c.pass(d)
		return err == nil
	case "records":
		n, _ := strconv.Atoi(rest)
		c.records(n)
	case "next":
		r := records.Record{Topic: "orders.created", Partition: 4, Offset: 42, Time: uitest.Now, TimeType: "CreateTime", Key: []byte("ORD-10240"), Value: []byte(`{"amount":"NaN"}`)}
		c.send(contract.Lags{ReadLags: contract.ReadLags{Group: rest}, Points: uitest.StuckLags(time.Now())})
		c.send(contract.Batch{Name: "next of " + rest, Batch: records.Batch{Records: []records.Record{r}}})
		page := records.Batch{Records: []records.Record{r}}
		page.From, page.To = records.Place{4: 42}, records.Place{4: 43}
		c.send(contract.Batch{Name: "orders.created/4@42", Batch: page})
	case "found":
		c.found(rest)
	case "znodes":
		c.znodes()
	case "fail":
		c.fake.fail = nil
		if rest != "" {
			c.fake.fail = sentence(rest)
		}
	case "loses": // the next return of a broker would lose records
		c.fake.fail = fault.StartsError{Harm: rest}
	case "moving":
		c.fake.moving, _ = strconv.Atoi(rest)
	case "lasting":
		c.fake.lasting = true
	case "see":
		return strings.Contains(c.screen(), rest)
	case "unseen":
		return !strings.Contains(c.screen(), rest)
	case "action":
		return last == rest
	case "idle":
		return last == ""
	case "left":
		o := c.model.State().Outcome
		how := o.Context
		if how == "" {
			how = map[bool]string{true: "stop", false: "stay"}[o.Stop]
		}
		return c.quit && how == rest
	default:
		return false
	}
	return true
}

type sentence string

func (s sentence) Error() string { return string(s) }

// withoutQuorum returns a cluster in which one command has killed two ZooKeeper nodes, and a later one a broker.
func withoutQuorum() contract.Data {
	d := uitest.Failed()
	var kills []uitest.Course
	for i := range d.Status.Nodes {
		n := &d.Status.Nodes[i]
		if n.Name != "coordinator-1" && n.Name != "coordinator-2" {
			continue
		}
		n.State = cluster.Exited
		n.PID = 0
		killed := admin.Event{
			At: uitest.Now.Add(-time.Minute), Subject: n.Name, Detail: admin.Faulted{Verb: "kill", AllNodes: "coordinator-majority"},
		}
		kills = append(kills, uitest.CourseOf(killed))
	}
	uitest.Hurt(&d, append(kills, uitest.Killed())...)
	return d
}

// halfway returns a cluster whose upgrade has stopped at the second broker.
func halfway() contract.Data {
	d := uitest.Healthy()
	for i := range d.Status.Nodes {
		n := &d.Status.Nodes[i]
		n.Engine = "apache-3.9.1"
		if n.Name == "broker-1" || n.Name == "broker-2" {
			n.Engine, n.HasRollback, n.IsRollbackDue = "apache-4.4.0", true, true
		}
	}
	return d
}

func fixture(name string) contract.Data {
	switch name {
	case "halfway":
		return halfway()
	case "quiet":
		return uitest.Quiet()
	case "kraft":
		return uitest.KRaft()
	case "failed":
		return uitest.Failed()
	case "proxied":
		return uitest.Proxied()
	case "applications":
		return uitest.Applications()
	case "hurt":
		d := uitest.Applications()
		d.Apps.Faults = []apps.Injection{{Request: "produce", Client: "checkout-1", Error: "NOT_ENOUGH_REPLICAS", Hits: 12}}
		return d
	case "racks":
		return uitest.Racks()
	case "troubled":
		return uitest.Troubled()
	case "crowded":
		return uitest.Crowded()
	case "dying":
		d := uitest.Healthy()
		d.Status = uitest.Failed().Status
		return d
	case "abroad": // nodes on other hosts, one is down
		d := uitest.Failed()
		d.Status.Attached = &cluster.Attached{Allow: []cluster.Verb{cluster.Kill}, MaxDown: 1, ReviveAfter: 10 * time.Minute}
		for i := range d.Status.Nodes {
			d.Status.Nodes[i].SSH, d.Status.Nodes[i].Unit = "kafka"+strconv.Itoa(d.Status.Nodes[i].ID), "kafka"
		}
		return d
	case "second":
		d := uitest.Failed()
		d.Events = uitest.Second()
		uitest.Hurt(&d, uitest.Killed(), uitest.Paused())
		return d
	case "second reported": // the supervisor reports the paused broker, too
		d := fixture("second")
		d.Status.Nodes[2].State = cluster.Paused
		return d
	case "quorumless":
		return withoutQuorum()
	case "resumed":
		return uitest.Resumed()
	case "cut":
		return uitest.CutOff()
	case "measured":
		d := uitest.Healthy()
		d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{Name: "client-1", Role: cluster.Measuring, ID: 1, State: cluster.Serving})
		return d
	case "shop":
		d := uitest.Healthy()
		d.Status.Nodes = append(d.Status.Nodes, cluster.NodeStatus{Name: "checkout-1", Role: cluster.Measuring, ID: 1, State: cluster.Serving, Demo: true})
		return d
	case "moving": // orders/0 gets its third replica
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		p := &orders.Partitions[0]
		p.ISR, p.Adding = p.Replicas[:2], 1
		d.Health = health.Check(d.Snapshot)
		return d
	case "stale": // broker-2 was killed last, but only broker-3 has all records of orders/0
		d := uitest.Failed()
		orders, _ := d.Snapshot.Topic("orders")
		orders.AllowsUnclean = true
		p := &orders.Partitions[0]
		p.Leader, p.Replicas, p.ISR = -1, []int32{2, 3}, []int32{3}
		d.Snapshot.Brokers[2].Registered = false
		d.Status.Nodes[2].State, d.Status.Nodes[2].Exit, d.Status.Nodes[2].PID = cluster.Stopped, "status 0", 0
		d.SetSnapshot(d.Snapshot.WithTopics(func(*admin.Topic) {}))
		return d
	case "skewed": // broker-2 leads orders/0 and orders/2, which prefer other brokers
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		orders.Partitions[0].Leader = 2
		orders.Partitions[2].Leader = 2
		return d
	case "recreated": // orders is another topic
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		orders.ID = "AAAAAAAAAAAAAAAAAAAAAg"
		return d
	case "halted":
		d := uitest.Healthy()
		d.Status.Problem = "the supervisor of cluster default (pid 41) is halted: kill -CONT 41 resumes it"
		return d
	case "unlisted":
		d := uitest.Empty()
		d.Snapshot = &admin.Snapshot{At: uitest.Now, TopicsAt: uitest.Now, Controller: 1, Unread: map[string]string{admin.UnreadTopics: "you may not list them: ask for the right"}}
		return d
	case "unreachable":
		d := uitest.Empty()
		d.Snapshot = &admin.Snapshot{At: uitest.Now, Controller: -1, Problem: "No broker of 10.0.0.1:9092 answers."}
		return d
	}
	return uitest.Healthy()
}

func (c *console) records(n int) {
	b := contract.Batch{Name: "orders"}
	today := time.Now().UTC().Truncate(24 * time.Hour)
	at := today.Add(uitest.Now.Sub(uitest.Now.Truncate(24 * time.Hour)))
	for i := range n {
		b.Records = append(b.Records, records.Record{
			Topic: "orders", Partition: int32(i % 3), Offset: int64(i), Time: at, TimeType: "CreateTime", ProducerID: -1,
			Key: []byte("kr-" + strconv.Itoa(i)), Value: []byte(`{"amount":1000,"memo":"입금"}`),
		})
	}
	b.To, b.Live, b.Begins, b.At = records.Place{}, true, true, time.Now()
	c.send(b)
	b.Name, b.Ended = "newest records", true
	c.send(b)
}

func (c *console) found(what string) {
	b := uitest.Order()
	switch what {
	case "sample":
		b = uitest.Sample()
	case "half":
		b.Records, b.Live, b.Searched, b.TopicsRead = b.Records[:1], false, b.Of/2, 1
	}
	name := c.model.State().Place.Arg
	if c.model.State().Place.Screen == contract.KeysScreen {
		name = "keys " + name
	}
	c.send(contract.Batch{Name: name, Batch: b})
}
