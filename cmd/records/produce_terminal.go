package records

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"kdrill/cmd/cli"
	"kdrill/internal/sleep"
)

// maxTypedLine is the length at which a terminal of Linux drops the rest of a line, without an error (termios(3), canonical mode).
const maxTypedLine = 4095

var errCutLine = errors.New("the terminal has cut a line at 4,095 bytes: send longer lines from a file or a pipe")

// wholeInput returns the input of a command. It fails at a record that a terminal or ctrl+c has cut.
func wholeInput(ctx context.Context, w *cli.Streams, format string) io.Reader {
	if cli.IsTerminal(w.In) {
		return bufio.NewReaderSize(&typedLines{streams: w}, 2*maxTypedLine)
	}
	if format != "json" && isPipe(w.In) { // JSON shows its own end
		return &pipeInput{ctx: ctx, in: w.In, hasLines: format == "lines"}
	}
	return w.In
}

func isPipe(in io.Reader) bool {
	file, isFile := in.(*os.File)
	if !isFile {
		return false
	}
	info, err := file.Stat()
	return err != nil || !info.Mode().IsRegular()
}

// pipeInput reads from another program. ctrl+c reaches both programs at once, but the end of the pipe may arrive here before the signal
// has ended ctx. So if the input ends within a record, pipeInput waits a moment for the signal.
type pipeInput struct {
	ctx      context.Context
	in       io.Reader
	hasLines bool

	isInRecord bool
}

func (p *pipeInput) Read(data []byte) (int, error) {
	n, err := p.in.Read(data)
	if n > 0 {
		p.isInRecord = !p.hasLines || data[n-1] != '\n'
	}
	if !errors.Is(err, io.EOF) || !p.isInRecord {
		return n, err
	}

	// A busy computer may pause this process. One long wait would then end before the signal is handled.
	for range 10 {
		if err := sleep.For(p.ctx, 10*time.Millisecond); err != nil {
			return n, err
		}
	}
	p.isInRecord = false
	return n, io.EOF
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
