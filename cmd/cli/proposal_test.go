package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/operate"
)

// openTerminal returns a terminal, and a function that returns its output so far. The output must fit into its buffer.
func openTerminal(t *testing.T) (terminal *os.File, printed func() string) {
	t.Helper()
	screen, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(terminal.Close(), screen.Close()); err != nil {
			t.Error(err)
		}
	})
	return terminal, func() string {
		const end = '\a'
		fmt.Fprintf(terminal, "%c", end)
		text, err := bufio.NewReader(screen).ReadString(end)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSuffix(text, string(end))
	}
}

// change is a run of a [Proposal].
type change struct {
	flags                     ChangeFlags
	inTerminal                bool
	isHarmful, isRoutine      bool
	alwaysAsks, declines      bool
	printsOwnPlan, isOutdated bool
	previewErr                error
}

// run returns the steps that the proposal has taken, its output and its error.
func (c change) run(t *testing.T) (steps, output string, _ error) {
	a, out := computer{}.start(t, Brokers)
	a.Out = out
	warnings := func() string { return "" }
	if c.inTerminal {
		var terminal *os.File
		terminal, warnings = openTerminal(t)
		a.In, a.Err = terminal, terminal
	}

	plan := operate.Plan{Changes: []operate.Change{{What: "topic orders", After: "altered"}}}
	if c.isHarmful {
		s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: 100}}}}}
		var err error
		if plan, err = (operate.DeleteTopics{Topics: []string{"orders"}}).Plan(s); err != nil {
			t.Fatal(err)
		}
	}

	asking := AskInTerminal
	if c.isRoutine {
		asking = AskIfHarmful
	} else if c.alwaysAsks {
		asking = AskAlways
	}
	p := &recordedProposal{Usual: Usual{App: a}, change: c, plan: plan}
	err := Decide(t.Context(), a, p, c.flags, asking)
	return strings.Join(p.taken, " "), out.String() + warnings(), err
}

// recordedProposal records its steps. It is its own [operate.Driver].
type recordedProposal struct {
	Usual
	change
	plan  operate.Plan
	taken []string
}

func (*recordedProposal) Allowed() error { return nil }

func (p *recordedProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	return operate.PrepareExternal(p, "orders").Examine(ctx)
}

func (p *recordedProposal) Plan(context.Context, string) (operate.Plan, error) {
	return p.plan, p.previewErr
}

func (p *recordedProposal) PrintDry(ctx context.Context, plan operate.Plan) error {
	if !p.printsOwnPlan {
		return p.Usual.PrintDry(ctx, plan)
	}
	p.taken = append(p.taken, "print")
	return nil
}

func (p *recordedProposal) Ask(context.Context, operate.Plan) (bool, error) {
	p.taken = append(p.taken, "ask")
	if p.isOutdated {
		p.plan = operate.Plan{Changes: []operate.Change{{What: "topic orders", After: "grown"}}}
	}
	return !p.declines, nil
}

func (p *recordedProposal) Apply(context.Context, string) (operate.Result, error) {
	p.taken = append(p.taken, "do")
	return operate.Result{}, nil
}

func (*recordedProposal) Report(_ context.Context, _ operate.Result, err error) error { return err }

func TestNoHarmHappensUnlessTheUserAcceptsIt(t *testing.T) {
	const unchecked = "could not be checked (--yes tries it anyway)"
	yes, dry := ChangeFlags{Yes: true}, ChangeFlags{Dry: true}
	for name, test := range map[string]struct {
		change
		steps, err string
	}{
		"a script":                    {change{}, "do", "<nil>"},
		"a harm in a script":          {change{isHarmful: true}, "", "nothing was changed"},
		"an accepted harm":            {change{isHarmful: true, flags: yes}, "do", "<nil>"},
		"a question even in a script": {change{alwaysAsks: true}, "ask do", "<nil>"},
		"a terminal":                  {change{inTerminal: true}, "ask do", "<nil>"},
		"a declined question":         {change{inTerminal: true, declines: true}, "ask", "<nil>"},
		"a routine":                   {change{inTerminal: true, isRoutine: true}, "do", "<nil>"},
		"a harmful routine":           {change{inTerminal: true, isRoutine: true, isHarmful: true}, "ask do", "<nil>"},
		"a change meanwhile":          {change{inTerminal: true, isOutdated: true}, "ask ask do", "<nil>"},
		"a dry run":                   {change{flags: dry}, "", "<nil>"},
		"its own output":              {change{flags: dry, printsOwnPlan: true}, "print", "<nil>"},
		"an unreadable topic":         {change{previewErr: kerr.TopicAuthorizationFailed}, "", unchecked},
		"an unreadable znode":         {change{previewErr: zk.ErrNoAuth}, "", unchecked},
		"unreadable, but accepted":    {change{previewErr: zk.ErrNoAuth, flags: yes}, "do", "<nil>"},
		"impossible, but accepted":    {change{previewErr: errors.New("no such topic"), flags: yes}, "", "no such topic"},
	} {
		if steps, _, err := test.run(t); steps != test.steps || !strings.Contains(fmt.Sprint(err), test.err) {
			t.Errorf("%s: got %q and %v, want %q and %s", name, steps, err, test.steps, test.err)
		}
	}
}

func TestADryRunAnnouncesOnlyARefusalThatWouldFollow(t *testing.T) {
	for c, want := range map[change]bool{
		{isHarmful: true}:                                true,
		{isHarmful: true, printsOwnPlan: true}:           true,
		{isHarmful: true, flags: ChangeFlags{Yes: true}}: false,
		{isHarmful: true, inTerminal: true}:              false,
		{}:                                               false,
	} {
		c.flags.Dry = true
		if _, output, err := c.run(t); err != nil || strings.Contains(output, "the change needs --yes") != want {
			t.Errorf("%+v: got %q and %v", c, output, err)
		}
	}
}
