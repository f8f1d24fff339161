package records

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"kdrill/cmd/cli"
)

// maxTypedLine is the length at which a terminal of Linux drops the rest of a line, without an error (termios(3), canonical mode).
const maxTypedLine = 4095

var errCutLine = errors.New("the terminal has cut a line at 4,095 bytes: send longer lines from a file or a pipe")

// wholeLines returns the input of a command. A terminal fails at a line that it has cut.
func wholeLines(w *cli.Streams) io.Reader {
	if !cli.IsTerminal(w.In) {
		return w.In
	}
	return bufio.NewReaderSize(&typedLines{streams: w}, 2*maxTypedLine)
}

// typedLines reads a terminal, which returns at most one line for each read. The buffer must have room for the longest line.
type typedLines struct {
	streams *cli.Streams
	isCut   bool
}

func (t *typedLines) Read(p []byte) (int, error) {
	if t.isCut {
		return 0, errCutLine
	}
	n, err := t.streams.In.Read(p)
	isWhole := n < maxTypedLine || (n == maxTypedLine && p[n-1] == '\n')
	if isWhole {
		return n, err
	}

	// The shell would run the rest of a pasted text as commands.
	t.isCut = true
	_, _ = fmt.Fprintln(t.streams.Err, "kdrill: this line is too long for a terminal, so nothing more is sent; ctrl+d ends")
	_, _ = io.Copy(io.Discard, t.streams.In) // an error ends the input, too
	return 0, errCutLine
}
