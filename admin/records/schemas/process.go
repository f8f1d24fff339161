package schemas

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"kdrill/internal/shell"
)

// process is one run of a [program]. Its pipes are polled, because no event reports that a pipe has become empty.
type process struct {
	command *exec.Cmd
	stderr  shell.Tail
	input   pipe // both ends stay open, so that unread bytes can be seen
	output  pipe

	deadline  time.Time // for the current question
	unsent    []byte
	braceSent bool // the first byte of the next question
	inputRead bool // the program has read all that was sent
	printed   []byte
	lineEnd   int  // length of the first line in printed, 0 while it is incomplete
	ended     bool // the output was closed
	buffer    [32 << 10]byte
}

type pipe struct {
	reader, writer *os.File
	readFD         int
	writeFD        int
}

func openPipe() (pipe, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return pipe{}, err
	}
	return pipe{reader, writer, int(reader.Fd()), int(writer.Fd())}, nil
}

// readable reports whether a read would return at once.
func (p pipe) readable() bool {
	for {
		ready, err := unix.Poll([]unix.PollFd{{Fd: int32(p.readFD), Events: unix.POLLIN}}, 0)
		if !errors.Is(err, unix.EINTR) {
			return ready > 0
		}
	}
}

func (p pipe) close() {
	p.reader.Close()
	p.writer.Close()
}

func startProcess(command string) (_ *process, err error) {
	p := &process{command: exec.Command("/bin/sh", "-c", command)}
	defer func() {
		if err != nil {
			p.input.close()
			p.output.close()
			err = fmt.Errorf("start the decoder: %w", err)
		}
	}()
	if p.input, err = openPipe(); err != nil {
		return nil, err
	}
	if p.output, err = openPipe(); err != nil {
		return nil, err
	}
	defer p.output.writer.Close()
	if err := unix.SetNonblock(p.input.writeFD, true); err != nil {
		return nil, err
	}
	p.command.Stdin = p.input.reader
	p.command.Stdout = p.output.writer
	p.command.Stderr = &p.stderr
	p.command.WaitDelay = time.Second
	p.command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := p.command.Start(); err != nil {
		return nil, err
	}
	p.deadline = time.Now().Add(programTimeout)
	return p, nil
}

// stop ends the process and its children. It may be called again.
func (p *process) stop() {
	if p.command.ProcessState != nil {
		return
	}
	_ = syscall.Kill(-p.command.Process.Pid, syscall.SIGKILL) // its id stays reserved until Wait
	p.input.close()
	_ = p.command.Wait()
	p.output.close()
}

// endError returns the error for a process that has ended without a response.
func (p *process) endError() error {
	p.stop() // completes stderr
	const advice = "it must print a line for each record, and keep reading until its input ends"
	return fmt.Errorf("the decoder has ended (%s)", cmp.Or(p.stderr.LastLine(), advice))
}

// transfer writes and reads what is possible without waiting, and reports whether any bytes moved. It looks at the
// input first: all that the program printed before it read its input is then collected.
func (p *process) transfer() (moved bool, err error) {
	if len(p.unsent) > 0 {
		if n, _ := unix.Write(p.input.writeFD, p.unsent); n > 0 { // it fails while the pipe is full
			p.unsent = p.unsent[n:]
			moved = len(p.unsent) > 0
		}
	}
	p.inputRead = len(p.unsent) == 0 && !p.input.readable()
	for !p.ended && p.output.readable() {
		n, err := p.output.reader.Read(p.buffer[:])
		p.ended = err != nil
		if end := bytes.IndexByte(p.buffer[:n], '\n'); end >= 0 && p.lineEnd == 0 {
			p.lineEnd = len(p.printed) + end + 1
		}
		p.printed = append(p.printed, p.buffer[:n]...)
		if len(p.printed) > mostLine {
			return false, fmt.Errorf("the decoder printed more than %d MB for one record", mostLine>>20)
		}
		moved = true
	}
	if p.ended && p.lineEnd == 0 { // the last line needs no line break
		p.lineEnd = len(p.printed)
	}
	return moved, nil
}

// await transfers bytes until a condition holds or the process has ended.
func (p *process) await(ctx context.Context, holds func() bool) error {
	const shortest, longest = 10 * time.Microsecond, 5 * time.Millisecond
	for pause := shortest; ; pause = min(pause+pause/2, longest) {
		moved, err := p.transfer()
		switch {
		case err != nil || p.ended || holds():
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case time.Now().After(p.deadline):
			return errNoLine
		case moved:
			pause = shortest
		}
		timeout := unix.NsecToTimeval(pause.Nanoseconds())
		_, _ = unix.Select(0, nil, nil, nil, &timeout) // time.Sleep would take a millisecond
	}
}

// send returns when the program has read the data.
func (p *process) send(ctx context.Context, data []byte) error {
	p.unsent = data
	return p.await(ctx, func() bool { return p.inputRead })
}

// sendBrace returns when the program has begun to read the next question.
func (p *process) sendBrace(ctx context.Context) error {
	p.braceSent = true
	return p.send(ctx, []byte("{"))
}

// ask sends a question, unless the program has printed something since its last response.
func (p *process) ask(ctx context.Context, line []byte) error {
	if _, err := p.transfer(); err != nil {
		return err
	}
	if len(p.printed) > 0 {
		return outOfStep("before it was given a record", p.printed)
	}
	if p.braceSent {
		line = line[1:]
		p.braceSent = false
	}
	p.deadline = time.Now().Add(programTimeout)
	return p.send(ctx, line)
}

var errReadsAhead = errors.New("the decoder reads on before it responds")

// askFirst returns the response to the first question, if the program finishes a record before it reads the next one.
func (p *process) askFirst(ctx context.Context, line []byte) ([]byte, error) {
	if err := p.sendBrace(ctx); err != nil {
		return nil, err
	}
	if err := p.ask(ctx, line); err != nil {
		return nil, err
	}
	if err := p.sendBrace(ctx); err != nil {
		return nil, err
	}
	if !p.hasLine() {
		return nil, errReadsAhead
	}
	// A program that cannot read half a line may not have reacted yet.
	if err := p.awaitSilence(ctx, firstSilence); err != nil {
		return nil, err
	}
	if p.ended {
		return nil, p.endError()
	}
	return p.takeLine()
}

// runToEnd sends the only question, ends the input, and returns the output, which is not empty.
func (p *process) runToEnd(ctx context.Context, line []byte) ([]byte, error) {
	if err := p.send(ctx, line); err != nil {
		return nil, err
	}
	p.unsent = nil // the rest, if it has ended
	p.input.writer.Close()
	if err := p.awaitLine(ctx); err != nil {
		return nil, err
	}
	err := p.await(ctx, func() bool { return false })
	if errors.Is(err, errNoLine) { // it has responded, and ignores the end of its input
		err = nil
	}
	return p.printed, err
}

func (p *process) hasLine() bool { return p.lineEnd > 0 }

func (p *process) hasMoreThanLine() bool { return len(p.printed) > p.lineEnd }

func (p *process) awaitLine(ctx context.Context) error {
	if err := p.await(ctx, p.hasLine); err != nil {
		return err
	}
	if !p.hasLine() {
		return p.endError()
	}
	return nil
}

// awaitSilence waits for a time after a line, or until more is printed.
func (p *process) awaitSilence(ctx context.Context, silence time.Duration) error {
	end := time.Now().Add(silence)
	p.deadline = end.Add(programTimeout)
	return p.await(ctx, func() bool { return p.hasMoreThanLine() || time.Now().After(end) })
}

// takeLine removes and returns the line that the program has printed, if it has printed nothing else.
func (p *process) takeLine() ([]byte, error) {
	if p.hasMoreThanLine() {
		return nil, outOfStep("for one record", p.printed)
	}
	line := p.printed
	p.printed = nil
	p.lineEnd = 0
	return line, nil
}
