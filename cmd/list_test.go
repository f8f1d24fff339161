package cmd

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
)

// elsewhere is a list that needs no broker.
type elsewhere struct{ admin.NoBroker }

func (elsewhere) Read(context.Context, *kclient.Client) (*inspect.List, error) {
	return &inspect.List{Columns: []inspect.Column{{Title: "subject"}}, Rows: []inspect.Row{{ID: "a", Cells: []inspect.Cell{{Text: "orders-value"}}}}}, nil
}

func TestAListOfAnotherServerNeedsNoBroker(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	for name, conn := range map[string]connection{
		"no cluster":     {cluster: "default"},
		"a closed port":  {bootstrap: []string{"127.0.0.1:1"}},
		"only its login": {cluster: "default", commandConfig: "a file"},
	} {
		t.Run(name, func(t *testing.T) {
			conn.given, conn.adminPort = func(string) bool { return false }, defaultAdminPort
			if conn.commandConfig != "" {
				conn.commandConfig = filepath.Join(t.TempDir(), "client.properties")
				if err := os.WriteFile(conn.commandConfig, []byte("basic.auth.user.info=ann:secret\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out, problems strings.Builder
			a := &app{connection: conn, streams: streams{out: &out, err: &problems, output: "text"}}
			c := &cobra.Command{}
			c.SetContext(t.Context())
			if err := a.list(c, elsewhere{}); err != nil || !strings.Contains(out.String(), "orders-value") {
				t.Errorf("%v, printed %q %q", err, &out, &problems)
			}
		})
	}
}
