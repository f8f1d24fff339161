package e2e

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// crowd is a cluster with a topic, a stopped group, a member, a subject and a connector for each name. The group of the last topic
// runs, and another broker than the preferred one leads each partition.
type crowd struct {
	t     *testing.T
	names []string
}

func newCrowd(t *testing.T, format string, count int) crowd {
	c := crowd{t: t}
	for i := range count {
		c.names = append(c.names, fmt.Sprintf(format, i))
	}
	slices.Sort(c.names)
	return c
}

func (c crowd) last() string { return c.names[len(c.names)-1] }

func (c crowd) snapshot() *admin.Snapshot {
	s := &admin.Snapshot{GroupsAt: time.Unix(1, 0)}
	for id := range int32(4) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Registered: true})
	}

	busy := admin.Group{ID: "~busy", Type: admin.Classic}
	idle := admin.Group{ID: "~idle", Type: admin.Classic}
	for _, name := range c.names {
		p := admin.Partition{Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, End: 15200, Size: 1e6}
		s.Topics = append(s.Topics, &admin.Topic{Name: name, MinISR: 2, Partitions: []admin.Partition{p}})
		offset := admin.GroupLag{Topic: name, Committed: 7000}
		s.Groups = append(s.Groups, admin.Group{ID: name, Type: admin.Classic, Partitions: []admin.GroupLag{offset}})
		idle.Partitions = append(idle.Partitions, offset)
		busy.Members = append(busy.Members, admin.Member{ID: name, Assigned: map[string][]int32{c.last(): {0}}})
	}
	s.Groups = append(s.Groups, busy, idle)
	return s
}

func (c crowd) places() (all []operate.Place) {
	for _, name := range c.names {
		all = append(all, operate.Place{Topic: name})
	}
	return all
}

func (c crowd) withValue(value string) map[string]string {
	all := map[string]string{}
	for _, name := range c.names {
		all[name] = value
	}
	return all
}

func (c crowd) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// dial returns a client whose registry has a subject for each name, and whose worker has every connector.
func (c crowd) dial() *kclient.Client {
	brokers, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, c.names...))
	c.must(err)
	c.t.Cleanup(brokers.Close)
	brokers.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(r kmsg.Request) (kmsg.Response, error, bool) {
		brokers.KeepControl()
		return r.ResponseKind(), nil, true
	})

	registry := srfake.New()
	c.t.Cleanup(registry.Close)
	for i, name := range c.names {
		registry.SeedSchema(name, 1, i+1, sr.Schema{Schema: fmt.Sprintf(`{"type":"record","name":"R%d","fields":[]}`, i)})
	}
	worker := httptest.NewServer(http.HandlerFunc(serveEveryConnector))
	c.t.Cleanup(worker.Close)

	cfg := kclient.Config{Bootstrap: brokers.ListenAddrs(), Registry: registry.URL(), Connect: worker.URL, Deadline: time.Minute}
	client, err := kclient.Dial(c.t.Context(), cfg)
	c.must(err)
	c.t.Cleanup(client.Close)
	return client
}

func serveEveryConnector(w http.ResponseWriter, r *http.Request) {
	body := "{}"
	switch name, isConnector := strings.CutPrefix(r.URL.Path, "/connectors/"); {
	case strings.HasSuffix(name, "/status"):
		body = `{"connector":{"state":"RUNNING"}}`
		if strings.HasPrefix(name, "stopped/") {
			body = `{"connector":{"state":"STOPPED"}}`
		}
	case strings.HasSuffix(name, "/offsets"):
		body = `{"offsets":[{"partition":{"file":"a.txt"},"offset":{"position":4}}]}`
	case isConnector:
		body = fmt.Sprintf(`{"name":%q,"config":{"connector.class":"Files"}}`, name)
	case r.URL.Path == "/connector-plugins/Files/config":
		body = "[]"
	}
	_, _ = io.WriteString(w, body) // the client reports a lost response
}

// questionCase is an operation with a subject for each name of a crowd, unless it can only have one.
type questionCase struct {
	action      contract.Action
	isSingle    bool
	needsClient bool
	facts       standIn
	change      func(*admin.Snapshot)
	harm        string // a part of a warning
	riskiest    string
}

func (c crowd) cases() []questionCase {
	one := c.last()
	first := admin.TopicPartition{Topic: one}
	latest, err := operate.ReadTarget("latest", time.Now())
	c.must(err)
	offline := func(s *admin.Snapshot) {
		for _, t := range s.Topics {
			t.Partitions[0].Leader = -1
		}
	}

	var moving []reassign.Ongoing
	levels := map[string]int16{}
	for _, name := range c.names {
		at := admin.TopicPartition{Topic: name}
		moving = append(moving, reassign.Ongoing{TopicPartition: at, Replicas: []int32{1, 2}, Adding: []int32{2}, Removing: []int32{1}})
		levels[name] = 1
	}
	on := access.Targets{Topics: c.names, Pattern: access.Literal}
	rules := access.Options{Denied: []string{"User:" + one}, Operations: []string{"Read"}, Targets: on}
	denials, err := rules.Rules()
	c.must(err)
	allowances, err := access.Options{Allowed: rules.Denied, Operations: rules.Operations, Targets: on}.Rules()
	c.must(err)
	ofDenials := "Without the rule that"
	if len(c.names) > 1 {
		ofDenials = "denials no longer restrict other rules"
	}
	settings := c.withValue("on")
	settings["connector.class"] = "Files"
	anHour := map[string]string{"retention.ms": "1h"}
	schema := sr.Schema{Schema: `"string"`}

	return []questionCase{
		{action: operate.DeleteTopics{Topics: c.names}, harm: "Group ~busy is reading", riskiest: one},
		{action: operate.TruncateTopics{Topics: c.names}, harm: "Group ~busy is reading", riskiest: one},
		{action: operate.ResetOffsets{Groups: []string{"~idle"}, To: latest}, harm: "This skips"},
		{action: operate.ResetOffsets{Groups: c.names, To: latest}, harm: "This skips"},
		{action: operate.DeleteGroups{Groups: c.names}},
		{action: operate.DeleteOffsets{Group: "~idle", Of: c.places()}},
		{action: operate.RemoveMembers{Group: "~busy", Members: c.names}},
		{action: operate.Elect{}},
		{action: operate.ElectAway{Broker: 2}},
		{action: operate.ElectUnclean{}, change: offline, harm: "lost for good"},
		{action: operate.Mover{Work: reassign.Request{Topics: c.names, Factor: 2}}, harm: "!"},
		{action: operate.CancelMoves{}, facts: standIn{moving: moving}},
		{action: operate.AlterTopics{Topics: c.names, Set: anHour}, needsClient: true, harm: "are deleted"},
		{action: operate.CreateTopics{Names: c.withSuffix(".new")}, needsClient: true},
		{action: operate.Undo{Entry: c.removalOfRetention()}, needsClient: true, harm: "are deleted"},
		{action: operate.AlterConfigs{Broker: "1", Set: c.withValue("1")}},
		{action: operate.AddACLs{Options: rules}},
		{action: operate.DeleteACLs{Exactly: rules}, facts: standIn{rules: slices.Concat(denials, allowances)}, harm: ofDenials},
		{action: operate.DeleteUsers{Users: c.names}, facts: standIn{users: c.names}},
		{action: operate.TerminateTransactions{IDs: c.names}, harm: "ProducerFenced"},
		{
			action: operate.UpdateFeatures{Levels: levels, Down: true, Unsafe: true}, facts: standIn{features: c.names},
			harm: "permanently loses metadata",
		},
		{action: operate.DeleteSchema{Subjects: c.names}, needsClient: true},
		{action: operate.TurnConnectors{Names: c.names, To: connect.Paused}, needsClient: true},
		{action: operate.RestartConnectors{Names: c.names}, needsClient: true},
		{action: operate.DeleteConnectors{Names: c.names}, needsClient: true, harm: "The configuration is lost"},
		{action: operate.ConfigureConnector{Name: one, Config: settings}, needsClient: true},
		{action: operate.AlterConnector{Name: one, Set: settings}, needsClient: true},
		{isSingle: true, action: operate.ResetConnector{Name: "stopped"}, needsClient: true, harm: "write all its data again"},

		{isSingle: true, action: operate.CreateTopic{Topic: one + ".new", Like: one}},
		{isSingle: true, action: operate.AddPartitions{Topic: one, Total: 9}, harm: "different partition"},
		{isSingle: true, action: operate.AlterConfigs{Topic: one, Set: anHour}, harm: "are deleted"},
		{
			isSingle: true, action: operate.AlterTopic{Configs: operate.AlterConfigs{Topic: one, Set: anHour}},
			needsClient: true, harm: "are deleted",
		},
		{isSingle: true, action: operate.CopyRecords{From: one, To: "_schemas", Create: true}, harm: "schema registry"},
		{isSingle: true, action: operate.SkipRecord{Group: one, Position: admin.Position{TopicPartition: first, Offset: 7000}}},
		{isSingle: true, action: operate.AbortTransaction{TopicPartition: first}},
		{isSingle: true, action: operate.Amend{Amendment: reassign.Steering{Pause: true}}},
		{isSingle: true, action: operate.SetPassword{User: one, Password: "x", Mechanisms: []string{"SCRAM-SHA-256"}}},
		{isSingle: true, action: operate.AlterQuota{Of: access.Client{User: one}, Set: map[string]float64{"producer_byte_rate": 1e6}}},
		{isSingle: true, action: operate.RegisterSchema{Subject: one + ".new", Schema: schema}, needsClient: true},
		{isSingle: true, action: operate.SetCompatibility{Subject: one, Level: "NONE"}, needsClient: true},
		{isSingle: true, action: operate.CreateZnode{Path: "/" + one, Sequential: true}},
		{isSingle: true, action: operate.SetZnode{Path: "/controller", Data: []byte(one), Version: znodes.AnyVersion}, harm: "resigns"},
		{isSingle: true, action: operate.DeleteZnode{Path: "/brokers/topics/" + one, Version: znodes.AnyVersion}, harm: "may drop"},
	}
}

func (c crowd) withSuffix(suffix string) (names []string) {
	for _, name := range c.names {
		names = append(names, name+suffix)
	}
	return names
}

// removalOfRetention returns the entry of a change that has removed a short retention from all topics.
func (c crowd) removalOfRetention() journal.Entry {
	e := journal.Entry{ID: 1, Ended: time.Now()}
	for _, name := range c.names {
		key := journal.Key{Kind: journal.Config, Topic: name, Name: "retention.ms"}
		e.Values = append(e.Values, journal.Value{Key: key, Old: new("3600000")})
	}
	return e
}

func (c crowd) plan(tt questionCase, client *kclient.Client) (operate.Plan, error) {
	if o, isOnZnode := tt.action.(operate.OnZnode); isOnZnode {
		return o.Plan(operate.Znode{Node: &znodes.Node{}, Subtree: 1, Whole: true})
	}
	o := tt.action.(operate.Operation)
	if tt.needsClient {
		return planWith(c.t.Context(), client, o)
	}
	if needsStandIn(o) {
		return tt.facts.plan(c.t.Context(), o)
	}

	s := c.snapshot()
	if tt.change != nil {
		tt.change(s)
	}
	return o.(snapshotPlanner).Plan(s)
}

func TestEveryOperationHasAQuestionCase(t *testing.T) {
	covered := map[string]bool{"Produce": true} // it has no plan: its form is its question
	covered["VerifyMoves"] = true               // it has no question
	for _, tt := range newCrowd(t, "t%d", 1).cases() {
		covered[reflect.TypeOf(tt.action).Name()] = true
	}

	sources, err := filepath.Glob("../../admin/operate/*.go")
	if err != nil {
		t.Fatal(err)
	}
	var operations []string
	for _, path := range sources {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w+)\) apply\(.* Env\)`).FindAllSubmatch(text, -1) {
			operations = append(operations, string(match[1]))
		}
	}

	slices.Sort(operations)
	if want := slices.Sorted(maps.Keys(covered)); !slices.Equal(operations, want) {
		t.Errorf("admin/operate has the operations\n%v\nbut there are question cases for\n%v", operations, want)
	}
}

func TestEveryQuestionShowsItsHarmFirstAndAllItsSubjects(t *testing.T) {
	for length, format := range map[string]string{"short": "t%d", "long": "com.example.prod.payments.order-created-%d.events.v1"} {
		for _, count := range []int{1, 30, 1000} {
			t.Run(fmt.Sprint(length, count), func(t *testing.T) {
				t.Parallel()
				c := newCrowd(t, format, count)
				client := c.dial()
				for _, tt := range c.cases() {
					if tt.isSingle && count > 1 {
						continue
					}
					plan, err := c.plan(tt, client)
					t.Run(reflect.TypeOf(tt.action).Name(), func(t *testing.T) {
						if err != nil {
							t.Fatal(err)
						}
						checkQuestion(t, tt, plan, count)
					})
				}
			})
		}
	}
}

// drawQuestion returns the lines of a question at 80x24, without its frame.
func drawQuestion(q *ui.Confirm) (lines []string) {
	for _, row := range q.Box(ui.Area{Width: 80, Height: 24}).Render(themes.New(themes.Plain), 80, 24) {
		lines = append(lines, strings.Trim(ansi.Strip(row), " ┃━┏┓┗┛"))
	}
	return lines
}

func withoutSpaces(texts ...string) string {
	return strings.ReplaceAll(strings.Join(texts, ""), " ", "")
}

func checkQuestion(t *testing.T, tt questionCase, plan operate.Plan, count int) {
	preview := contract.Preview{Title: "Change them", Verb: "Change", Of: tt.action, Type: "them"}
	asked, isAsked := contract.Planned{Preview: preview, Plan: plan}.Requests(contract.Data{Columns: 80})[0].(ui.Ask)
	if !isAsked {
		t.Fatalf("there is no question about %+v", plan)
	}
	q := asked.Overlay.(*ui.Confirm)
	lines := drawQuestion(q)
	screen := strings.Join(lines, "\n")
	t.Log("\n" + screen)

	if len(q.Subjects.Rows) < count {
		t.Errorf("got %d subjects, want %d", len(q.Subjects.Rows), count)
	}
	checkWarnings(t, q, lines, tt.harm)
	for _, effect := range plan.Question(nil).Effects {
		if !strings.Contains(withoutSpaces(lines...), withoutSpaces(contract.WithArrows(effect))) {
			t.Errorf("the effect %q is missing", effect)
		}
	}
	if tt.riskiest != "" && q.Subjects.Rows[0][0].Text != tt.riskiest {
		t.Errorf("the first subject is %s, want %s", q.Subjects.Rows[0][0].Text, tt.riskiest)
	}
	if count > 1 {
		checkRows(t, q)
	}
}

func checkWarnings(t *testing.T, q *ui.Confirm, lines []string, harm string) {
	shown := withoutSpaces(lines...)
	if harm != "" && (len(q.Warnings) == 0 || !strings.Contains(shown, withoutSpaces(harm))) {
		t.Errorf("there is no warning with %q", harm)
	}
	if len(q.Warnings) > 0 && !strings.HasPrefix(withoutSpaces(lines[1:]...), "!") {
		t.Error("no warning follows the title")
	}
	for _, w := range q.Warnings {
		want := w.Text
		if w.Kind != "" && len(w.Names) > 1 {
			want = w.Lead + human.Count(int64(len(w.Names))) + " " + w.Kind
		}
		if !strings.Contains(shown, withoutSpaces("!", want)) {
			t.Errorf("the warning %q is missing or cut", want)
		}
	}
}

var questionPosition = regexp.MustCompile(`^([\d,]+)-([\d,]+) of ([\d,]+)`)

// checkRows scrolls through the table. Each subject must have one row that looks like no other, and the answer must stay in view.
func checkRows(t *testing.T, q *ui.Confirm) {
	number := func(text string) (n int) {
		if _, err := fmt.Sscan(strings.ReplaceAll(text, ",", ""), &n); err != nil {
			t.Fatal(err)
		}
		return n
	}

	rows := map[string]bool{}
	top := 0 // the line of the first row
	for shown := 0; shown < len(q.Subjects.Rows); q.Press(tea.KeyPressMsg{Code: tea.KeyPgDown}) {
		lines := drawQuestion(q)
		screen := strings.Join(lines, "\n")
		at := slices.IndexFunc(lines, questionPosition.MatchString)
		hasAnswer := strings.Contains(screen, `Type "them"`) && strings.Contains(screen, "Cancel") && strings.Contains(screen, "esc cancel")
		if at < 0 || !hasAnswer || len(lines) > 24 {
			t.Fatalf("the position or the answer is missing:\n%s", screen)
		}

		position := questionPosition.FindStringSubmatch(lines[at])
		first, last := number(position[1]), number(position[2])
		if first > shown+1 || last <= shown || number(position[3]) != len(q.Subjects.Rows) {
			t.Fatalf("after %d rows:\n%s", shown, screen)
		}
		if shown == 0 && last < 5 {
			t.Fatalf("only %d subjects are in view:\n%s", last, screen)
		}
		if shown == 0 {
			top = at - last
		}
		for _, row := range lines[top : top+last-first+1] {
			rows[row] = true
		}
		shown = last
	}
	if len(rows) != len(q.Subjects.Rows) {
		t.Errorf("%d subjects have %d different rows", len(q.Subjects.Rows), len(rows))
	}
}
