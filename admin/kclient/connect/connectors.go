package connect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"kdrill/internal/lazy"
	"kdrill/internal/sleep"
)

// The states of connectors and tasks that kdrill distinguishes.
const (
	Running    = "RUNNING"
	Paused     = "PAUSED"
	Stopped    = "STOPPED"
	Failed     = "FAILED"
	Unassigned = "UNASSIGNED"
	Restarting = "RESTARTING"
)

// Connector is a connector with its tasks.
type Connector struct {
	Name   string            `json:"name"`
	Type   string            `json:"type"` // source or sink
	Class  string            `json:"class"`
	State  string            `json:"state"`           // empty if it is unknown
	Worker string            `json:"worker"`          // host:port
	Trace  string            `json:"trace,omitempty"` // of its failure
	Tasks  []Task            `json:"tasks"`
	Config map[string]string `json:"config"` // without secrets
}

// Task is a part of a connector's work.
type Task struct {
	ID     int    `json:"id"`
	State  string `json:"state"`
	Worker string `json:"worker"`
	Trace  string `json:"trace,omitempty"`
}

// wrapper matches the messages that Kafka Connect and Debezium put around any error.
var wrapper = lazy.Regexp(`Tolerance exceeded in error handler|(?i:unrecoverable exception)|exception occurred in the change event producer`)

// Reason returns the innermost cause in a stack trace, followed by the outermost message that adds something to it.
func Reason(trace string) string {
	var causes []string
	for i, line := range strings.Split(trace, "\n") {
		if line, caused := strings.CutPrefix(line, "Caused by: "); caused || i == 0 {
			causes = append(causes, strings.TrimRight(line, ": \r"))
		}
	}
	root := causes[len(causes)-1]
	for _, outer := range causes {
		if _, message, ok := strings.Cut(outer, ": "); ok && !strings.Contains(outer, root) && !strings.Contains(root, message) && !wrapper().MatchString(message) {
			return withoutPackage(root) + " (" + message + ")"
		}
	}
	return withoutPackage(root)
}

func withoutPackage(exception string) string {
	if class, _, _ := strings.Cut(exception, ": "); !strings.Contains(class, " ") {
		return exception[strings.LastIndexByte(class, '.')+1:]
	}
	return exception
}

// status is the state of a connector or a task in an answer.
type status struct {
	ID     int    `json:"id"`
	State  string `json:"state"`
	Worker string `json:"worker_id"`
	Trace  string `json:"trace"`
}

// expanded is a connector in an answer.
type expanded struct {
	Status struct {
		Connector status   `json:"connector"`
		Tasks     []status `json:"tasks"`
	} `json:"status"`
	Info struct {
		Config map[string]string `json:"config"`
		Type   string            `json:"type"`
	} `json:"info"`
}

// connector converts an answer. No secret leaves it.
func (c *Client) connector(ctx context.Context, name string, e expanded) (Connector, error) {
	secrets, err := c.secrets(ctx, e.Info.Config)
	if err != nil {
		return Connector{}, err
	}
	is := e.Status.Connector
	found := Connector{
		Name: name, Type: e.Info.Type, Class: e.Info.Config[classSetting], State: is.State, Worker: is.Worker,
		Trace: secrets.hide(is.Trace), Config: secrets.hideAll(e.Info.Config), Tasks: []Task{},
	}
	for _, t := range e.Status.Tasks {
		t.Trace = secrets.hide(t.Trace)
		found.Tasks = append(found.Tasks, Task(t))
	}
	slices.SortFunc(found.Tasks, func(a, b Task) int { return a.ID - b.ID })
	return found, nil
}

// Connectors returns all connectors by name.
func (c *Client) Connectors(ctx context.Context) ([]Connector, error) {
	var names []string
	if err := c.do(ctx, http.MethodGet, "/connectors", nil, &names); err != nil {
		return nil, err
	}
	var found map[string]expanded
	if err := c.do(ctx, http.MethodGet, "/connectors?expand=status&expand=info", nil, &found); err != nil {
		return nil, err
	}
	slices.Sort(names)
	all := make([]Connector, len(names))
	for i, name := range names {
		var err error
		if all[i], err = c.connector(ctx, name, found[name]); err != nil { // a new connector has no state yet
			return nil, err
		}
	}
	return all, nil
}

// Connector returns one connector.
func (c *Client) Connector(ctx context.Context, name string) (Connector, error) {
	var e expanded
	if err := c.do(ctx, http.MethodGet, at(name), nil, &e.Info); err != nil {
		return Connector{}, missing(name, err)
	}
	if err := c.do(ctx, http.MethodGet, at(name)+"/status", nil, &e.Status); err != nil && !IsMissing(err) {
		return Connector{}, err
	}
	return c.connector(ctx, name, e)
}

func at(name string) string { return "/connectors/" + url.PathEscape(name) }

func missing(name string, err error) error {
	if IsMissing(err) {
		return fmt.Errorf("there is no connector %s: %w", name, err)
	}
	return err
}

// Turn changes the state of a connector to Running, Paused or Stopped.
func (c *Client) Turn(ctx context.Context, name, state string) error {
	verb := map[string]string{Running: "/resume", Paused: "/pause", Stopped: "/stop"}[state]
	err := c.do(ctx, http.MethodPut, at(name)+verb, nil, nil)
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.unknownPath() {
		return errors.New("the worker cannot stop connectors: this needs Kafka 3.5 or later; pause it instead")
	}
	return missing(name, err)
}

// Delete deletes a connector.
func (c *Client) Delete(ctx context.Context, name string) error {
	return missing(name, c.do(ctx, http.MethodDelete, at(name), nil, nil))
}

const (
	settleTime = 8 * time.Second // how long Await waits
	glance     = 300 * time.Millisecond
)

// Await returns a connector as soon as it is as expected, or after a few seconds as it is then.
func (c *Client) Await(ctx context.Context, name string, expected func(Connector) bool) (now Connector, err error) {
	until := time.Now().Add(settleTime)
	for {
		if err := sleep.For(ctx, glance); err != nil {
			return now, err
		}
		now, err = c.Connector(ctx, name)
		if err != nil || expected(now) || time.Now().After(until) {
			return now, err
		}
	}
}
