package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/apps"
	"kdrill/cmd/cli"
	"kdrill/cmd/proxy"
)

// The 26 clients of a stream processor share a row, which fits the terminal.
func TestClientsOfOneProcessFitATerminal(t *testing.T) {
	var all []apps.Client
	for i := range 26 {
		all = append(all, apps.Client{
			Identity: apps.Identity{Client: fmt.Sprint("counter-3f1c-StreamThread-", i), Software: "apache-kafka-java 4.1.0", Process: apps.Process{Program: "java Counter", PID: 7}},
			Groups:   []string{"counter"}, Writes: []string{fmt.Sprint("counter-KSTREAM-AGGREGATE-STATE-STORE-changelog-", i%2)}, Errors: map[string]int{"NOT_COORDINATOR": 1},
		})
	}
	all = append(all, apps.Client{Identity: apps.Identity{Client: "mail"}, Reads: []string{"orders"}, Connections: 1})
	var out strings.Builder
	proxy.PrintClients(&cli.Streams{Out: &out, Err: &out}, apps.Report{Clients: apps.ByProcess(all)}, 80)
	want := `CLIENT      USER  GROUP    READS   ERRORS              LONGEST WAIT  NOW
26 clients  -     counter  -       26 NOT_COORDINATOR  -             ended
mail        -     -        orders  -                   -             ok
`
	if out.String() != want {
		t.Errorf("\n%s", &out)
	}
}
