package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/admin/contexts"
	"kdrill/cluster"
)

// computer has what a user has set up before a command.
type computer struct {
	local    []string // names of clusters
	contexts string   // the text of contexts.yaml
}

const currentProd = "current: prod\ncontexts:\n  prod:\n    bootstrap-server: [prod:9092]\n"

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// start returns the app of a command with a scope, before it has chosen its cluster.
func (c computer) start(t *testing.T, scope Scope, flags ...string) (*App, *strings.Builder) {
	t.Helper()
	home := t.TempDir()
	for name, value := range map[string]string{"XDG_STATE_HOME": home, "XDG_CONFIG_HOME": home, ClusterVariable: "", ContextVariable: ""} {
		t.Setenv(name, value)
	}
	writeFile(t, filepath.Join(home, "kdrill", "contexts.yaml"), c.contexts)
	specs := map[string]cluster.Spec{}
	for _, name := range c.local {
		spec := cluster.NewSpec(name, 1, 1, cluster.Brisk)
		for i := range spec.Nodes {
			spec.Nodes[i].Port = 19092 + i
		}
		specs[filepath.Join(home, "kdrill", name)] = spec
	}
	for dir, spec := range specs {
		if err := errors.Join(os.MkdirAll(dir, 0o700), cluster.WriteSpec(dir, spec)); err != nil {
			t.Fatal(err)
		}
	}

	warnings := &strings.Builder{}
	a := &App{Streams: Streams{Err: warnings}}
	root := NewRoot(a)
	root.AddCommand(&cobra.Command{Use: "run", Annotations: ActsOn(scope), Run: func(*cobra.Command, []string) {}})
	root.SetArgs(append([]string{"run"}, flags...))
	if err := root.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	return a, warnings
}

func TestTheClientsOfALocalClusterNeverLeaveIt(t *testing.T) {
	const alias = "localhost:19093"
	shop := computer{local: []string{"shop"}}
	for text, want := range map[string]string{
		"bootstrap.servers=" + alias:           alias,
		"bootstrap.servers=prod:9092," + alias: alias,
		"client.id=billing":                    "",
	} {
		file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), text)
		a, _ := shop.start(t, Processes, "--cluster", "shop", "--command-config", file)
		if err := a.Settle(); err != nil {
			t.Fatal(err)
		}
		if path, addresses := LocalLogin(&a.Connection); path != file || strings.Join(addresses, ",") != want {
			t.Errorf("%s: got %q and %q, want %q", text, path, addresses, want)
		}
	}
}

func TestTheLoginOfAServiceGoesOnlyToItsServer(t *testing.T) {
	stored := writeFile(t, filepath.Join(t.TempDir(), "prod.properties"),
		"basic.auth.user.info=ann:a\nconnect.basic.auth.user.info=ann:b\nmetrics.basic.auth.user.info=ann:c")
	given := writeFile(t, filepath.Join(t.TempDir(), "scratch.properties"),
		"schema.registry.url=http://scratch:8081\nconnect.url=http://scratch")
	prod := computer{contexts: currentProd + "    registry: http://prod:8081\n    connect: http://prod:8083\n    command-config: " + stored}
	prod.contexts += "\n    metrics: ['http://{host}:7071']"

	for flags, want := range map[string]string{
		"":                               "http://prod:8081 http://prod:8083",
		"--registry https://PROD:8081/":  "https://PROD:8081/ http://prod:8083",
		"--command-config " + given:      " ", // the client takes both from the file
		"--registry http://scratch:8081": "refused",
		"--metrics http://{host}:9404":   "http://prod:8081 http://prod:8083",
		"--metrics http://scratch:7071":  "refused",
		"--connect http://scratch:8083":  "refused",
	} {
		a, _ := prod.start(t, Services, strings.Fields(flags)...)
		err := a.Settle()
		got := a.Registry + " " + a.Connect
		if ExitStatus(err) == ExitUsage {
			got = "refused"
		}
		if got != want {
			t.Errorf("%q: got %q, want %q: %v", flags, got, want, err)
		}
	}
}

func TestALoginWithoutAURLGoesNowhereByItself(t *testing.T) {
	login := writeFile(t, filepath.Join(t.TempDir(), "prod.properties"), "basic.auth.user.info=ann:a")
	prod := computer{contexts: currentProd + "    command-config: " + login}

	for flags, want := range map[string]string{
		"--registry http://scratch:8081":                           "kdrill context add prod --registry http://scratch:8081",
		"--registry http://scratch:8081 --command-config " + login: "",
		"--connect http://scratch:8083":                            "", // the login is only for a registry
	} {
		a, _ := prod.start(t, Services, strings.Fields(flags)...)
		err := a.Settle()
		if (err == nil) != (want == "") || err != nil && !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", flags, err, want)
		}
	}

	stored := &contexts.Context{Properties: login}
	if err := CheckServiceLogins(Connection{Registry: "http://prod:8081"}, "prod", stored); err != nil {
		t.Errorf("the URL cannot be saved: %v", err)
	}
}

func TestAChangeNamesItsClusterUnlessThatIsObvious(t *testing.T) {
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers=kafka:9092")
	ofRegistry := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "schema.registry.url=http://registry:8081")
	two := computer{local: []string{"default", "second"}}
	for name, test := range map[string]struct {
		computer computer
		scope    Scope
		flags    []string
		want     string
	}{
		"the only cluster":          {computer{local: []string{"default"}}, Brokers, nil, ""},
		"one of two":                {two, Brokers, nil, "default"},
		"a flag names it":           {two, Brokers, []string{"--cluster", "second"}, ""},
		"beside a saved cluster":    {computer{contexts: strings.TrimPrefix(currentProd, "current: prod\n")}, Brokers, nil, "default"},
		"the current saved one":     {computer{contexts: currentProd}, Brokers, nil, "prod"},
		"a current local one":       {computer{contexts: "current: second\n", local: []string{"second"}}, Brokers, nil, "second"},
		"the brokers of a file":     {computer{}, Brokers, []string{"--command-config", file}, "kafka:9092, from " + file},
		"a flag names the registry": {two, Services, []string{"--registry", "http://registry:8081"}, ""},
		"a registry is no broker":   {two, Brokers, []string{"--registry", "http://registry:8081"}, "default"},
		"a file without a registry": {computer{}, Services, []string{"--command-config", file}, "kafka:9092, from " + file},
		"only a login":              {computer{}, Brokers, []string{"--command-config", os.DevNull}, "default"},
		"a file names the registry": {computer{contexts: currentProd}, Services, []string{"--command-config", ofRegistry}, ""},
	} {
		a, printed := test.computer.start(t, test.scope, test.flags...)
		NameCluster(a)
		NameCluster(a)
		got := strings.TrimSpace(strings.TrimPrefix(printed.String(), "kdrill: using cluster "))
		if got != test.want {
			t.Errorf("%s: names %q, want %q", name, got, test.want)
		}
		if end := ChangedCluster(a); (end == "") != (test.want == "") {
			t.Errorf("%s: the result ends with %q", name, end)
		}
	}
}

func TestATemporaryClusterIsNotNamed(t *testing.T) {
	a, _ := computer{local: []string{"default", "run-7"}}.start(t, Brokers)
	a.Temporary = true
	if got := ChangedCluster(a); got != "" {
		t.Error(got)
	}
}

func TestTheCheckOfAConsoleReplacesThatOfTheContext(t *testing.T) {
	refusal := errors.New("the console is read-only")
	a := &App{Connection: Connection{MayChange: func() error { return refusal }}}
	if check := changeCheck(a); check == nil || !errors.Is(check(), refusal) {
		t.Error("the change is allowed")
	}
}
