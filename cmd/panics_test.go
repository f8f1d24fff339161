package cmd

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"kdrill/admin/findings/rules"
	"kdrill/cmd/cli"
	"kdrill/cmd/testkit"
	"kdrill/internal/background"
)

func TestStatusFailsIfARulePanics(t *testing.T) {
	t.Setenv(background.ModeVariable, "contain")
	for _, name := range []string{"XDG_STATE_HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"} {
		t.Setenv(name, t.TempDir())
	}
	_, address := testkit.Orders(t)
	all := rules.All
	defer func() { rules.All = all }()
	rules.All = append([]*rules.Rule{nil}, all...)

	var out, problems bytes.Buffer
	a := &cli.App{Streams: cli.Streams{In: strings.NewReader(""), Out: &out, Err: &problems}}
	root := newRoot(a)
	root.SetArgs([]string{"status", "--bootstrap-server", address})
	err := execute(t.Context(), root, a)
	if !errors.Is(err, cli.CommandStatus(cli.ExitFailed)) || !strings.Contains(problems.String(), "; the stack is in ") {
		t.Errorf("%v: %s", err, &problems)
	}
	if text := out.String(); strings.Contains(text, "healthy") || !strings.Contains(text, "1 topic") {
		t.Error(text)
	}
}
