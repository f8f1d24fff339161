package schemas

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"kdrill/admin/records"
)

// program is the user's decoder. It reads a line of JSON for each record, and prints a line with the value as JSON. Any
// other line is the reason why the value does not fit. It must end when its input ends.
//
// A response does not name its record, so one line too many would shift all later values. A response therefore counts
// only when the program is known to have printed nothing else for the record:
//
//   - Every question begins with a brace, which is sent ahead. When a program reads that brace, it has finished the
//     record before it.
//   - That proves nothing for a program that reads ahead, such as a pipeline, and a few programs cannot read half a
//     line. These get one record in a run of their own, whose lines are counted. After that, each response must be
//     followed by silence.
type program struct {
	command string

	mu      sync.Mutex
	process *process      // nil unless it runs
	silence time.Duration // that must follow the next response; 0 while the brace is sent ahead
	failed  error
	until   time.Time // of the next start after a failure
}

const (
	programTimeout = 10 * time.Second // for one record, including the start
	mostLine       = 64 << 20

	firstSilence     = 100 * time.Millisecond
	leastSilence     = 500 * time.Microsecond
	silenceAfterText = 10 * time.Millisecond
	mostSilence      = time.Second
)

// question is the input of a program. Bytes are in base64.
type question struct {
	Topic   string            `json:"topic"`
	Key     []byte            `json:"key"`
	Value   []byte            `json:"value"`
	Headers map[string][]byte `json:"headers"`
}

var (
	errOutOfStep = errors.New("the decoder is out of step, so its values are not shown")
	errNoLine    = fmt.Errorf("the decoder printed no line within %s: it must print one for each record, and flush it", programTimeout)
)

// outOfStep returns the error for output that is not exactly one line for each record.
func outOfStep(when string, output []byte) error {
	const advice = "it must print exactly one line for each record, and everything else to standard error"
	return fmt.Errorf("%w: %s, it printed %.80q; %s", errOutOfStep, when, output, advice)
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
	line = append(line, '\n')

	p.mu.Lock()
	defer p.mu.Unlock()
	var response []byte
	switch {
	case p.process != nil:
		response, err = p.exchange(ctx, line)
	case time.Now().Before(p.until):
		return nil, p.failed
	default:
		response, err = p.startAndExchange(ctx, line)
	}
	if err != nil {
		p.stop()
		p.failed = err
		if ctx.Err() == nil {
			p.until = time.Now().Add(again)
		}
		return nil, err
	}
	var value bytes.Buffer
	if json.Compact(&value, response) != nil {
		if p.silence > 0 { // this may be an extra line, after which the next response would belong to this record
			p.silence = max(p.silence, silenceAfterText)
		}
		return nil, fmt.Errorf("the decoder reports: %.300s", cmp.Or(string(bytes.TrimSpace(response)), "nothing"))
	}
	return value.Bytes(), nil
}

// startAndExchange starts the program for its first question, and finds out how its responses can be checked.
func (p *program) startAndExchange(ctx context.Context, line []byte) (response []byte, err error) {
	p.silence = 0
	if p.process, err = startProcess(p.command); err != nil {
		return nil, err
	}
	response, err = p.process.askFirst(ctx, line)
	if err == nil || errors.Is(err, errNoLine) || ctx.Err() != nil {
		return response, err
	}
	p.stop()
	if err := p.countLines(ctx, line, errors.Is(err, errOutOfStep)); err != nil {
		return nil, err
	}
	p.silence = firstSilence
	if p.process, err = startProcess(p.command); err != nil {
		return nil, err
	}
	return p.exchange(ctx, line)
}

// countLines runs the program with one question until it ends, and returns an error unless it prints one response. A
// closing text is allowed, unless the program is suspected of extra lines.
func (p *program) countLines(ctx context.Context, line []byte, suspected bool) error {
	trial, err := startProcess(p.command)
	if err != nil {
		return err
	}
	defer trial.stop()
	output, err := trial.runToEnd(ctx, line)
	if err != nil {
		return err
	}
	lines := slices.Collect(bytes.Lines(output))
	onlyClosingText := !suspected && !slices.ContainsFunc(lines[1:], json.Valid)
	if len(lines) == 1 || onlyClosingText {
		return nil
	}
	return outOfStep("for one record", output)
}

// exchange sends a question to the running program, and returns its only response.
func (p *program) exchange(ctx context.Context, line []byte) ([]byte, error) {
	began := time.Now()
	if err := p.process.ask(ctx, line); err != nil {
		return nil, err
	}
	if p.silence == 0 {
		if err := p.process.sendBrace(ctx); err != nil {
			return nil, err
		}
		if p.process.hasLine() {
			return p.process.takeLine()
		}
		p.silence = firstSilence // it reads ahead after all
	}
	if err := p.process.awaitLine(ctx); err != nil {
		return nil, err
	}
	// If this line is an extra one, the response follows within the time that recent responses took.
	silence := min(max(p.silence, time.Since(began)), mostSilence)
	p.silence = max(silence/2, leastSilence)
	if err := p.process.awaitSilence(ctx, silence); err != nil {
		return nil, err
	}
	return p.process.takeLine()
}

// stop ends the program. The caller holds the lock.
func (p *program) stop() {
	if p.process != nil {
		p.process.stop()
		p.process = nil
	}
}

func (p *program) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
}
