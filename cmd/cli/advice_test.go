package cli

import (
	"errors"
	"fmt"
	"testing"

	"kdrill/admin/contexts"
	"kdrill/internal/shell"
)

var someScopes = map[string]Scope{
	"context": NoCluster, "up": NewCluster, "schemas": Services, "down": Processes, "doctor": Brokers, "status": Brokers,
	"topics": Brokers, "fail": Processes, "heal": Processes, "logs": Processes, "ps": Processes, "stop": Processes,
	"run": OwnCluster,
}

func TestAdviceSelectsTheCluster(t *testing.T) {
	t.Parallel()
	second, prod := Connection{Cluster: "second"}, Connection{
		Context: "prod", Named: &contexts.Context{}, Bootstrap: []string{"kafka:9092"},
	}
	for _, tt := range []struct {
		conn        Connection
		given       string
		text, wants string
	}{
		{Connection{Cluster: "default"}, "", "see kdrill ps", ""},
		{Connection{Cluster: "default"}, "cluster", "see kdrill ps", "see kdrill --cluster default ps"},
		{second, "", "delete it with kdrill down --purge", "delete it with kdrill --cluster second down --purge"},
		{
			second, "", "kdrill heal ends this, kdrill ps shows it",
			"kdrill --cluster second heal ends this, kdrill --cluster second ps shows it",
		},
		{second, "", "see kdrill ps, or name another with --cluster", "see kdrill --cluster second ps, or name another with --cluster"},
		{second, "", "kdrill did not start it; group orders.kdrill status; kdrill context list", ""},
		{second, "", "kdrill run starts its own cluster", ""},
		{prod, "", "(kdrill stop proxy-1)", "(kdrill --context prod stop proxy-1)"},
		{prod, "", "kdrill up starts a local one; kdrill --cluster a ps", ""},
		{prod, "", "kdrill status --zookeeper-is-back", "kdrill --context prod status --zookeeper-is-back"},
		{Connection{Bootstrap: []string{
			"a:1", "b:2",
		}}, "", "kdrill topics lists them", "kdrill --bootstrap-server a:1,b:2 topics lists them"},
		{Connection{
			Cluster: "default", Registry: "http://r:1",
		}, "", "kdrill schemas or kdrill ps", "kdrill --registry http://r:1 schemas or kdrill ps"},
		{Connection{Cluster: "run-7", Temporary: true}, "", "writer-1 is not ready: see kdrill logs writer-1", "writer-1 is not ready"},
	} {
		a := &App{Connection: tt.conn}
		a.scopes = someScopes
		a.Settled, a.AdminPort, a.Given = true, defaultAdminPort, func(flag string) bool { return flag == tt.given }
		if tt.wants == "" {
			tt.wants = tt.text
		}
		if got := a.Advice(tt.text); got != tt.wants {
			t.Errorf("%q\nwant %q", got, tt.wants)
		}
	}
}

func TestACompleteCommandIsPrintedUnchanged(t *testing.T) {
	t.Parallel()
	left := shell.Advise(errors.New("it was left"), "delete it with", PurgeCommand("third"))
	const purge = "it was left: delete it with kdrill down --purge --cluster third"
	for _, tt := range []struct {
		isTemporary bool
		err         error
		want        string
	}{
		{false, fmt.Errorf("kdrill ps failed: %w", left), "kdrill --cluster second ps failed: " + purge},
		{false, errors.Join(left, errors.New("see kdrill ps")), purge + "\nsee kdrill --cluster second ps"},
		{false, fmt.Errorf("copy: %w", DescribedError{Text: "see kdrill ps"}), "copy: see kdrill ps"},
		{true, left, purge},
	} {
		a := &App{Connection: Connection{Cluster: "second", Temporary: tt.isTemporary, scopes: someScopes}}
		a.Settled, a.AdminPort, a.Given = true, defaultAdminPort, func(string) bool { return false }
		if got := DescribeError(a, tt.err); got != tt.want {
			t.Errorf("%q\nwant %q", got, tt.want)
		}
	}
}

func TestASuggestedCommandSelectsTheCluster(t *testing.T) {
	t.Parallel()
	logs := shell.Suggest(errors.New("writer-1 is not ready"), "see", shell.Command("kdrill logs", "writer-1"))
	const problem = "start: writer-1 is not ready"
	for _, tt := range []struct {
		conn Connection
		err  error
		want string
	}{
		{Connection{Cluster: "default"}, logs, problem + ": see kdrill logs writer-1"},
		{Connection{Cluster: "second"}, logs, problem + ": see kdrill --cluster second logs writer-1"},
		{Connection{Cluster: "run-7", Temporary: true}, fmt.Errorf("%w (after 5 s)", logs), problem + " (after 5 s)"},
		{
			Connection{Cluster: "second"},
			shell.Suggest(errors.New("no engine"), "see", shell.Command("kdrill engine list")),
			"start: no engine: see kdrill engine list",
		},
	} {
		a := &App{Connection: tt.conn}
		a.scopes = map[string]Scope{"engine": NoCluster} // without the other commands, the search in texts finds nothing
		a.Settled, a.AdminPort, a.Given = true, defaultAdminPort, func(string) bool { return false }
		if got := DescribeError(a, fmt.Errorf("start: %w", tt.err)); got != tt.want {
			t.Errorf("%q\nwant %q", got, tt.want)
		}
	}
}

func TestAdviceNamesOnlyAClusterThatItsCommandCanUse(t *testing.T) {
	for want, conn := range map[string]Connection{
		"kdrill up":                  {Cluster: "second"},
		"kdrill --cluster second up": {Cluster: "second", Settled: true},
	} {
		conn.scopes, conn.AdminPort, conn.Given = someScopes, defaultAdminPort, func(string) bool { return false }
		if got := conn.Command("kdrill up"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
