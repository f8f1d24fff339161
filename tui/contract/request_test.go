package contract

import (
	"testing"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/shell"
)

func TestDeedsAreCommandLinesForAShell(t *testing.T) {
	for _, c := range []struct {
		action Action
		want   string
	}{
		{cluster.Order{Verb: cluster.Kill, Nodes: []string{"broker-2"}}, "kdrill kill broker-2"},
		{cluster.Order{Verb: cluster.Kill, Nodes: []string{"broker-2"}, Words: []string{"leader:orders/3"}}, "kdrill kill leader:orders/3"},
		{cluster.Order{Verb: cluster.Stop, Nodes: []string{"broker-1", "broker-2"}}, "kdrill stop broker-1 broker-2"},
		{operate.DeleteTopics{Topics: []string{"orders"}}, "kdrill topic delete orders --yes"},
	} {
		if got := (Data{}).Line(c.action); got != c.want {
			t.Errorf("%+v: %s, want %s", c.action, got, c.want)
		}
		if got := (Data{Services: Services{Registry: "--registry http://a", Connect: "--connect http://b"}}).Line(c.action); got != c.want {
			t.Errorf("%+v: %s names a service that it does not need", c.action, got)
		}
		if got := (Data{Flags: "--cluster other"}).Line(c.action); got != c.want+" --cluster other" {
			t.Errorf("%+v: %s does not name its cluster", c.action, got)
		}
	}
}

func TestOnlyCommandsOfAServiceNameIt(t *testing.T) {
	data := Data{Flags: "--cluster other", Services: Services{Registry: "--registry http://a", Connect: "--connect http://b"}}
	for command, want := range map[string]string{
		"kdrill schema delete":               "--registry http://a",
		"kdrill produce":                     "--registry http://a",
		"kdrill connector restart":           "--connect http://b",
		"printf %s 'a | b' | kdrill produce": "--registry http://a",
		"kdrill topic create":                "",
		"kdrill connections":                 "",
	} {
		if got := data.Services.For(shell.Command(command, "orders")); got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}
