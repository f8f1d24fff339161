package cmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"kdrill/internal/plain"
)

// streams are the input and the output of a command. They print results and ask questions.
type streams struct {
	in       io.Reader
	out, err io.Writer
	output   string // the format of results, "text" or "json"
}

// printJSON writes value as one line of JSON.
func (w *streams) printJSON(value any) error {
	line, err := jsonLine(value)
	if err == nil {
		_, err = w.out.Write(line)
	}
	return err
}

// jsonLine returns value as JSON. It escapes control characters, which does not change the value.
func jsonLine(value any) ([]byte, error) {
	line, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return append(plain.EscapeJSON(line), '\n'), nil
}

var errDeclined = errors.New("cancelled, nothing was changed")

// asks reports whether there is a terminal for questions, and --yes was not given.
func (w *streams) asks(yes bool) bool { return !yes && terminal(w.in) && terminal(w.err) }

// confirm asks a question on a terminal. Without a terminal, or with --yes, the answer is yes.
func (w *streams) confirm(ctx context.Context, yes bool, question string) error {
	if !w.asks(yes) {
		return nil
	}
	line, err := w.answer(ctx, question+" [y/N] ")
	if line = strings.ToLower(line); err == nil && line != "y" && line != "yes" {
		err = errDeclined
	}
	return err
}

// typed asks the user to type a word, and returns an error for any other.
func (w *streams) typed(ctx context.Context, question, word string) error {
	line, err := w.answer(ctx, question)
	if err == nil && line != word {
		err = errDeclined
	}
	return err
}

// answer returns the line that the user types after a question.
func (w *streams) answer(ctx context.Context, question string) (string, error) {
	fmt.Fprint(w.err, question)
	answer := make(chan string, 1)
	go func() { // a read of a terminal cannot be interrupted
		line, err := bufio.NewReader(w.in).ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			line = ""
		}
		answer <- line
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(w.err)
		return "", errDeclined
	case line := <-answer:
		return strings.TrimSpace(line), nil
	}
}
