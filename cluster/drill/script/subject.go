package script

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"kdrill/cluster"
	"kdrill/internal/strict"
)

// Subject is a client with run and sample: a program of the user that gets marked records, so that a drill can count those that it loses.
type Subject struct {
	Name   string
	Run    string // a command for a shell
	Folder string // in which commands run and files are found; empty for the current one
	Sample string // the file with one record
	Key    string // the key of the sample, or the field that contains it
	Schema string // the file with the schema of the sample's value

	NoRegistry bool   // the value is encoded without the header of a schema registry
	Message    string // of a Protobuf file, for such a value

	Results string // the command that prints what a sink has stored
	Post    string // the URL at which a source accepts records
	Append  string // the file that a source reads

	Port int // of localhost, to which the program always connects; 0 if it takes its address from a variable

	// These are learned from the program's requests if they are empty.
	Input   string
	Outputs []string
	Group   string
	Field   string // that gets the marks

	Timeout time.Duration // how long the program may start, or make no progress; 0 for the defaults
	Late    time.Duration // how long to wait for missing records after the last case; 0 for Timeout, or else the default

	RefuseFor time.Duration // how long the step "wait for retries" keeps refusing a write; 0 for the default
}

// Source reports whether the program gets its records from outside of Kafka.
func (s *Subject) Source() bool { return s.Post != "" || s.Append != "" }

// Sink reports whether the program stores its records outside of Kafka.
func (s *Subject) Sink() bool { return s.Results != "" }

// Commands returns the shell commands and the URL of a drill with a subject, which may contain secrets.
func (d Drill) Commands() []string {
	all := []string{d.Subject.Run, d.Subject.Results, d.Subject.Post}
	for _, c := range d.Cases {
		for _, s := range c.Steps {
			if s.Action.Verb == Command {
				all = append(all, s.Action.Text)
			}
		}
	}
	return all
}

// Instances is the number of processes of a subject that can run at the same time.
const Instances = 2

// Instance returns the number of the process that a word names, such as 2 for billing-2. It is 0 for other words.
func (s *Subject) Instance(word string) int {
	for n := 1; n <= Instances; n++ {
		if word == s.Name+"-"+strconv.Itoa(n) {
			return n
		}
	}
	return 0
}

// Check returns an error if the settings contradict each other. dashes is what precedes their names for the user: nothing, or -- for flags.
func (s *Subject) Check(dashes string) error {
	wrong := func(text string) error { return errors.New(strings.ReplaceAll(text, "--", dashes)) }
	switch {
	case s.Sample == "":
		return wrong("--sample is missing: name a file with one record that the program accepts")
	case s.Post != "" && s.Append != "":
		return wrong("--post and --append exclude each other: a program gets its records in one way")
	case s.Source() && s.Sink():
		return wrong("--results is for a program that reads a topic: leave it out, or leave out --post and --append")
	case s.Source() && (s.Input != "" || s.Group != "" || s.Schema != ""):
		return wrong("--input, --group and --schema are for a program that reads a topic: leave them out, or leave out --post and --append")
	case s.Sink() && len(s.Outputs) > 0:
		return wrong("--outputs and --results exclude each other: the records are counted in one place")
	case s.Timeout < 0:
		return wrong("--timeout must not be negative")
	case s.NoRegistry && s.Schema == "":
		return wrong("--no-registry needs --schema: name the file with the Avro or Protobuf schema")
	case s.Message != "" && !s.NoRegistry:
		return wrong("--message needs --no-registry: with a registry, the sample is the first message of its file")
	case s.RefuseFor < 0:
		return wrong("--refuse-for must not be negative")
	case s.Late < 0:
		return wrong("--late must not be negative")
	case s.Port < 0 || s.Port > math.MaxUint16:
		return wrong("--port must be from 1 to 65535, such as 9092")
	case s.Post == "":
		return nil
	}
	u, err := url.Parse(s.Post)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return wrong("--post needs a URL, such as http://localhost:8080/orders")
	}
	if host := u.Hostname(); host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return fmt.Errorf("%spost: %s is not this computer, on which kdrill starts the program: use localhost", dashes, host)
	}
	return nil
}

// subjectKeys returns the keys of a client that make it a subject.
func (r *reader) subjectKeys(client string) (keys []strict.Field) {
	s := &r.subject
	add := func(key string, read func(*yaml.Node)) {
		keys = append(keys, strict.Key(key, func(n *yaml.Node) {
			if r.inCases {
				r.Wrong(n, "client %s: %s applies to all cases: describe the client at the top of the drill", client, key)
			}
			s.Name = client
			read(n)
		}))
	}
	text := func(key string, to *string) { add(key, func(n *yaml.Node) { *to = r.Text(n, key) }) }
	text("sample", &s.Sample)
	text("key", &s.Key)
	text("schema", &s.Schema)
	text("results", &s.Results)
	text("post", &s.Post)
	text("append", &s.Append)
	text("input", &s.Input)
	text("field", &s.Field)
	text("folder", &s.Folder)
	add("outputs", func(n *yaml.Node) { s.Outputs = r.List(n, "outputs") })
	add("port", func(n *yaml.Node) { s.Port = r.Number(n, "port", 1, math.MaxUint16) })
	text("message", &s.Message)
	add("no-registry", func(n *yaml.Node) { s.NoRegistry = r.Flag(n, "no-registry") })
	add("refuse-for", func(n *yaml.Node) { s.RefuseFor = r.Time(n, "refuse-for") })
	add("late", func(n *yaml.Node) { s.Late = r.Time(n, "late") })
	add("timeout", func(n *yaml.Node) { s.Timeout = r.Time(n, "timeout") })
	return keys
}

// checkSubject returns the subject among the clients of all cases, nil if there is none.
func (r *reader) checkSubject(common *Case) *Subject {
	s := r.subject
	if s.Name == "" {
		return nil
	}
	at, c := r.clients[s.Name], common.Clients[0]
	s.Run, s.Group = c.Run, c.Group
	switch err := s.Check(""); {
	case len(common.Clients) > 1:
		r.Wrong(at, "client %s has a sample, so it must be the only client: remove the others", s.Name)
	case c.Run == "":
		r.Wrong(at, "client %s: sample needs run", s.Name)
	case c.Members > 1 || c.Restart != "" || common.Restart != "":
		r.Wrong(at, "client %s: leave out members and restart: a program with a sample is always restarted, and start %[1]s-2 adds a process", s.Name)
	case err != nil:
		r.Wrong(at, "client %s: %v", s.Name, err)
	}
	return &s
}

// suits checks that the drill has the program that a step needs.
func (r *reader) suits(step Step, s *Subject) {
	at, a := &yaml.Node{Line: step.Line}, step.Action
	switch {
	case s == nil && a.Verb != "":
		r.Wrong(at, "%s: this step needs a client with run and sample: kdrill check --save writes an example", step.Text)
	case s == nil:
	case s.Source() && (a.Extra != "" || slices.Contains([]Verb{AddPartition, DeleteRecords, HoldCommits, AwaitCommit, AwaitEarlyCommit, AwaitRebalance}, a.Verb)):
		r.Wrong(at, "%s: %s reads no topic: remove this step", step.Text, s.Name)
	case !slices.ContainsFunc(step.Nodes, func(w string) bool { return s.Instance(w) > 0 }):
	case len(step.Nodes) > 1 || !slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Start}, step.Fault):
		r.Wrong(at, "%s: a program with a sample can be killed, stopped and started, one process in each step", step.Text)
	}
}
