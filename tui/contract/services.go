package contract

import "kdrill/internal/shell"

// Services has the flags that select a schema registry and Kafka Connect, quoted for a shell. A flag is empty if the user gave none.
type Services struct{ Registry, Connect string }

// For returns the flag that a command needs, empty for most commands.
func (s Services) For(line shell.Line) string {
	switch {
	case line.Runs("kdrill schema", "kdrill produce", "kdrill copy"):
		return s.Registry
	case line.Runs("kdrill connector"):
		return s.Connect
	}
	return ""
}
