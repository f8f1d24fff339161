package e2e_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/cmd/cli"
	"kdrill/cmd/connector"
	"kdrill/cmd/testkit"
)

// The tests with a real worker are in cmd/dev/compare.
func TestConnectorCommandsReportARefusal(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	dir := t.TempDir()
	t.Chdir(dir)
	testkit.WriteFile(t, dir, "sink.json", `{"name":"sink","config":{"connector.class":"FileStreamSink"}}`)
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error_code":403,"message":"forbidden"}`, http.StatusForbidden)
	}))
	defer worker.Close()
	for _, command := range []string{
		"alter sink --config a=b", "apply sink.json", "delete sink", "describe sink", "offsets sink", "pause sink", "reset sink",
		"restart sink", "resume sink", "stop sink", "delete sink --if-exists", "apply sink.json --if-not-exists",
	} {
		connectorCommands.Expect(t, testkit.Call{Command: "connector " + command, Fails: "refuses this user"}, "--connect", worker.URL)
	}
	for command, want := range map[string]string{
		"": "name a change", " --config a": "needs NAME=VALUE", " --config =b": "needs NAME=VALUE",
	} {
		connectorCommands.Expect(t, testkit.Call{Command: "connector alter sink" + command, Fails: want}, "--connect", worker.URL)
	}
}

var connectorCommands = testkit.Program(func(a *cli.App) []*cobra.Command { return []*cobra.Command{connector.NewConnector(a, a)} })
