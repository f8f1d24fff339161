package route

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// program runs ssh or kubectl, and starts it again after its end. It listens on a Unix socket in a private folder, because a port on loopback would let
// other users of the computer into the tunnel.
type program struct {
	tunnel *tunnel
	// command returns the command line. Without ask, the program has no terminal.
	command func(socket string, ask bool) []string

	mu      sync.Mutex
	current *process
	closed  bool
	failed  *Error // why the last process ended
	ended   time.Time
}

// process is one run of a program.
type process struct {
	socket       string
	stop         func()
	ready, ended chan struct{}

	mu    sync.Mutex
	lines []line // the end of its standard error
}

type line struct {
	at   time.Time
	text string
}

// supervised runs the arguments after the first, which is the folder of the socket. If file descriptor 3 ends without a line, kdrill has died, and the
// program must end too. ctrl+c is for kdrill, which may still need the tunnel.
const supervised = `trap '' INT; folder=$1; shift
(trap '' HUP; read line <&3 || kill $$; rm -rf "$folder") >/dev/null 2>&1 &
exec "$@" 3<&-`

// restartPause is the time between the end of a program and its next start.
const restartPause = time.Second

// await returns the process when it listens. It starts one if necessary. Only the first one may ask questions: later, a console may own the terminal.
func (p *program) await(ctx context.Context, ask bool) (*process, error) {
	p.mu.Lock()
	if p.current == nil && !p.closed && time.Since(p.ended) > restartPause {
		if err := p.start(ask && p.ended.IsZero()); err != nil {
			p.failed, p.ended = err, time.Now()
		}
	}
	run, failed := p.current, p.failed
	p.mu.Unlock()
	if run == nil {
		return nil, cmp.Or(failed, p.tunnel.failure("is closed"))
	}
	select {
	case <-run.ready:
		return run, nil
	default:
	}
	select {
	case <-run.ready:
		return run, nil
	case <-run.ended:
		return nil, p.endedSince(time.Time{})
	case <-ctx.Done():
		return nil, cmp.Or(failed, p.tunnel.failure("is not open yet"))
	}
}

// connect opens a connection to the socket of the program.
func (p *program) connect(ctx context.Context) (net.Conn, *process, error) {
	run, err := p.await(ctx, false)
	if err != nil {
		return nil, nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", run.socket)
	if err != nil && ctx.Err() == nil {
		return nil, nil, p.vanished(run)
	}
	return conn, run, err
}

// vanished returns the failure of a process that has closed its socket.
func (p *program) vanished(run *process) error {
	select {
	case <-run.ended:
		return p.endedSince(time.Time{})
	case <-time.After(restartPause):
		run.stop() // a program that cleans the temporary folder has removed the socket
		return p.tunnel.failure("has lost its socket")
	}
}

func (p *program) start(ask bool) *Error {
	base := os.TempDir()
	if len(base) > 60 || strings.ContainsAny(base, ":[]\\%$") { // the path of a socket is short, and ssh interprets these characters
		base = "/tmp"
	}
	folder, err := os.MkdirTemp(base, "kdrill-tunnel-")
	if err != nil {
		return &Error{p.tunnel.name, "has no folder for its socket (" + err.Error() + ")", "set TMPDIR"}
	}
	run := &process{socket: filepath.Join(folder, "socket"), ready: make(chan struct{}), ended: make(chan struct{})}
	words := p.command(run.socket, ask)
	c := exec.Command("/bin/sh", append([]string{"-c", supervised, "kdrill-tunnel", folder}, words...)...)
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: !ask} // a jump host would otherwise ask for a passphrase in the middle of the console
	watched, alive, err := os.Pipe()
	output, stderr, failed := os.Pipe()
	defer watched.Close()
	defer stderr.Close()
	c.Stderr, c.ExtraFiles = stderr, []*os.File{watched}
	problem := &Error{p.tunnel.name, "needs " + words[0] + ", which is not in the PATH", "install " + words[0]}
	if _, missing := exec.LookPath(words[0]); missing != nil {
		err = missing
	} else if err = errors.Join(err, failed); err == nil {
		if err = c.Start(); err != nil {
			problem = p.tunnel.failure("cannot start (" + err.Error() + ")")
		}
	}
	if err != nil {
		alive.Close()
		output.Close()
		os.Remove(folder)
		return problem
	}
	read := make(chan struct{})
	go func() { defer close(read); run.read(output) }()
	go run.watch()
	run.stop = func() {
		_ = c.Process.Signal(syscall.SIGTERM) // ssh then restores the terminal, and ends its jump hosts
		time.AfterFunc(time.Second, func() { _ = c.Process.Kill() })
	}
	p.current = run
	go func() {
		err := c.Wait()
		_, _ = alive.WriteString("\n")
		alive.Close()
		os.RemoveAll(folder)
		_ = output.SetReadDeadline(time.Now().Add(100 * time.Millisecond)) // a child may keep it open
		<-read
		output.Close()
		p.finish(run, err)
	}()
	return nil
}

// finish records the end of a process.
func (p *program) finish(run *process, err error) {
	reason := "without a message"
	if err != nil {
		reason = err.Error()
	}
	for _, text := range run.since(time.Time{}) {
		if !strings.HasPrefix(text, "channel ") && !strings.HasPrefix(text, "Warning: ") { // these concern single connections, or known_hosts
			reason = strings.TrimSuffix(text, ".")
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failed = p.tunnel.failure("cannot be opened (" + reason + ")")
	select {
	case <-run.ready:
		p.failed = &Error{p.tunnel.name, "has ended (" + reason + ")", "kdrill opens it again"}
	default:
	}
	p.current, p.ended = nil, time.Now()
	close(run.ended)
}

// endedSince returns the reason if a process has ended after a time. p may be nil.
func (p *program) endedSince(t time.Time) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended.After(t) {
		return p.failed
	}
	return nil
}

// replace ends the process, if there is one, and waits for that. p may be nil.
func (p *program) replace() {
	if p == nil {
		return
	}
	p.mu.Lock()
	run := p.current
	p.mu.Unlock()
	if run != nil {
		run.stop()
		<-run.ended
	}
}

func (p *program) close() {
	if p != nil {
		p.mu.Lock()
		p.closed = true
		p.mu.Unlock()
		p.replace()
	}
}

// watch closes ready when the socket accepts connections.
func (r *process) watch() {
	for tick := time.Tick(10 * time.Millisecond); ; {
		select {
		case <-r.ended:
			return
		case <-tick:
			if conn, err := net.Dial("unix", r.socket); err == nil {
				conn.Close()
				close(r.ready)
				return
			}
		}
	}
}

func (r *process) read(output *os.File) {
	const kept, longest = 32, 300
	for in := bufio.NewReader(output); ; {
		text, _, err := in.ReadLine()
		if err != nil {
			return
		}
		if text := strings.TrimSpace(string(text[:min(len(text), longest)])); text != "" {
			r.mu.Lock()
			r.lines = append(r.lines[max(0, len(r.lines)-kept):], line{time.Now(), text})
			r.mu.Unlock()
		}
	}
}

// since returns the lines that the process has printed after a time.
func (r *process) since(t time.Time) (texts []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.lines {
		if l.at.After(t) {
			texts = append(texts, l.text)
		}
	}
	return slices.Compact(texts)
}
