package cli

import (
	"errors"
	"strings"

	"kdrill/cluster"
	"kdrill/internal/shell"
)

// A command that kdrill suggests would act on the default cluster if the user pasted it without flags. So it is a value, which gets the
// flags of the current cluster when it is printed: a [shell.Suggestion] in an error, or the argument of [Connection.Command] in a hint.
// The command of a [shell.Advised] error is for a certain cluster, and is printed unchanged.
//
// Other commands arrive within a text: from a recording, from the supervisor, or in a plan. [App.Advice] searches for those.

// DescribedError has a message in which all commands already select their cluster.
type DescribedError struct {
	Text  string
	Cause error // may be nil
}

func (e DescribedError) Error() string { return e.Text }
func (e DescribedError) Unwrap() error { return e.Cause }

// DescribeError returns the message of an error, with commands that the user can paste.
func DescribeError(a *App, err error) string {
	written, printed := typedAdvice(&a.Connection, err)
	text := err.Error()
	at := strings.LastIndex(text, written)
	if at < 0 {
		return a.Advice(text)
	}
	return a.Advice(text[:at]) + printed + a.Advice(text[at+len(written):])
}

// typedAdvice returns the part of an error's message whose commands are known, and the text to print for it.
func typedAdvice(conn *Connection, err error) (written, printed string) {
	if described, ok := errors.AsType[DescribedError](err); ok {
		return described.Text, described.Text
	}
	if advised, ok := errors.AsType[shell.Advised](err); ok {
		line := advised.NextCommand().String()
		return line, line
	}
	s, ok := errors.AsType[*shell.Suggestion](err)
	switch {
	case !ok:
		return "", ""
	case conn.Temporary && actsOnCluster(conn, s.Next.Subcommand()): // the cluster is gone when the user reads the error
		return s.Ending(s.Next), ""
	}
	return s.Ending(s.Next), s.Ending(forCluster(conn, s.Next))
}

// Command returns a command line for the current cluster. The arguments are those of [shell.Command].
func (conn *Connection) Command(command string, args ...string) string {
	return forCluster(conn, shell.Command(command, args...)).String()
}

func forCluster(conn *Connection, line shell.Line) shell.Line {
	if !actsOnCluster(conn, line.Subcommand()) {
		return line
	}
	return line.WithGlobal(FlagsFor(conn, line.Subcommand()))
}

// Advice adds the flags that select the current cluster to the commands that a text names. A temporary cluster is gone when the user
// reads the text, so the text then ends before the clause with its first command.
func (a *App) Advice(text string) string {
	const program = "kdrill "
	parts := strings.SplitAfter(text, program)
	for i := 1; i < len(parts); i++ {
		name := commandAfter(strings.TrimSuffix(parts[i-1], program), parts[i])
		if a.scopes[name] == "" || !actsOnCluster(&a.Connection, name) {
			continue
		}
		before := strings.Join(parts[:i], "")
		if end := max(strings.LastIndex(before, ": "), strings.LastIndex(before, "; ")); a.Temporary && end > 0 {
			return before[:end]
		}
		if flags := FlagsFor(&a.Connection, name); flags != "" {
			parts[i-1] += flags + " "
		}
	}
	return strings.Join(parts, "")
}

// commandAfter returns the word after the program's name, given the text on both sides. It returns "" if the name ends another word.
func commandAfter(before, after string) string {
	if before != "" && !strings.ContainsAny(before[len(before)-1:], " \t\n(\"") {
		return ""
	}
	return strings.TrimSuffix(after, strings.TrimLeft(after, "abcdefghijklmnopqrstuvwxyz-"))
}

// actsOnCluster reports whether a cluster is selected, and a command acts on it.
func actsOnCluster(conn *Connection, command string) bool {
	scope := conn.scopes[command]
	return conn.Settled && scope != NoCluster && scope != OwnCluster && (scope != NewCluster || !conn.Foreign())
}

// FlagsFor returns the flags with which a command reaches the current cluster.
func FlagsFor(conn *Connection, command string) string {
	flags := conn.ClusterFlags()
	if conn.scopes[command] == Services {
		flags = strings.TrimSpace(conn.TargetFlags())
	}
	if !conn.Foreign() && conn.Cluster == cluster.DefaultName && (conn.Given("cluster") || conn.Given("context")) {
		// the user's default may be another one
		return strings.TrimSpace("--cluster " + conn.Cluster + " " + flags)
	}
	return flags
}

// PurgeCommand returns the command that deletes a local cluster.
func PurgeCommand(name string) shell.Line {
	return shell.Command("kdrill down --purge").With("--cluster", name)
}

// AdviseRecording adds the command that starts a recording of the cluster to an error.
func AdviseRecording(conn *Connection, err error) error {
	return shell.Advise(err, "start a recording with", shell.Command("kdrill record").Add(strings.TrimSpace(conn.TargetFlags())))
}
