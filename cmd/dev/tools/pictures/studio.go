package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync/atomic"
	"time"

	"github.com/creack/pty"

	"kdrill/tui/testkit/screen"
)

// The size of the terminal. A picture of this width fits a page on GitHub without being scaled.
const cols, rows = 110, 30

// studio runs kdrill and collects pictures. The first error cancels ctx, after which all methods do nothing.
type studio struct {
	ctx      context.Context
	fail     context.CancelCauseFunc
	home     string
	cluster  string // of the commands, empty for the default one
	keys     *os.File
	screen   *screen.Screen
	caption  atomic.Value // the string below a recording
	pictures map[string]string

	closeConsole func() // ends the latest console
}

// shoot plays a story, and writes its pictures to folder if all of them were made.
func shoot(ctx context.Context, folder string, story func(*studio)) (err error) {
	home, err := os.MkdirTemp("", "kdrill")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	if out, err := exec.CommandContext(ctx, "go", "build", "-o", filepath.Join(home, "kdrill"), ".").CombinedOutput(); err != nil {
		return fmt.Errorf("build kdrill in the current folder: %w: %s", err, out)
	}
	s := &studio{home: home, screen: screen.New(cols, rows), pictures: map[string]string{}}
	s.ctx, s.fail = context.WithCancelCause(ctx)
	defer func() {
		s.fail(nil)
		if out, failed := s.command(context.WithoutCancel(ctx), "down", "--purge", "--yes").CombinedOutput(); failed != nil {
			err = errors.Join(err, fmt.Errorf("kdrill down: %w: %s", failed, out))
		}
	}()
	story(s)
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for name, svg := range s.pictures {
		if err := os.WriteFile(filepath.Join(folder, name+".svg"), []byte(svg), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// command returns a command of kdrill that uses none of the user's clusters and settings.
func (s *studio) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, filepath.Join(s.home, "kdrill"), args...)
	c.Dir = s.home
	c.Env = []string{"HOME=" + s.home, "PATH=" + os.Getenv("PATH"), "TZ=UTC", "LANG=C.UTF-8", "TERM=xterm-256color", "COLORTERM=truecolor"}
	if s.cluster != "" {
		c.Args = append(c.Args, "--cluster", s.cluster)
	}
	return c
}

// removeCluster returns to the default cluster.
func (s *studio) removeCluster() {
	if out, err := s.command(context.WithoutCancel(s.ctx), "down", "--purge", "--yes").CombinedOutput(); err != nil {
		s.fail(fmt.Errorf("kdrill down: %w: %s", err, out))
	}
	s.cluster = ""
}

// run runs a command of kdrill and returns its output.
func (s *studio) run(args ...string) string {
	out, err := s.command(s.ctx, args...).CombinedOutput()
	if err != nil {
		s.fail(fmt.Errorf("kdrill %s: %w: %s", args, err, out))
	}
	return string(out)
}

func (s *studio) openConsole() { s.open(s.command(s.ctx, "--theme", "dark")) }

// openElsewhere continues in the console of a user who has no local cluster.
func (s *studio) openElsewhere(args ...string) {
	console := s.command(s.ctx)
	console.Args = append([]string{console.Path, "--theme", "dark"}, args...)
	console.Env = append(console.Env, "HOME="+filepath.Join(s.home, "elsewhere"))
	s.screen = screen.New(cols, rows)
	s.open(console)
}

func (s *studio) open(console *exec.Cmd) {
	var err error
	if s.keys, err = pty.StartWithSize(console, &pty.Winsize{Cols: cols, Rows: rows}); err != nil {
		s.fail(err)
		return
	}
	go io.Copy(s.screen, s.keys)
	shown, isClosing, ended := s.screen, new(atomic.Bool), make(chan struct{})
	go func() {
		defer close(ended)
		if err := console.Wait(); !isClosing.Load() {
			s.fail(fmt.Errorf("the console has ended (%v):\n%s", err, shown))
		}
	}()
	s.closeConsole = func() {
		isClosing.Store(true)
		_ = console.Process.Kill() // it fails only if the console has already ended
		<-ended
	}
}

// startAgain replaces the default cluster with a new one, and opens a new console on it.
func (s *studio) startAgain() {
	if s.ctx.Err() != nil {
		return
	}
	s.closeConsole()
	s.removeCluster()
	s.run("up")
	s.screen = screen.New(cols, rows)
	s.openConsole()
	s.await(`healthy`)
}

// press presses keys, and waits until the screen matches a regular expression.
func (s *studio) press(keys, wanted string) {
	if _, err := s.keys.WriteString(keys); err != nil {
		s.fail(err)
	}
	s.await(wanted)
}

// await waits until the screen matches a regular expression.
func (s *studio) await(wanted string) {
	pattern, deadline := regexp.MustCompile(wanted), time.After(time.Minute)
	for more := s.screen.More(); s.ctx.Err() == nil && !pattern.MatchString(s.screen.String()); more = s.screen.More() {
		select {
		case <-more:
		case <-s.ctx.Done():
		case <-deadline:
			s.fail(fmt.Errorf("the console does not show %q:\n%s", wanted, s.screen))
		}
	}
}

// hold gives viewers time to read, or the charts time to fill.
func (s *studio) hold(d time.Duration) {
	select {
	case <-time.After(d):
	case <-s.ctx.Done():
	}
}

var absolutePath = regexp.MustCompile(`\s/\w+/`)

// frame returns the screen as soon as the console has finished drawing it.
func (s *studio) frame() frame {
	for drawing := true; drawing; {
		select {
		case <-s.screen.More():
		case <-time.After(10 * time.Millisecond):
			drawing = false
		}
	}
	f := frame{at: time.Now(), lines: s.screen.Lines()}
	if text := s.screen.String(); absolutePath.MatchString(text) {
		s.fail(fmt.Errorf("the screen shows a path of this computer:\n%s", text))
	}
	return f
}

// picture saves the current screen.
func (s *studio) picture(name string) { s.pictures[name] = draw([]frame{s.frame()}, 0) }

// record saves the screens of a scene as an animation in real time.
func (s *studio) record(name string, scene func()) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		scene()
	}()
	var frames []frame
	for tick := time.Tick(200 * time.Millisecond); ; {
		select {
		case <-tick:
			f := s.frame()
			f.caption, _ = s.caption.Load().(string)
			frames = append(frames, f)
		case <-ended:
			if len(frames) > 0 {
				s.pictures[name] = draw(frames, time.Since(frames[0].at))
			}
			return
		}
	}
}
