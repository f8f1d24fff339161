package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"kdrill/admin/apps/library"
	"kdrill/internal/sleep"
)

// report is the part of the output of kdrill check that the suite needs.
type report struct {
	Problem string
	Ended   time.Time
	Check   struct{ Software string }
	Cases   []struct {
		Name    string
		Verdict string
		Began   time.Time
	}
	Findings []finding
}

type finding struct {
	Case    string `json:"case"`
	Kind    string `json:"kind"`
	Records int    `json:"records"`
	Fails   bool   `json:"fails"`
}

// result is a check whose losses the counter has confirmed.
type result struct {
	Version  string    `json:"version"`
	Records  int       `json:"records"`
	Held     int       `json:"held"`  // cases
	Cases    int       `json:"cases"` // also those that were not tested
	Findings []finding `json:"findings,omitempty"`
}

// measure checks a member in a folder, while the counter reads its records.
func (m member) measure(ctx context.Context, kdrill, folder string, environment []string) (result, error) {
	c := exec.CommandContext(ctx, kdrill, m.arguments()...)
	var out, progress bytes.Buffer
	c.Dir = folder
	c.Env = append(slices.Clone(environment), "XDG_STATE_HOME="+folder, "XDG_CONFIG_HOME="+folder)
	c.Stdout = &out
	c.Stderr = &progress
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
	if err := errors.Join(os.WriteFile(filepath.Join(folder, "orders.log"), nil, 0o600), c.Start()); err != nil {
		return result{}, err
	}
	counting, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		_ = c.Wait() // the report has the verdict
		stop()
	}()
	counted := newCounter()
	brokers, err := awaitBrokers(counting, c)
	if err == nil {
		err = counted.follow(counting, brokers, folder, func() error { return os.WriteFile(filepath.Join(folder, "ready"), nil, 0o600) })
	}
	if err != nil {
		_ = c.Cancel() // it may have ended
	}
	<-counting.Done()
	if ctx.Err() != nil {
		return result{}, ctx.Err()
	}
	var r report
	err = errors.Join(err, os.WriteFile(filepath.Join(folder, "report.json"), out.Bytes(), 0o600), json.Unmarshal(out.Bytes(), &r))
	if err != nil {
		return result{}, fmt.Errorf("%w\n%s", err, &progress)
	}
	return m.confirm(r, counted)
}

func (m member) arguments() []string {
	sample, _ := filepath.Abs("programs/order.json") // prepare has reported the error
	arguments := []string{"check", "-o", "json", "--sample", sample, "--field", "id"}
	if m.readsFile {
		arguments = append(arguments, "--append", "orders.log")
	} else {
		arguments = append(arguments, "--input", "orders")
	}
	if m.writesFile {
		arguments = append(arguments, "--results", "cat invoices.log")
	}
	return append(arguments, "--", "sh", "-c", "until test -e ready; do sleep 0.05; done; exec "+m.start)
}

// awaitBrokers returns the brokers of a running check, as soon as all of them serve.
func awaitBrokers(ctx context.Context, check *exec.Cmd) ([]string, error) {
	type node struct{ State string }
	for {
		ps := exec.CommandContext(ctx, check.Path, "ps", "-o", "json", "--cluster", fmt.Sprint("check-", check.Process.Pid))
		ps.Env = check.Env
		out, _ := ps.Output() // it fails until the cluster exists
		var status struct {
			Bootstrap []string
			Nodes     []node
		}
		exists := json.Unmarshal(out, &status) == nil && len(status.Bootstrap) > 0
		if exists && !slices.ContainsFunc(status.Nodes, func(n node) bool { return n.State != "serving" }) {
			return status.Bootstrap, nil
		}
		if err := sleep.For(ctx, 200*time.Millisecond); err != nil {
			return nil, err
		}
	}
}

// confirm returns the result of a report, or an error if the counter contradicts it.
func (m member) confirm(r report, counted *counter) (result, error) {
	if r.Problem != "" {
		return result{}, errors.New(r.Problem)
	}
	var wrong []error
	if title := library.Of(r.Check.Software).Title; title != m.library {
		wrong = append(wrong, fmt.Errorf("kdrill took %s for %q", m.library, title))
	}
	confirmed := result{Version: m.version, Records: len(counted.orders), Cases: len(r.Cases)}
	confirmed.Findings = slices.DeleteFunc(r.Findings, func(f finding) bool { return !f.Fails })
	for i, c := range r.Cases {
		until := r.Ended
		if i+1 < len(r.Cases) {
			until = r.Cases[i+1].Began
		}
		if c.Verdict == "held" {
			confirmed.Held++
		}
		missing := counted.missing(c.Began, until, c.Name == "offset-out-of-range")
		lost, stopped := summarize(confirmed.Findings, c.Name)
		if missing < lost || missing > lost && !stopped {
			wrong = append(wrong, fmt.Errorf("%s: kdrill reports %d lost records, but %d are missing", c.Name, lost, missing))
		}
	}
	return confirmed, errors.Join(wrong...)
}

// summarize returns the lost records of a case, and whether the program stopped working, which leaves further records missing.
func summarize(findings []finding, name string) (lost int, stopped bool) {
	for _, f := range findings {
		switch {
		case f.Case != name:
		case f.Kind == "lost":
			lost += f.Records
		case f.Kind == "stalled" || f.Kind == "crash-loop":
			stopped = true
		}
	}
	return lost, stopped
}
