package drill

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/plain"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
)

// checkVariables returns the names of the variables that kdrill check sets.
func checkVariables() []string {
	const anyValue = "-"
	names := []string{"KDRILL_INSTANCE"}
	for name := range cluster.ValuesOf(cluster.Variables(cluster.Status{Registry: anyValue}, anyValue)) {
		names = append(names, name)
	}
	return names
}

// refuseOwnAddress returns an error if the user's shell has put the address of the user's own cluster into a command.
func refuseOwnAddress(p shell.Program, port int) error {
	for _, name := range []string{"BOOTSTRAP_SERVERS", "KAFKA_BOOTSTRAP_SERVERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS"} {
		address := os.Getenv(name)
		isFixedPort := address == fmt.Sprintf("localhost:%d", port) || address == fmt.Sprintf("127.0.0.1:%d", port)
		if !strings.Contains(address, ":") || isFixedPort {
			continue
		}
		if slices.ContainsFunc(slices.Concat(p.Assignments, p.Words), func(word string) bool { return strings.Contains(word, address) }) {
			const text = "check: the command contains %s, your own value of %s, but the program must use kdrill's temporary cluster: " +
				"write '$%[2]s' in single quotes"
			return cli.Usagef(text, plain.Line(secret.Hide(address)), name)
		}
	}
	return nil
}
