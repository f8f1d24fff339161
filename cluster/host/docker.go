package host

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"kdrill/cluster/host/remote"
	"kdrill/internal/background"
	"kdrill/internal/lazy"
)

// container is a container that the user's docker command manages. Podman's docker command works, too.
//
// The first process of a container ignores signals from inside the container, so faults use docker kill and docker pause. Docker never restarts a
// container after docker kill, whatever its restart policy is (daemon/kill.go of github.com/moby/moby cancels the restart). So a process on this
// machine restarts it.
type container struct{ Place }

func docker(p Place) Managed { return container{p} }

var (
	containerName = lazy.Regexp(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	contextName   = lazy.Regexp(`^[A-Za-z0-9_][A-Za-z0-9_.@:/+-]*$`)
)

func (c container) Valid() error {
	if !containerName().MatchString(c.Docker) {
		return fmt.Errorf("docker: %q is not the name of a container: docker ps lists the names", c.Docker)
	}
	return validContext(c.Context)
}

func validContext(name string) error {
	if name != "" && !contextName().MatchString(name) {
		return fmt.Errorf("context: %q is not the name of a context", name)
	}
	return nil
}

func (c container) Terms() Terms {
	return Terms{
		Host: strings.Join(c.shownCommand(), " "), Address: c.Docker, Name: c.Docker, Log: c.line("logs"),
		Keeper: "docker", Reviver: "a process on this machine",
	}
}

// DockerContext returns the context that docker had when this process first asked, so that "docker context use" cannot move a running
// process. It is empty with Podman.
var DockerContext = sync.OnceValue(func() string {
	out, err := remote.Run(context.Background(), "docker", "context", "inspect", "--format", "{{.Name}}")
	if name := strings.TrimSpace(string(out)); err == nil && contextName().MatchString(name) {
		return name
	}
	return ""
})

// command returns a docker command line to run.
func (c container) command(words ...string) []string {
	if c.Context == "" {
		c.Context = DockerContext()
	}
	return c.shownCommand(words...)
}

// shownCommand returns a docker command line for messages.
func (c container) shownCommand(words ...string) []string {
	if c.Context != "" {
		words = append([]string{"--context", c.Context}, words...)
	}
	return append([]string{"docker"}, words...)
}

func (c container) line(verb string) string { return strings.Join(c.shownCommand(verb, c.Docker), " ") }

// dockerVerbs has the docker commands whose names differ from kdrill's verbs.
var dockerVerbs = map[string]string{"resume": "unpause"}

func dockerVerb(verb string) string {
	if other := dockerVerbs[verb]; other != "" {
		return other
	}
	return verb
}

func (c container) Line(verb string) string { return c.line(dockerVerb(verb)) }

func (c container) inside() remote.Container {
	return remote.Container{Name: c.Docker, Exec: c.command("exec", "-i", c.Docker)}
}

// inspected is the output of docker inspect for a container.
type inspected struct {
	ID    string
	State struct {
		Status    string
		PID       int // on the host of the Docker engine
		ExitCode  int
		StartedAt time.Time
	}
	Config     struct{ Labels map[string]string }
	HostConfig struct {
		AutoRemove    bool
		NetworkMode   string
		RestartPolicy struct{ Name string }
	}
	NetworkSettings struct {
		Ports map[string][]struct{ HostPort string } // 2181/tcp
	}
}

func (c container) run(ctx context.Context, words ...string) ([]byte, error) {
	return remote.Run(ctx, c.command(words...)...)
}

// ErrNoContainer is the error if the container does not exist.
var ErrNoContainer = errors.New("there is no container")

func (c container) inspect(ctx context.Context) (i inspected, err error) {
	out, err := c.run(ctx, "container", "inspect", c.Docker) // with --format "{{json .}}", Docker prints an object and Podman 4.3 an array
	if err != nil && strings.Contains(strings.ToLower(err.Error()), "no such container") {
		err = fmt.Errorf("%w %s", ErrNoContainer, c.Docker)
	}
	if err == nil {
		var all [1]inspected
		err = json.Unmarshal(out, &all)
		i = all[0]
	}
	return i, err
}

func (i inspected) process() Process {
	if i.State.PID == 0 {
		return Process{}
	}
	return Process{PID: i.State.PID, Identity: fmt.Sprintf("%.12s/%d", i.ID, i.State.StartedAt.UnixNano())}
}

func (i inspected) paused() bool { return i.State.Status == "paused" }

func (i inspected) report() Report {
	r := Report{Process: i.process(), Returning: i.State.Status == "restarting"}
	r.Vital.Halted = i.paused()
	if !r.Process.IsZero() {
		r.Age = max(0, time.Since(i.State.StartedAt))
	} else if !i.State.StartedAt.IsZero() {
		r.Exit = exitOfContainer(i.State.ExitCode)
		r.Failed = !r.Exit.Orderly() || r.Exit.Signal != 0
	}
	return r
}

func (c container) look(ctx context.Context) Report {
	i, err := c.inspect(ctx)
	if err != nil {
		return Report{Err: err}
	}
	return i.report()
}

func (c container) Watch(ctx context.Context) iter.Seq[Report] { return watch(ctx, c.inside, c.look) }

func (c container) Log(ctx context.Context, lines int, follow bool) iter.Seq2[string, error] {
	return containerLog(ctx, follow, func(since time.Time) []string {
		words := []string{"logs", "--timestamps"}
		if follow {
			words = append(words, "--follow")
		}
		if !since.IsZero() {
			words = append(words, "--since", since.Format(time.RFC3339Nano))
		} else if lines >= 0 {
			words = append(words, "--tail", strconv.Itoa(lines))
		}
		return c.command(append(words, c.Docker)...)
	})
}

// Hold uses a lock file in the container, which all users of the Docker engine see. A container that does not run needs no lock, because no fault can
// affect it.
func (c container) Hold(ctx context.Context, name string) (r Report, release func(), err error) {
	i, err := c.inspect(ctx)
	if r = i.report(); err == nil && !r.Process.IsZero() && !r.Vital.Halted {
		return hold(ctx, c.inside(), name, r)
	}
	return r, func() {}, err
}

// prove returns an error if the container runs another node. It cannot check a container that is paused or not running.
func (c container) prove(ctx context.Context, i inspected, proof Proof) error {
	if i.process().IsZero() || i.paused() {
		return nil
	}
	f, err := c.inside().Identify(ctx)
	if err != nil {
		return err
	}
	return proof.Check(f)
}

func (c container) Prepare(ctx context.Context, verb string, was Process, proof Proof, revive time.Duration) (PreparedFault, error) {
	i, err := c.inspect(ctx)
	ends := verb == "kill" || verb == "stop"
	switch {
	case err != nil:
		return nil, err
	case i.process() != was:
		return nil, fmt.Errorf("its process is now %d instead of %d: %w", i.State.PID, was.PID, ErrChanged)
	case ends && i.HostConfig.AutoRemove:
		return nil, errors.New(removed)
	}
	if err := c.prove(ctx, i, proof); err != nil {
		return nil, fmt.Errorf("%s: %w", c.Docker, err)
	}
	s := dockerFault{container: c, id: i.ID, verb: verb, was: was, serves: !was.IsZero() && !i.paused()}
	if s.alarm, err = alarmFor(i.ID); err == nil && (ends || verb == "pause") {
		err = s.alarm.set(revive, c.command(), i.ID)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot prepare its restart: %w", err)
	}
	return s, nil
}

const removed = "the container was started with --rm, so Docker deletes it when it stops: use pause or restart"

// engine returns the name of the context and the address of the Docker engine. Both are empty with Podman.
func (c container) engine(ctx context.Context) (name, address string) {
	words := []string{"context", "inspect", "--format", "{{.Name}} {{.Endpoints.docker.Host}}"}
	if c.Context != "" {
		words = append(words, c.Context)
	}
	out, _ := c.run(ctx, words...)
	name, address, _ = strings.Cut(strings.TrimSpace(string(out)), " ")
	return name, address
}

// dockerFault is the [PreparedFault] of a container.
type dockerFault struct {
	container
	id     string // the complete id, so that the fault never affects another container with the same name
	verb   string
	was    Process
	serves bool // it was neither paused nor stopped before the fault
	alarm  alarm
}

// Close cancels the automatic restart, unless an earlier fault still needs it.
func (s dockerFault) Close() error {
	if !s.serves {
		return nil
	}
	return s.alarm.cancel()
}

// shown is how long to wait for a stop or restart. Docker completes it in any case.
const shown = 2 * time.Second

func (s dockerFault) Do() (Report, error) {
	ctx, stop := context.WithTimeout(context.Background(), remote.ActTime)
	defer stop()
	i, err := s.inspect(ctx)
	if now := i.process(); err == nil && now != s.was {
		if s.verb == "start" && !now.IsZero() { // its alarm has just started it
			return i.report(), nil
		}
		err = fmt.Errorf("its process is now %d instead of %d: %w", now.PID, s.was.PID, ErrChanged)
	}
	if err != nil {
		return Report{}, errors.Join(err, s.Close())
	}
	if s.verb == "start" || s.verb == "restart" || s.verb == "resume" {
		_ = s.alarm.cancel()
	}
	if s.verb == "resume" && !i.paused() { // it was resumed in the meantime
		return i.report(), nil
	}
	ended := make(chan error, 1)
	background.Go(func() {
		_, err := remote.Finish(s.command(dockerVerb(s.verb), s.id)...)
		ended <- err
	})
	limit := remote.ActTime
	if s.verb == "stop" || s.verb == "restart" {
		limit = shown
	}
	select {
	case err = <-ended:
	case <-time.After(limit):
		if limit == remote.ActTime {
			err = ErrUnanswered
		}
	}
	if err != nil && !errors.Is(err, ErrUnanswered) {
		return Report{}, errors.Join(err, s.Close())
	}
	r := s.look(ctx)
	r.Ending = r.Process == s.was && limit == shown
	return r, errors.Join(err, r.Err)
}

func (c container) Examine(ctx context.Context, proof Proof) (Examination, error) {
	i, err := c.inspect(ctx)
	if err != nil {
		return Examination{}, err
	}
	e := Examination{PID: i.State.PID}
	if p := i.HostConfig.RestartPolicy.Name; p != "" && p != "no" {
		e.Returns = "restart=" + p
	}
	switch err := c.prove(ctx, i, proof); {
	case err != nil:
		e.Wrong = append(e.Wrong, err.Error())
	case i.paused():
		e.Wrong = append(e.Wrong, "it is paused, so kdrill cannot check which node it is: resume it")
	case i.process().IsZero():
		e.Wrong = append(e.Wrong, "it does not run, so kdrill cannot check which node it is: start it")
	}
	if a, err := alarmFor(i.ID); err != nil || a.writable() != nil {
		e.Wrong = append(e.Wrong, errors.Join(err, a.writable()).Error())
	}
	if i.HostConfig.AutoRemove {
		e.Limits = append(e.Limits, "not for kill and stop: "+removed)
	}
	for _, err := range c.Log(ctx, 1, false) {
		if e.Silent = err != nil; e.Silent {
			e.Limits = append(e.Limits, "cannot read its log: "+err.Error())
		}
	}
	if _, address := c.engine(ctx); address != "" && !strings.HasPrefix(address, "unix:") && !strings.HasPrefix(address, "npipe:") {
		e.Limits = append(e.Limits, "only this machine can restart it after a fault, and must be able to reach "+address+" then")
	}
	return e, nil
}

// compose finds the containers of a Docker Compose project by their labels.
var compose = Finder{Flag: "compose", Of: "PROJECT", Help: "the running Docker Compose project", Find: func(ctx context.Context, project string) ([]Found, error) {
	var c container
	name, address := c.engine(ctx)
	if name != "default" { // the context named default depends on environment variables
		c.Context = name
	}
	const label = "com.docker.compose.project"
	out, err := c.run(ctx, "ps", "--filter", "label="+label+"="+project, "--format", "{{.Names}}")
	if err != nil {
		return nil, err
	}
	names := strings.Fields(string(out))
	if len(names) == 0 {
		out, _ := c.run(ctx, "ps", "--filter", "label="+label, "--format", "{{.Names}}") // Podman's ps has no function for one label
		var others []string
		for c.Docker = range strings.FieldsSeq(string(out)) {
			if i, err := c.inspect(ctx); err == nil {
				others = append(others, i.Config.Labels[label])
			}
		}
		slices.Sort(others)
		return nil, fmt.Errorf("no container of Compose project %s is running; running projects: %s", project, cmp.Or(strings.Join(slices.Compact(others), ", "), "none"))
	}
	return nodesIn(names, func(name string) (Found, error) {
		c := c
		c.Docker = name
		i, err := c.inspect(ctx)
		if err != nil {
			return Found{}, err
		}
		f := Found{Place: c.Place, Published: map[string]string{}, Faults: []string{"kill", "stop", "pause", "restart"}}
		if i.HostConfig.AutoRemove {
			f.Faults = []string{"pause", "restart"}
		}
		host := Loopback
		if u, err := url.Parse(address); err == nil && u.Hostname() != "" {
			host = u.Hostname()
		}
		if i.HostConfig.NetworkMode == "host" {
			f.Host = host
		}
		for port, outside := range i.NetworkSettings.Ports {
			if inside, tcp := strings.CutSuffix(port, "/tcp"); tcp && len(outside) > 0 {
				f.Published[inside] = net.JoinHostPort(host, outside[0].HostPort)
			}
		}
		f.Facts, err = c.inside().Identify(ctx)
		return f, err
	})
}}

// alarm restores a container after a fault. It is a process on this machine that waits, and then resumes or starts the container. It survives kdrill
// and the terminal. The file contains the token of the newest alarm; all others do nothing.
type alarm struct{ file, token string }

func alarmFor(id string) (alarm, error) {
	home, err := os.UserHomeDir()
	return alarm{filepath.Join(home, ".kdrill", fmt.Sprintf("docker-%.12s", id)), rand.Text()}, err
}

func (a alarm) writable() error { return os.MkdirAll(filepath.Dir(a.file), 0o700) }

// reviveScript tries for an hour, because the Docker engine may be unreachable.
const reviveScript = `left=$1 file=$2 token=$3 id=$4 tries=0
shift 4
armed() { read -r now <"$file" && [ "$now" = "$token" ]; }
while armed && [ "$left" -gt 0 ]; do sleep 1; left=$((left - 1)); done
while armed && [ $tries -lt 360 ]; do
  "$@" unpause "$id"
  if "$@" start "$id"; then rm -f "$file"; else sleep 10; fi
  tries=$((tries + 1))
done`

// set starts the process. docker is the command line that selects the engine.
func (a alarm) set(after time.Duration, docker []string, id string) error {
	if err := a.writable(); err != nil {
		return err
	}
	if err := os.WriteFile(a.file, []byte(a.token+"\n"), 0o600); err != nil {
		return err
	}
	words := append([]string{"-c", reviveScript, "kdrill", strconv.Itoa(int(after.Seconds())), a.file, a.token, id}, docker...)
	command := exec.Command("sh", words...)
	command.Env = remote.Command(context.Background(), "sh").Env
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := command.Start(); err != nil {
		return err
	}
	background.Go(func() { _ = command.Wait() })
	return nil
}

// cancel removes the file, which ends the process.
func (a alarm) cancel() error {
	if err := os.Remove(a.file); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
