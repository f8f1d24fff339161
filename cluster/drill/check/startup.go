package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"syscall"
	"time"

	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/secret"
	"kdrill/internal/sleep"
	"kdrill/node/proxy"
)

// Unclear is the error for a program whose records cannot be followed.
type Unclear struct {
	Why    string   // with what to do
	Output []string // the last lines that the program has printed
}

func (e Unclear) Error() string { return "cannot tell: " + e.Why }

func (g *program) unclear(format string, args ...any) error {
	return Unclear{fmt.Sprintf(format, args...), g.log.lastLines()}
}

// sourceOf returns the URL or the file of a source, without a password.
func sourceOf(s *script.Subject) string { return cmp.Or(s.Append, secret.Hide(plain.URLs(s.Post))) }

// isListening reports whether the port of a URL accepts connections.
func isListening(address string) bool {
	u, _ := url.Parse(address) // it was checked
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), u.Scheme)), time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// unreachableBroker matches what client libraries print when they cannot reach a broker.
var unreachableBroker = lazy.Regexp(`(?i)NoBrokersAvailable|run out of available brokers|no resolvable bootstrap|` +
	`(kafka|broker|bootstrap|node -1|:9092).*(refused|could not be established|failed to resolve|no such host|ENOTFOUND)|` +
	`(refused|ENOTFOUND).*(kafka|broker|:9092)`)

// firstStart watches the program until it can get records, and finds its input.
type firstStart struct {
	state   *state
	program *program
	proxy   proxy.Embedded
}

func (f firstStart) run(ctx context.Context) error {
	s, subject := f.state, f.state.subject
	if subject.Post != "" && isListening(subject.Post) {
		const text = "another process already listens at %s: stop it, because kdrill starts %s itself"
		return f.program.unclear(text, sourceOf(subject), subject.Name)
	}
	if subject.Input != "" { // a program that subscribes to a pattern never names it
		f.program.cluster.createTopics(ctx, subject.Input)
	}
	f.program.cluster.createTopics(ctx, subject.Outputs...)
	if err := f.program.start(ctx, f.program.first()); err != nil {
		return err
	}
	p := s.mainProcess()
	if err := f.awaitReadiness(ctx, p); err != nil {
		return err
	}
	s.update(func() { s.pace.startup = time.Since(p.started) })
	if subject.Source() {
		return nil
	}
	return f.findInput(ctx)
}

// awaitReadiness waits until the program reads a topic or accepts records.
func (f firstStart) awaitReadiness(ctx context.Context, p *process) error {
	const searchInterval = 2 * time.Second // for another address
	s := f.state
	lastSearch := time.Now()
	for {
		connected := s.holds(func() bool { return !p.lastRequest.IsZero() })
		switch {
		case !p.runs():
			return f.explainExit(p, connected)
		case f.isReady(p, connected):
			return nil
		case s.holds(func() bool { return s.startTakesTooLong(p) }):
			return f.explainTimeout(p, connected)
		case !connected && time.Since(lastSearch) > searchInterval:
			lastSearch = time.Now()
			if f.connectsDirectly(p) || f.cannotFindKdrill() {
				return f.program.unclear("%s seems to use another address than kdrill's: %s", s.subject.Name, adviseOnAddress(s.subject))
			}
		}
		if err := sleep.For(ctx, poll); err != nil {
			return err
		}
	}
}

func (f firstStart) isReady(p *process, connected bool) bool {
	const lazyConnect = 3 * time.Second // a source may connect only with its first record
	switch subject := f.state.subject; {
	case subject.Post != "":
		return isListening(subject.Post)
	case subject.Append != "":
		return connected || time.Since(p.started) > lazyConnect
	}
	return len(read(f.state, f.state.possibleInputs)) > 0
}

func (s *state) startTakesTooLong(p *process) bool {
	took := time.Since(p.started)
	onlyWrites := len(s.history.Writers) > 0 && len(s.history.Groups) == 0 && s.subject.Timeout == 0
	return took > s.pace.startLimit() || onlyWrites && took > 10*time.Second
}

// cannotFindKdrill reports whether it is pointless to wait for a connection. A program with fixed addresses often has several, of which
// kdrill serves one. Clients try them in random order, so a refused connection is no evidence then.
func (f firstStart) cannotFindKdrill() bool { return f.state.subject.Port == 0 && f.missesBroker() }

func (f firstStart) missesBroker() bool {
	return unreachableBroker().Match(f.program.log.tail(16 << 10))
}

// connectsDirectly reports whether a process is connected to a broker without the proxy.
func (f firstStart) connectsDirectly(p *process) bool {
	for _, direct := range f.proxy.Direct() {
		if group, err := syscall.Getpgid(direct.PID); err == nil && group == p.PID {
			return true
		}
	}
	return false
}

func (f firstStart) explainExit(p *process, connected bool) error {
	name := f.state.subject.Name
	if !connected && f.missesBroker() {
		const text = "%s exited with %s, and seems to use another address than kdrill's: %s"
		return f.program.unclear(text, name, p.exit, adviseOnAddress(f.state.subject))
	}
	advice := cmp.Or(read(f.state, f.state.adviseOnMissingTopics), "it must keep running")
	return f.program.unclear("%s exited with %s before it got a record: %s", name, p.exit, advice)
}

// adviseOnMissingTopics returns advice for a program that may have missed a topic, and nothing for others.
func (s *state) adviseOnMissingTopics() string {
	if !s.traffic.listsAllTopics || len(s.history.Writers) > 0 {
		return ""
	}
	flags := "--input and --outputs"
	switch {
	case s.subject.Source():
		flags = "--outputs"
	case s.subject.Sink():
		flags = "--input"
	}
	return "it asked for the list of all topics; if it missed one, name it with " + flags + ", so that kdrill creates it"
}

func (f firstStart) explainTimeout(p *process, connected bool) error {
	subject := f.state.subject
	took := human.Age(time.Since(p.started))
	switch topics := read(f.state, f.state.readTopics); {
	case subject.Post != "":
		const text = "%s did not listen at %s within %s: correct --post, or allow more time with --timeout"
		return f.program.unclear(text, subject.Name, sourceOf(subject), took)
	case !connected:
		return f.program.unclear("%s did not connect within %s, the limit of --timeout: %s", subject.Name, took, adviseOnAddress(subject))
	case len(topics) > 0:
		const text = "%s read only %s within %s: name the topic of the sample with --input"
		return f.program.unclear(text, subject.Name, human.And(topics), took)
	}
	const text = "%s read no topic within %s: if it is still starting, allow more time with --timeout; " +
		"otherwise name its topic with --input, or its source of records with --post or --append"
	return f.program.unclear(text, subject.Name, took)
}

func (s *state) readTopics() []string { return slices.Sorted(maps.Keys(s.mainProcess().firstOffsets)) }

func (s *state) possibleInputs() []string {
	if s.subject.Input != "" {
		return slices.DeleteFunc(s.readTopics(), func(topic string) bool { return topic != s.subject.Input })
	}
	return inputCandidates(s.readTopics(), s.history.Writers)
}

// findInput waits until the program fetches all partitions of its input. One that starts at the latest offset would miss earlier records.
func (f firstStart) findInput(ctx context.Context) error {
	s := f.state
	topics := read(s, s.possibleInputs)
	input := topics[0]
	described, err := f.program.cluster.admin.ListTopics(ctx, input)
	if err != nil {
		return err
	}
	began := time.Now()
	grace := 3*time.Second + s.currentPace().startup
	limit := grace // it may have assigned itself some partitions
	if s.holds(func() bool { return len(s.history.Groups) > 0 }) {
		limit = s.currentPace().startLimit()
	}
	var partitions []int32
	err = f.program.awaitAtMost(ctx, limit, func() bool {
		topics = s.possibleInputs()
		partitions = slices.Sorted(maps.Keys(s.mainProcess().firstOffsets[input]))
		if len(topics) > 1 && time.Since(began) > grace { // more partitions would not decide between the topics
			return true
		}
		awaitsGroup := s.history.Stage != nil && s.subject.Group != "" && !slices.Contains(s.history.Groups, s.subject.Group)
		return len(partitions) >= len(described[input].Partitions) && !awaitsGroup
	})
	switch {
	case err != nil:
		return err
	case len(topics) > 1:
		return f.program.unclear("%s reads %s: name the topic of the sample with --input", s.subject.Name, human.And(topics))
	case len(partitions) == 0:
		return f.program.unclear("%s exited before it got a record: it must keep running", s.subject.Name)
	}
	s.update(func() {
		s.input = input
		s.partitions = partitions
	})
	return nil
}
