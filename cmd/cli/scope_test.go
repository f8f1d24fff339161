package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/cluster"
)

// computer has what a user has set up before a command.
type computer struct {
	local     []string // names of clusters
	contexts  string   // the text of contexts.yaml
	isWatched bool     // kdrill runs a test client for the cluster at kafka:9092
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
	if c.isWatched {
		specs[filepath.Join(home, "kdrill", cluster.AttachedHome, "kafka")] = cluster.Spec{
			Name: "kafka", Attached: &cluster.Attached{Bootstrap: []string{"kafka:9092"}},
			Nodes: []cluster.Node{{Name: "writer-1", Role: cluster.Measuring}},
		}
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

func TestWhichCommandsUseTheBrokersOfTheFile(t *testing.T) {
	const ofFile, local = "kafka:9092", ""
	const besideLocal, besideProd = "using a local cluster, not the bootstrap.servers of", "using the current cluster prod, not"
	withLocal, withProd := computer{local: []string{"default"}}, computer{contexts: currentProd}
	watchedBesideLocal, watchedBesideProd := withLocal, withProd
	watchedBesideLocal.isWatched, watchedBesideProd.isWatched = true, true
	for name, test := range map[string]struct {
		computer      computer
		scope         Scope
		inFile        string
		uses, warning string
	}{
		"requests":                       {withLocal, Brokers, ofFile, ofFile, ""},
		"requests beside a current one":  {withProd, Brokers, ofFile, "prod:9092", besideProd},
		"the file names the current one": {withProd, Brokers, "prod:9092", "prod:9092", ""},
		"the file names no brokers":      {withProd, Brokers, "", "prod:9092", ""},
		"processes":                      {computer{}, Processes, ofFile, ofFile, ""},
		"processes beside a local one":   {withLocal, Processes, ofFile, local, besideLocal},
		"processes beside a current one": {withProd, Processes, ofFile, "prod:9092", besideProd},
		"nothing was started":            {computer{}, StartedProcesses, ofFile, local, ""},
		"started for the file's cluster": {computer{isWatched: true}, StartedProcesses, ofFile, ofFile, ""},
		"started beside a current one":   {watchedBesideProd, StartedProcesses, ofFile, "prod:9092", besideProd},
		"started beside a local one":     {watchedBesideLocal, StartedProcesses, ofFile, local, "clients (writer-1)"},
		"a test cluster":                 {computer{}, TestCluster, ofFile, local, besideLocal},
		"a new cluster":                  {computer{}, NewCluster, ofFile, local, ""},
	} {
		file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers="+test.inFile)
		a, warnings := test.computer.start(t, test.scope, "--command-config", file)
		if err := a.Settle(); err != nil || strings.Join(a.Bootstrap, ",") != test.uses {
			t.Errorf("%s: uses %q, want %q: %v", name, a.Bootstrap, test.uses, err)
		}
		if got := warnings.String(); !strings.Contains(got, test.warning) || (got == "") != (test.warning == "") {
			t.Errorf("%s: warns %q, want %q", name, got, test.warning)
		}
	}
}

func TestAWrongAddressInTheFileMattersOnlyIfItIsUsed(t *testing.T) {
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers=kafka:port")
	for scope, fails := range map[Scope]bool{Brokers: true, NewCluster: false} {
		a, _ := computer{}.start(t, scope, "--command-config", file)
		if err := a.Settle(); (err != nil) != fails {
			t.Errorf("%s: got %v", scope, err)
		}
	}
}

func TestTheClientsOfALocalClusterNeverLeaveIt(t *testing.T) {
	const own, alias = "127.0.0.1:19093", "localhost:19093"
	shop := computer{contexts: "current: shop\n", local: []string{"shop"}}
	for _, test := range []struct {
		text  string
		flags []string
		want  string // the addresses
		warns bool
	}{
		{text: "bootstrap.servers=" + alias, want: alias},
		{text: "bootstrap.servers=prod:9092," + alias, want: alias},
		{text: "bootstrap.servers=prod", want: own},
		{text: "client.id=billing"},
		{text: "bootstrap.servers=prod:9092", warns: true},
		{text: "client.id=billing", flags: []string{"--bootstrap-server", "prod:9092"}},
	} {
		file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), test.text)
		a, warnings := shop.start(t, Processes, append(test.flags, "--command-config", file)...)
		if err := a.Settle(); err != nil {
			t.Fatal(err)
		}
		path, addresses := LocalLogin(&a.Connection)
		isIgnored := test.warns || len(test.flags) > 0
		if strings.Join(addresses, ",") != test.want || (path == "") != isIgnored {
			t.Errorf("%+v: got %q and %q", test, path, addresses)
		}
		if strings.Contains(warnings.String(), "use no login") != test.warns {
			t.Errorf("%+v: warns %q", test, warnings)
		}
	}

	a, _ := shop.start(t, Processes)
	if err := a.Settle(); err != nil {
		t.Fatal(err)
	}
	if path, addresses := LocalLogin(&a.Connection); path != "" || addresses != nil {
		t.Errorf("without a file: got %q and %q", path, addresses)
	}
}

func TestANamedClusterWinsOverTheFile(t *testing.T) {
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers=kafka:9092")
	a, warnings := computer{local: []string{"second"}}.start(t, Brokers, "--context", "second", "--command-config", file)
	if err := a.Settle(); err != nil || a.Foreign() || warnings.Len() > 0 {
		t.Errorf("uses %q, warns %q: %v", a.Bootstrap, warnings, err)
	}
}

func TestAChangeNamesItsClusterUnlessThatIsObvious(t *testing.T) {
	file := writeFile(t, filepath.Join(t.TempDir(), "client.properties"), "bootstrap.servers=kafka:9092")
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
		"a file names the registry": {two, Services, []string{"--command-config", file}, ""},
		"a file beside a saved one": {computer{contexts: currentProd}, Services, []string{"--command-config", file}, "prod"},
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
