package schemas

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/shell"
)

// program is the user's decoder. It reads a line of JSON for each record, and prints a line with the value as JSON. Any other line is the reason why
// the value does not fit. It must end when its input ends.
type program struct {
	command string

	mu      sync.Mutex
	process *exec.Cmd // nil unless it runs
	in, out *os.File
	lines   *bufio.Scanner
	stderr  shell.Tail
	failed  error
	until   time.Time // of the next start after a failure
}

const (
	programTimeout = 10 * time.Second // for one record, including the start
	mostLine       = 64 << 20
)

// question is the input of a program. Bytes are in base64.
type question struct {
	Topic   string            `json:"topic"`
	Key     []byte            `json:"key"`
	Value   []byte            `json:"value"`
	Headers map[string][]byte `json:"headers"`
}

func (p *program) decode(ctx context.Context, r *records.Record) ([]byte, error) {
	q := question{r.Topic, r.Key, r.Value, map[string][]byte{}}
	for _, h := range r.Headers {
		q.Headers[h.Key] = h.Value
	}
	line, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.process == nil && time.Now().Before(p.until) {
		return nil, p.failed
	}
	if line, err = p.exchange(ctx, append(line, '\n')); err != nil {
		p.stop()
		if errors.Is(err, os.ErrDeadlineExceeded) {
			p.failed = fmt.Errorf("the decoder printed no line within %s: it must flush its output after each line", programTimeout)
		} else {
			p.failed = fmt.Errorf("the decoder has ended (%s)", cmp.Or(p.stderr.LastLine(), err.Error()))
		}
		if ctx.Err() == nil {
			p.until = time.Now().Add(again)
		}
		return nil, p.failed
	}
	var value bytes.Buffer
	if json.Compact(&value, line) != nil {
		return nil, fmt.Errorf("the decoder reports: %.300s", cmp.Or(string(bytes.TrimSpace(line)), "nothing"))
	}
	return value.Bytes(), nil
}

// exchange sends a line and returns the response. It starts the program if necessary.
func (p *program) exchange(ctx context.Context, line []byte) ([]byte, error) {
	if p.process == nil {
		if err := p.start(); err != nil {
			return nil, err
		}
	}
	in, out := p.in, p.out
	limit := func(t time.Time) { _, _ = in.SetWriteDeadline(t), out.SetReadDeadline(t) }
	limit(time.Now().Add(programTimeout))
	defer context.AfterFunc(ctx, func() { limit(time.Now()) })()
	written := make(chan error, 1)
	go func() { _, err := in.Write(line); written <- err }() // a program may print before it has read a long line
	if !p.lines.Scan() {
		return nil, cmp.Or(p.lines.Err(), errors.New("it must keep reading lines until its input ends"))
	}
	return p.lines.Bytes(), <-written
}

func (p *program) start() error {
	input, in, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	out, output, err := os.Pipe()
	if err != nil {
		in.Close()
		return err
	}
	defer output.Close()
	c := exec.Command("/bin/sh", "-c", p.command)
	p.stderr = shell.Tail{}
	c.Stdin, c.Stdout, c.Stderr, c.WaitDelay, c.SysProcAttr = input, output, &p.stderr, time.Second, &syscall.SysProcAttr{Setsid: true}
	if err := c.Start(); err != nil {
		return errors.Join(err, in.Close(), out.Close())
	}
	p.process, p.in, p.out, p.lines = c, in, out, bufio.NewScanner(out)
	p.lines.Buffer(nil, mostLine)
	return nil
}

// stop ends the program and its children. The caller holds the lock.
func (p *program) stop() {
	if p.process != nil {
		p.in.Close()
		_ = syscall.Kill(-p.process.Process.Pid, syscall.SIGKILL) // its id stays reserved until Wait
		_ = p.process.Wait()
		p.out.Close()
		p.process = nil
	}
}

func (p *program) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
}
