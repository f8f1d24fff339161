package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kdrill/admin/apps"
)

// A program with the arguments "try BOOTSTRAP TASK NAME..." carries out a task once for each name, all at the same time. The name is the client id, the
// group and the transactional id. It prints "NAME ok", or "NAME error TEXT" with the first error that its library reports.
//
// A writer writes a record to the topic tried. A reader reads each partition of the topic feed, continues for two seconds, and commits.

// tasks are the tasks, with the requests that get errors in them.
var tasks = []struct {
	name     string
	requests []string
}{
	{"write", []string{"produce", "init-producer-id"}},
	{"transaction", []string{"produce", "init-producer-id", "add-partitions-to-txn", "end-txn"}},
	{"classic", []string{"fetch", "join-group", "sync-group", "heartbeat", "offset-commit"}},
	{"consumer", []string{"consumer-group-heartbeat", "offset-commit"}},
	{"share", []string{"fetch", "share-group-heartbeat"}},
}

// misunderstood matches what libraries and programs print if a response cannot be parsed, has an error that no broker sends, or leaves the client stuck.
var misunderstood = regexp.MustCompile(`PROTOERR|PROTOUFLOW|Bad message format|underflow|SchemaException|IllegalStateException|NullPointer|Unexpected error|Unhandled error|enough data|ERR_[0-9]+|stuck`)

// testResponses returns each error once to a client of each library, and prints what is wrong.
func testResponses(ctx context.Context, built string, port int, clients []library) (err error) {
	s, err := startStage(ctx, built, port, "--mode", "kraft")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.end()) }()
	if err := errors.Join(s.create(ctx, feed), s.create(ctx, "tried")); err != nil {
		return err
	}
	feeding, stopFeeding := context.WithCancel(ctx)
	defer stopFeeding()
	if _, err := feeder(feeding, s.brokers); err != nil {
		return err
	}
	fmt.Println("| library | task | request | error | result |\n| --- | --- | --- | --- | --- |")
	var summary []string
	for _, l := range clients {
		if !slices.Contains([]string{"java 3", "java 4", "librdkafka", "franz-go"}, l.name) {
			continue
		}
		counts := map[string]int{}
		for _, t := range tasks {
			for _, request := range t.requests {
				if t.name == "share" && l.name == "java 3" { // it has a preview with another protocol
					continue
				}
				if err := s.try(ctx, l, t.name, request, counts); err != nil {
					return err
				}
			}
		}
		summary = append(summary, fmt.Sprintf("%s: %d recovered, %d reported, %d not requested, %d misunderstood", l.name, counts["recovered"], counts["reported"], counts["not requested"], counts["MISUNDERSTOOD"]))
		if counts["MISUNDERSTOOD"] > 0 {
			err = errors.New("some responses were misunderstood")
		}
	}
	fmt.Printf("\n%s\n", strings.Join(summary, "\n"))
	return err
}

// try returns each error for a request once, each to another client, and counts the results.
func (s *stage) try(ctx context.Context, l library, task, request string, counts map[string]int) error {
	proxy := apps.Proxy{Address: s.proxy}
	var names []string
	for _, e := range apps.Errors(request) {
		name := strings.Join([]string{application{library: l}.topic(), task, request, e}, ".")
		if _, err := proxy.Fail(ctx, apps.Injection{Request: request, Client: name, Error: e, Times: 1}); err != nil {
			return err
		}
		names = append(names, name)
	}
	folder, err := l.folder()
	if err != nil {
		return err
	}
	program := command(ctx, slices.Concat(l.words(l.command, folder, s.built), []string{"try", s.proxy, task}, names)...)
	var logged bytes.Buffer
	program.Stderr = &logged
	out, err := program.Output()
	if err != nil {
		return fmt.Errorf("%s, %s: %w\n%s", l.name, task, err, logged.String())
	}
	report, err := proxy.Clients(ctx)
	if err != nil {
		return err
	}
	for _, f := range report.Faults {
		verdict, text := judgeResponse(f, report, string(out), logged.String())
		counts[verdict]++
		fmt.Printf("| %s | %s | %s | %s | %s |\n", l.name, task, request, f.Error, strings.TrimSpace(verdict+" "+strings.ReplaceAll(text, "|", "/")))
	}
	_, err = proxy.Heal(ctx)
	return err
}

// judgeResponse returns what a client did with the error of a fault.
func judgeResponse(f apps.Injection, report apps.Report, out, logged string) (verdict, text string) {
	result := "stuck without a result"
	for line := range strings.Lines(out) {
		if rest, ok := strings.CutPrefix(line, f.Client+" "); ok {
			result = strings.TrimSpace(rest)
		}
	}
	for line := range strings.Lines(logged) {
		if strings.Contains(line, f.Client+"#") && misunderstood.MatchString(line) { // librdkafka logs what it cannot parse, and repeats the request
			return "MISUNDERSTOOD", strings.TrimSpace(line)
		}
	}
	for _, c := range report.Clients {
		for name := range c.Errors {
			if c.Client == f.Client && name != f.Error && strings.Contains(name, "SESSION") {
				return "MISUNDERSTOOD", "the session broke: " + name
			}
		}
	}
	switch {
	case misunderstood.MatchString(result):
		return "MISUNDERSTOOD", result
	case f.Hits == 0:
		return "not requested", ""
	case result == "ok":
		return "recovered", ""
	}
	return "reported", strings.TrimPrefix(result, "error ")
}
