package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/tabular"
)

// elsewhere is a list that needs no broker.
type elsewhere struct{ inspect.NoBroker }

func (elsewhere) Read(context.Context, *kclient.Client) (*inspect.List, error) {
	return &inspect.List{
		Columns: []inspect.Column{{Title: "subject"}},
		Rows:    []inspect.Row{{ID: "a", Cells: []tabular.Cell{{Text: "orders-value"}}}},
	}, nil
}

func TestAListOfAnotherServerNeedsNoBroker(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	for name, conn := range map[string]Connection{
		"no cluster":     {Cluster: "default"},
		"a closed port":  {Bootstrap: []string{"127.0.0.1:1"}},
		"only its login": {Cluster: "default", CommandConfig: "a file"},
	} {
		t.Run(name, func(t *testing.T) {
			conn.Given, conn.AdminPort = func(string) bool { return false }, defaultAdminPort
			if conn.CommandConfig != "" {
				conn.CommandConfig = filepath.Join(t.TempDir(), "client.properties")
				if err := os.WriteFile(conn.CommandConfig, []byte("basic.auth.user.info=ann:secret\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out, problems strings.Builder
			a := &App{Connection: conn, Streams: Streams{Out: &out, Err: &problems, Output: "text"}}
			c := &cobra.Command{}
			c.SetContext(t.Context())
			if err := a.List(c, elsewhere{}); err != nil || !strings.Contains(out.String(), "orders-value") {
				t.Errorf("%v, printed %q %q", err, &out, &problems)
			}
		})
	}
}
