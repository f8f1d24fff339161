package supervise

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

var errServerClosed = http.ErrServerClosed

// server returns the HTTP server of the API. It sends JSON over a Unix socket; lists have one object per line.
//
//	GET  /v1/status                 the status; with ?follow=1 again at every change and every second
//	GET  /v1/events                 the timeline; ?from=N starts at event N, ?from=-N returns the last N; ?follow=1 waits for new events
//	POST /v1/events                 records an event
//	POST /v1/recording              keeps the supervisor running, so that the recording has no gaps
//	POST /v1/up                     starts every node that does not run
//	POST /v1/down                   stops everything, and responds when all nodes have ended; ?purge=1 if the files will be deleted then
//	POST /v1/heal                   undoes the faults of all nodes, or of those in {"nodes": [names]}
//	POST /v1/nodes                  adds a broker, a node with {"role": "registry"}, or with {"name": "reader", "client": {settings}} a measuring client
//	DELETE /v1/nodes/{name}         removes a client that does not run, or with {"retires": true} a broker
//	POST /v1/nodes/{name}/{verb}    carries out a verb such as kill,
//	                                with {"extent": {"peers": [names], "delay": nanoseconds, …}}, see [cluster.Extent];
//	                                restart and start take {"change": {…}}, see [cluster.Change]
//	PUT  /v1/nodes/{name}/rate      changes the rate of a test client to {"rate": N}
//	GET  /v1/nodes/{name}/log       the last lines of the log as text; ?lines=N, ?follow=1
//	GET  /debug/pprof/              profiles of the supervisor itself
//
// The response to a failed request is {"error": "one sentence"}. Its status is 503 if the supervisor is about to end.
func (s *Supervisor) server(ctx context.Context) *http.Server {
	mux := http.NewServeMux()
	handle := func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s.requests.count(1)
			defer s.requests.count(-1)
			var err error
			bug := background.Contain("a request to the supervisor", func() { err = h(w, r) })
			if err = cmp.Or(bug, err); err != nil {
				s.refuse(w, err)
			}
		})
	}
	handle("GET /v1/status", s.getStatus)
	handle("GET /v1/events", s.getEvents)
	handle("POST /v1/events", s.postEvent)
	handle("POST /v1/recording", func(w http.ResponseWriter, r *http.Request) error {
		return s.replyStatus(w, s.ask(r.Context(), func() error { return s.keepRecording(true) }))
	})
	handle("POST /v1/up", func(w http.ResponseWriter, r *http.Request) error { return s.replyStatus(w, s.ask(r.Context(), s.up)) })
	handle("POST /v1/down", s.postDown)
	handle("POST /v1/heal", s.postHeal)
	handle("POST /v1/nodes", s.postNode)
	handle("DELETE /v1/nodes/{name}", s.changeNode(s.remove))
	handle("POST /v1/nodes/{name}/{verb}", s.postVerb)
	handle("PUT /v1/nodes/{name}/rate", s.changeNode(s.setRate))
	handle("GET /v1/nodes/{name}/log", s.getLog)
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	return &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: 5 * time.Second,
		BaseContext:       func(net.Listener) context.Context { return ctx },
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelWarn),
	}
}

// requests counts the open requests to the API, to find out when it is idle.
type requests struct {
	mu   sync.Mutex
	open int
	last time.Time // when the last one began or ended
}

func (r *requests) count(n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open, r.last = r.open+n, time.Now()
}

// quietFor returns the time since the last request.
func (r *requests) quietFor() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open > 0 {
		return 0
	}
	return time.Since(r.last)
}

// httpError is an error with an HTTP status.
type httpError struct {
	status int
	error
}

func (s *Supervisor) refuse(w http.ResponseWriter, err error) {
	status := http.StatusConflict
	if errors.Is(err, cluster.ErrClosing) || errors.Is(err, errEnded) {
		status = http.StatusServiceUnavailable
	}
	if a, ok := errors.AsType[httpError](err); ok {
		status = a.status
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(cluster.Problem{Error: err.Error()})
}

// replyStatus sends the cluster's status if err is nil, and returns err.
func (s *Supervisor) replyStatus(w http.ResponseWriter, err error) error {
	if err != nil {
		return err
	}
	return writeJSON(w, s.currentStatus())
}

func writeJSON(w http.ResponseWriter, value any) error {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(value) // fails only if the client has disconnected
	return nil
}

// currentStatus returns the status with the current memory and CPU time of the processes.
func (s *Supervisor) currentStatus() cluster.Status {
	status, _ := s.view.get()
	status.Spans = nil // they may be large, and commands read their file
	return s.measure(status)
}

func (s *Supervisor) measure(status cluster.Status) cluster.Status {
	var pids []int
	for _, n := range status.Nodes {
		if n.PID != 0 && !n.IsRemote() {
			pids = append(pids, n.PID)
		}
	}
	vitals := s.host.Look(pids...)
	for i := range status.Nodes {
		if n := &status.Nodes[i]; !n.IsRemote() {
			v := vitals[n.PID]
			n.RSS, n.CPU = v.RSS, v.CPU
		}
	}
	status.At = time.Now()
	return status
}

func wantsFollow(r *http.Request) bool {
	follow, _ := strconv.ParseBool(r.FormValue("follow"))
	return follow
}

// number reads a whole number from the query.
func number(r *http.Request, name string, fallback int) (int, error) {
	text := r.FormValue(name)
	if text == "" {
		return fallback, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0, httpError{http.StatusBadRequest, fmt.Errorf("%s=%s is not a whole number", name, text)}
	}
	return n, nil
}

const measureEvery = time.Second

func (s *Supervisor) getStatus(w http.ResponseWriter, r *http.Request) error {
	if !wantsFollow(r) {
		s.lookedAt(r.Context())
		s.tracked(r.Context())
		if r.FormValue("spans") == "" {
			return writeJSON(w, s.currentStatus())
		}
		status, _ := s.view.get()
		return writeJSON(w, s.measure(status))
	}
	out := newLines(w)
	for {
		status, outdated := s.view.get()
		if err := out.write(s.measure(status)); err != nil {
			return nil
		}
		select {
		case <-outdated:
		case <-time.After(sleep.InStep(measureEvery)):
		case <-s.ended:
			return nil
		case <-r.Context().Done():
			return nil
		}
	}
}

func (s *Supervisor) getEvents(w http.ResponseWriter, r *http.Request) error {
	from, err := number(r, "from", 0)
	if err != nil {
		return err
	}
	out := newLines(w)
	events := cluster.ReadTimeline(filepath.Join(s.dir, cluster.TimelineFile), from)
	if wantsFollow(r) {
		events = s.Events(r.Context(), from)
	}
	for e, err := range events {
		if err != nil {
			s.log.Error("cannot read the timeline", "err", err)
			return nil
		}
		if err := out.write(e); err != nil {
			return nil
		}
	}
	return nil
}

func (s *Supervisor) postEvent(w http.ResponseWriter, r *http.Request) error {
	var e admin.Event
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 64<<10)).Decode(&e); err != nil || e.Kind() == "" {
		return httpError{http.StatusBadRequest, errors.New("an event is a JSON object with at least a kind")}
	}
	err := s.ask(r.Context(), func() error { s.record(e); return nil })
	if err != nil {
		return err
	}
	return writeJSON(w, struct{}{})
}

// maxBody is the largest size of a request. The environment of a client can have megabytes.
const maxBody = 16 << 20

func readRequest(w http.ResponseWriter, r *http.Request) (cluster.Request, error) {
	var a cluster.Request
	err := readBody(w, r, &a)
	a.By = cmp.Or(a.By, unknownSender)
	return a, err
}

// unknownSender is the value of By for requests without one.
const unknownSender = "API"

// readBody decodes the body of a request. The body may be empty.
func readBody(w http.ResponseWriter, r *http.Request, body any) error {
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(body)
	if err != nil && !errors.Is(err, io.EOF) {
		return httpError{http.StatusBadRequest, fmt.Errorf(`body: want {"by": "name"}: %w`, err)}
	}
	return nil
}

func (s *Supervisor) postVerb(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	o := cluster.Order{Verb: cluster.Verb(r.PathValue("verb")), Nodes: []string{name}}
	if err := readBody(w, r, &o); err != nil {
		return err
	}
	o.By = cmp.Or(o.By, unknownSender)
	var remote *member
	var addresses []string
	err := s.ask(r.Context(), func() error {
		if _, err := s.spec.Node(name); err != nil {
			return httpError{http.StatusNotFound, err}
		}
		m := s.member(name)
		if m.IsRemote() {
			remote = m
			return nil
		}
		addresses = s.addresses(m)
		return s.do(m, o)
	})
	switch {
	case remote != nil && o.EmptyDisk:
		err = cluster.NoDisk(name)
	case remote != nil && o.Changes():
		err = cluster.CannotChange(name)
	case remote != nil:
		err = s.reach(r.Context(), remote, o)
	case err == nil && o.Verb == cluster.Hang:
		err = s.silence(r.Context(), name, addresses)
	}
	return s.replyStatus(w, err)
}

func (s *Supervisor) postNode(w http.ResponseWriter, r *http.Request) error {
	a, err := readRequest(w, r)
	if err != nil {
		return err
	}
	var name string
	err = s.ask(r.Context(), func() (err error) { name, err = s.add(a); return err })
	if err != nil {
		return err
	}
	status := s.currentStatus()
	n, _ := status.Node(name)
	return writeJSON(w, n)
}

// changeNode returns the handler for a change of the node in the path.
func (s *Supervisor) changeNode(change func(*member, cluster.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		a, err := readRequest(w, r)
		if err != nil {
			return err
		}
		return s.replyStatus(w, s.ask(r.Context(), func() error {
			m := s.member(r.PathValue("name"))
			if m == nil {
				return httpError{http.StatusNotFound, fmt.Errorf("no node %q", r.PathValue("name"))}
			}
			return change(m, a)
		}))
	}
}

// postDown responds when everything is down. The cluster goes down even if the client disconnects.
func (s *Supervisor) postDown(w http.ResponseWriter, r *http.Request) error {
	result := make(chan error, 1)
	purge := r.FormValue("purge") == "1"
	if err := s.ask(r.Context(), func() error { s.purging = s.purging || purge; s.goDown(result); return nil }); err != nil {
		return err
	}
	select {
	case err := <-result:
		return s.replyStatus(w, err)
	case <-s.ended:
		select {
		case err := <-result:
			return s.replyStatus(w, err)
		default:
			return errEnded
		}
	}
}

func (s *Supervisor) getLog(w http.ResponseWriter, r *http.Request) error {
	lines, err := number(r, "lines", -1)
	if err != nil {
		return err
	}
	name := r.PathValue("name")
	known := s.Status()
	if _, ok := known.Node(name); !ok {
		return httpError{http.StatusNotFound, fmt.Errorf("no node %q", name)}
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	flush := http.NewResponseController(w)
	for line, err := range s.Log(r.Context(), name, lines, wantsFollow(r)) {
		if err != nil {
			return err
		}
		if _, err := io.WriteString(w, line+"\n"); err != nil {
			return nil
		}
		if wantsFollow(r) {
			_ = flush.Flush()
		}
	}
	return nil
}

// lines writes JSON objects one per line, and flushes each.
type lines struct {
	encoder *json.Encoder
	flush   *http.ResponseController
}

func newLines(w http.ResponseWriter) lines {
	w.Header().Set("Content-Type", "application/x-ndjson")
	return lines{encoder: json.NewEncoder(w), flush: http.NewResponseController(w)}
}

func (l lines) write(value any) error {
	if err := l.encoder.Encode(value); err != nil {
		return err
	}
	return l.flush.Flush()
}
