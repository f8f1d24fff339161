package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"kdrill/internal/background"
	"kdrill/internal/plain"
)

// Streams are the input and the output of a command. They print results and ask questions.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer
	Output   string // the format of results, "text" or "json"
	Sort     string // the value of --sort
	Extent   *Extent
}

// PrintJSON writes value as one line of JSON.
func (w *Streams) PrintJSON(value any) error {
	line, err := JSONLine(value)
	if err == nil {
		_, err = w.Out.Write(line)
	}
	return err
}

// JSONLine returns value as JSON. It escapes control characters, which does not change the value.
func JSONLine(value any) ([]byte, error) {
	line, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return append(plain.EscapeJSON(line), '\n'), nil
}

var ErrDeclined = errors.New("cancelled, nothing was changed")

// Asks reports whether there is a terminal for questions, and --yes was not given.
func (w *Streams) Asks(yes bool) bool { return !yes && IsTerminal(w.In) && IsTerminal(w.Err) }

// Confirm asks a question on a terminal. Without a terminal, or with --yes, the answer is yes.
func (w *Streams) Confirm(ctx context.Context, yes bool, question string) error {
	if !w.Asks(yes) {
		return nil
	}
	line, err := w.Answer(ctx, question+" [y/N] ")
	if line = strings.ToLower(line); err == nil && line != "y" && line != "yes" {
		err = ErrDeclined
	}
	return err
}

// Typed asks the user to type a word, and returns an error for any other.
func (w *Streams) Typed(ctx context.Context, question, word string) error {
	line, err := w.Answer(ctx, question)
	if err == nil && line != word {
		err = ErrDeclined
	}
	return err
}

// Answer returns the line that the user types after a question.
func (w *Streams) Answer(ctx context.Context, question string) (string, error) {
	fmt.Fprint(w.Err, question)
	answer := make(chan string, 1)
	background.Go(func() { // a read of a terminal cannot be interrupted
		line, err := bufio.NewReader(w.In).ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			line = ""
		}
		answer <- line
	})
	select {
	case <-ctx.Done():
		fmt.Fprintln(w.Err)
		return "", ErrDeclined
	case line := <-answer:
		return strings.TrimSpace(line), nil
	}
}

// PrintWarning prints a line to standard error, unless text is empty.
func (a *App) PrintWarning(text string) {
	if text != "" {
		fmt.Fprintln(a.Err, "kdrill: "+text)
	}
}

// Done prints the result of a simple command, such as: deleted orders.
func (a *App) Done(what, name string) error {
	if a.Output == "json" {
		return a.PrintJSON(map[string]string{"name": name, "done": what})
	}
	fmt.Fprintln(a.Out, what, name)
	return nil
}

// Changed is [App.Done] for a change of the cluster.
func Changed(a *App, what, name string) error {
	if a.Output == "json" {
		return a.PrintJSON(map[string]string{"name": name, "done": what, "cluster": a.Name()})
	}
	return a.Done(what, name+ChangedCluster(a))
}
