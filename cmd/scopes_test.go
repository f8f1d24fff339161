package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/layout"
	"kdrill/node/coordinator/testkit/zktest"
)

const fileBroker = "127.0.0.1:1" // nothing connects to it

// computer has a client file, and no cluster yet.
type computer struct {
	t           *testing.T
	state, file string
}

type setup []func(computer)

func newComputer(t *testing.T, has ...func(computer)) computer {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	t.Setenv("XDG_CONFIG_HOME", home)
	t.Setenv(cli.ClusterVariable, "")
	t.Setenv(cli.ContextVariable, "")
	c := computer{t: t, state: filepath.Join(home, "kdrill"), file: filepath.Join(home, "client.properties")}
	c.write(c.file, "bootstrap.servers="+fileBroker)
	for _, add := range has {
		add(c)
	}
	return c
}

func (c computer) write(path, text string) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		c.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

func (c computer) addLocal(name string) {
	spec := cluster.NewSpec(name, 1, 1, cluster.Apache)
	for i := range spec.Nodes {
		if spec.Nodes[i].Role == cluster.Broker {
			spec.Nodes[i].Port = 2
		}
	}
	c.write(filepath.Join(c.state, name, cluster.SpecFile), "")
	if err := cluster.WriteSpec(filepath.Join(c.state, name), spec); err != nil {
		c.t.Fatal(err)
	}
}

func (c computer) useContext() {
	c.write(filepath.Join(c.state, "contexts.yaml"), "current: prod\ncontexts: {prod: {bootstrap-server: ['127.0.0.1:3']}}")
}

// choose runs a command line until it has chosen its cluster.
func (c computer) choose(args ...string) (a *cli.App, warnings *strings.Builder) {
	a, warnings, err := c.tryToChoose(args...)
	if err != nil {
		c.t.Fatalf("%v: %v", args, err)
	}
	return a, warnings
}

func (c computer) tryToChoose(args ...string) (a *cli.App, warnings *strings.Builder, err error) {
	warnings = &strings.Builder{}
	a = &cli.App{Streams: cli.Streams{In: strings.NewReader(""), Out: warnings, Err: warnings}}
	root := newRoot(a)
	command, flags, err := root.Find(args)
	if err == nil {
		err = command.ParseFlags(flags)
	}
	if err != nil {
		c.t.Fatalf("%v: %v", args, err)
	}
	if err = root.PersistentPreRunE(command, nil); err == nil {
		err = a.Settle()
	}
	return a, warnings, err
}

const refused = "(refused)"

// clusterOf returns the name of the cluster of a command line, in which FILE stands for the client file.
func (c computer) clusterOf(line string) string {
	a, _, err := c.tryToChoose(strings.Fields(strings.ReplaceAll(line, "FILE", c.file))...)
	if cli.ExitStatus(err) == cli.ExitUsage {
		return refused
	}
	if err != nil {
		c.t.Fatalf("%s: %v", line, err)
	}
	return a.Name()
}

func allCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, below := range c.Commands() {
		if below.Name() != "help" {
			all = append(all, allCommands(below)...)
		}
	}
	return all
}

func TestEachCommandDeclaresWhatItActsOn(t *testing.T) {
	for _, c := range Commands().Commands() {
		if c.Name() != "help" && c.Annotations[cli.ScopeKey] == "" {
			t.Errorf("give the command %s its annotations with cli.ActsOn", c.Name())
		}
	}
}

// commandsWithCluster returns the command lines of all commands that use a cluster, each with its scope.
func commandsWithCluster() map[string]cli.Scope {
	root := Commands()
	all := map[string]cli.Scope{"": cli.Brokers}
	for _, top := range root.Commands() {
		scope := cli.Scope(top.Annotations[cli.ScopeKey])
		if scope == "" || scope == cli.NoCluster {
			continue
		}
		for _, c := range allCommands(top) {
			all[strings.TrimPrefix(c.CommandPath(), "kdrill ")] = scope
		}
	}
	return all
}

func TestTheBrokersOfTheFileBeatEveryRememberedCluster(t *testing.T) {
	commands := commandsWithCluster()
	for name, remember := range map[string]func(computer){
		"a local cluster":   func(computer) {},
		"context use":       computer.useContext,
		cli.ContextVariable: func(c computer) { c.useContext(); c.t.Setenv(cli.ContextVariable, "prod") },
		cli.ClusterVariable: func(c computer) { c.t.Setenv(cli.ClusterVariable, cluster.DefaultName) },
	} {
		c := newComputer(t, func(c computer) { c.addLocal(cluster.DefaultName) }, remember)
		for command, scope := range commands {
			want := fileBroker
			if scope == cli.NewCluster || scope == cli.OwnCluster {
				want = refused
			}
			if got := c.clusterOf(command + " --command-config FILE"); got != want {
				t.Errorf("after %s, %q acts on %s, want %s", name, command, got, want)
			}
		}
	}
}

func TestEveryCommandRefusesTwoClustersAndWrongBrokers(t *testing.T) {
	c := newComputer(t, computer.useContext, func(c computer) { c.addLocal("shop") })
	c.write(c.file+".wrong", "bootstrap.servers=kafka:port")
	for command := range commandsWithCluster() {
		for _, flags := range []string{"--context prod --command-config FILE", "--command-config FILE.wrong"} {
			if got := c.clusterOf(command + " " + flags); got != refused {
				t.Errorf("%s %s acts on %s", command, flags, got)
			}
		}
	}
}

func TestWhichClusterTwoFlagsName(t *testing.T) {
	c := newComputer(t, computer.useContext, func(c computer) { c.addLocal("shop") })
	c.write(c.file+".shop", "bootstrap.servers=localhost:2")
	c.write(c.file+".prod", "bootstrap.servers=SSL://LOCALHOST:3,\nsecurity.protocol=SSL")
	c.write(c.file+".login", "client.id=billing")
	for line, want := range map[string]string{
		"topics --command-config FILE --bootstrap-server 127.0.0.1:5": "127.0.0.1:5",
		"topics --command-config FILE --zookeeper 127.0.0.1:5":        fileBroker,
		"topics --command-config FILE --cluster shop":                 refused,
		"topics --command-config FILE --context shop":                 refused,
		"topics --command-config FILE.shop --cluster shop":            "localhost:2",
		"ps --command-config FILE.shop --cluster shop":                "shop",
		"ps --command-config FILE --cluster shop":                     refused,
		"topics --command-config FILE.prod --context prod":            "prod",
		"topics --command-config FILE.login":                          "prod",
		"up --command-config FILE.prod":                               refused,
		"topics --cluster shop --bootstrap-server 127.0.0.1:5":        refused,
		"topics --cluster shop --zookeeper 127.0.0.1:5/kafka":         refused,
		"topics --cluster shop --bootstrap-server 127.0.0.1:2":        "127.0.0.1:2",
		"run --context prod":                                          refused,
		"serve --cluster shop":                                        refused,
	} {
		if got := c.clusterOf(line); got != want {
			t.Errorf("%s acts on %s, want %s", line, got, want)
		}
	}
}

func TestAFileDoesNotGetAroundAProtectedContext(t *testing.T) {
	for protection, want := range map[string]string{
		"read-only: true": "is read-only", "read-only: false, production: true": "in production",
	} {
		c := newComputer(t)
		c.write(filepath.Join(c.state, "contexts.yaml"), "current: open\ncontexts:\n"+
			"  open: {bootstrap-server: ['"+fileBroker+"'], read-only: false}\n"+
			"  prod: {bootstrap-server: ['kafka:9092', 'localhost:1'], "+protection+"}")
		a, _ := c.choose("topic", "delete", "--command-config", c.file)
		if err := a.RefuseEarly(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", protection, err, want)
		}
	}
}

func TestAURLDoesNotGetAroundAProtectedContext(t *testing.T) {
	c := newComputer(t)
	c.write(c.file, "schema.registry.url=http://127.0.0.1:4/prod")
	c.write(c.file+".vault", "connect.url=http://127.0.0.1:7")
	c.write(filepath.Join(c.state, "contexts.yaml"), `contexts:
  prod: {bootstrap-server: ['127.0.0.1:3'], registry: 'http://127.0.0.1:4/prod', connect: 'http://127.0.0.1:5'}
  vault: {bootstrap-server: ['127.0.0.1:3'], command-config: '`+c.file+`.vault'}
  live: {bootstrap-server: ['127.0.0.1:2'], registry: 'http://127.0.0.1:6', read-only: false, production: true}
  web: {bootstrap-server: ['127.0.0.1:3'], registry: 'https://127.0.0.1/a/b', connect: 'http://[::1]:80'}
  open: {bootstrap-server: ['127.0.0.1:1'], connect: 'http://127.0.0.1:5', read-only: false}`)

	for line, want := range map[string]string{
		"schema delete --registry http://127.0.0.1:4/prod":                         "prod is read-only",
		"schema delete --registry http://127.0.0.1:8,http://a:b@localhost:4/prod/": "prod is read-only",
		"schema delete --command-config FILE":                                      "prod is read-only",
		"schema delete --registry http://127.0.0.1:4/prod --context open":          "prod is read-only",
		"connector pause --connect http://127.0.0.1:5":                             "prod is read-only",
		"connector pause --connect http://127.0.0.1:7":                             "vault is read-only",
		"schema delete --registry http://127.0.0.1:8 --context prod":               "prod is read-only",
		"schema delete --registry http://127.0.0.1:6":                              "add --context live",
		"schema delete --registry http://127.0.0.1:6 --context open":               "add --context live",
		"schema delete --registry http://127.0.0.1:6 --context live":               "",
		"schema delete --registry https://127.0.0.1:443/a//b":                      "web is read-only",
		"connector pause --connect http://[::1]":                                   "web is read-only",
		"schema delete --registry https://127.0.0.1:8443/a/b":                      "",
		"schema delete --registry http://127.0.0.1:4/staging":                      "",
		"connector pause --connect http://127.0.0.1:5 --context open":              "",
		"produce --registry http://127.0.0.1:4/prod --port-forward kafka/a":        "", // it only reads schemas
	} {
		a, _ := c.choose(strings.Fields(strings.ReplaceAll(line, "FILE", c.file))...)
		if err := a.Allowed(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}

func TestAPortForwardDoesNotGetAroundAProtectedContext(t *testing.T) {
	c := newComputer(t)
	c.write(filepath.Join(c.state, "contexts.yaml"),
		"contexts: {prod: {port-forward: kafka/shop, destination: {kubectl: {context: live, server: 'https://live.invalid'}}}}")

	for _, test := range []struct {
		forward, server string
		isRefused       bool
	}{{"kafka/shop", "live", true}, {"kafka/shop", "dev", false}, {"kafka/test", "live", false}} {
		a, _ := c.choose("topic", "delete", "--port-forward", test.forward)
		a.Route.Kube.Server = "https://" + test.server + ".invalid"
		if err := a.Allowed(); (err != nil) != test.isRefused {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestAChangeNamesAClusterThatNoFlagNames(t *testing.T) {
	local := func(c computer) { c.addLocal(cluster.DefaultName) }
	second := func(c computer) { c.addLocal("second") }
	saved := func(c computer) {
		c.write(filepath.Join(c.state, "contexts.yaml"), "contexts: {prod: {bootstrap-server: ['127.0.0.1:3']}}")
	}
	for _, test := range []struct {
		has           setup
		command, want string
	}{
		{setup{local}, "kill", ""},
		{setup{local, second}, "kill", "default"},
		{setup{local, saved}, "kill", "default"},
		{setup{local, second}, "kill --cluster default", ""},
		{setup{second, func(c computer) { c.t.Setenv(cli.ClusterVariable, "second") }}, "kill", "second"},
		{setup{computer.useContext}, "produce", "prod"},
		{setup{computer.useContext}, "produce --registry http://127.0.0.1:4", "prod"},
		{setup{computer.useContext}, "schema delete --registry http://127.0.0.1:4", ""},
		{setup{computer.useContext}, "", ""}, // the console has the name in its header
		{nil, "produce --command-config FILE", fileBroker + ", from FILE"},
		{nil, "produce --command-config FILE --bootstrap-server 127.0.0.1:5", ""},
		{setup{local}, "kill --command-config FILE", fileBroker + ", from FILE"},
	} {
		c := newComputer(t, test.has...)
		a, printed := c.choose(strings.Fields(strings.ReplaceAll(test.command, "FILE", c.file))...)
		printed.Reset()
		cli.NameCluster(a)
		cli.NameCluster(a)

		want := ""
		if test.want != "" {
			want = "kdrill: using cluster " + strings.ReplaceAll(test.want, "FILE", c.file) + "\n"
		}
		if printed.String() != want {
			t.Errorf("%s prints %q, want %q", test.command, printed, want)
		}
	}
}

func TestAnUnlistedZooKeeperDoesNotGetAroundAProtectedContext(t *testing.T) {
	c, address := newComputer(t), zktest.Serve(t)
	client, err := znodes.Dial(t.Context(), znodes.Config{Connect: address})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	registration := layout.Encode(layout.BrokerRegistration{Version: 5, Endpoints: []string{"INSIDE://127.0.0.1:2", "SSL://127.0.0.1:3"}})
	for _, path := range []string{"/brokers", layout.BrokerIDs, layout.Broker(1)} {
		if _, err := client.Create(t.Context(), path, registration, false); err != nil {
			t.Fatal(err)
		}
	}

	for broker, want := range map[string]string{"127.0.0.1:3": "prod is read-only", "127.0.0.1:4": "<nil>"} {
		c.write(filepath.Join(c.state, "contexts.yaml"), "contexts: {prod: {bootstrap-server: ['"+broker+"']}}")
		a, _ := c.choose("znode", "delete", "--zookeeper", address)
		if got := fmt.Sprint(a.Allowed()); !strings.Contains(got, want) {
			t.Errorf("a context for %s: got %s, want %s", broker, got, want)
		}
	}
}
