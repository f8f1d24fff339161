package proxy

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/waits"
)

// report describes all clients, with the waits that ended after a time.
func (c *clients) report(now, after time.Time) []apps.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]apps.Client, 0, len(c.all))
	for _, v := range c.all {
		all = append(all, v.report(now, after))
	}
	slices.SortFunc(all, compareClients)
	return all
}

// latest is the number of steps in a report, besides those of waits.
const latest = 20

func (c *client) report(now, after time.Time) apps.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := apps.Client{
		Identity: c.Identity, Groups: sorted(c.groups), Writes: topicsOf(c.produced), Reads: topicsOf(c.fetched),
		Written: c.written, Twice: c.twice, Read: c.read, Connections: c.connections, Lost: c.lost, Since: c.since, Seen: c.seen, LastRecord: c.lastRecord,
		Errors: maps.Clone(c.errors), Unread: c.unread, Waits: []waits.Wait{}, Stalls: []waits.Wait{}, Steps: append([]waits.Step{}, c.steps[max(0, len(c.steps)-latest):]...),
	}
	r.WriteP99 = float64(c.latency.p99(now).Microseconds()) / 1000
	for _, s := range c.stalls {
		if s.End().After(after) {
			r.Stalls = append(r.Stalls, s)
		}
	}
	if len(c.groups) == 1 && len(c.fetched) > 0 {
		again, skipped := c.again, c.skipped
		if r.Again = &again; !c.shares {
			r.Skipped = &skipped
		}
	}
	ended := c.ended(now)
	if ended {
		now = c.seen
	}
	add := func(does string, at waits.Partition, from time.Time) {
		s := waits.Wait{Does: does, Partition: at, From: from, Seconds: now.Sub(from).Seconds(), Steps: c.between(from, now), Unfinished: ended}
		switch {
		case now.Sub(from) < noticeable:
		case !ended:
			r.Waits = append(r.Waits, s)
		case now.After(after):
			r.Stalls = append(r.Stalls, s)
		}
	}
	for at, w := range c.produced {
		if !w.from.IsZero() && (w.pending > 0 || w.tried.After(w.from)) {
			add("write", at, w.from)
		}
	}
	waiting := map[waits.Partition]time.Time{}
	for at, w := range c.fetched {
		if !w.from.IsZero() {
			waiting[at] = w.from
		}
	}
	for _, s := range c.sessions {
		for _, at := range c.overdue(s, now) {
			if _, known := waiting[at]; !known {
				waiting[at] = s.asked
			}
		}
	}
	for at, from := range waiting {
		add("read", at, from)
	}
	slices.SortFunc(r.Waits, func(a, b waits.Wait) int { return a.From.Compare(b.From) })
	return r
}

// sorted returns the names in a set, sorted and never nil.
func sorted[V any](set map[string]V) []string {
	names := slices.AppendSeq([]string{}, maps.Keys(set))
	slices.Sort(names)
	return names
}

// answer serves one HTTP request, and closes the connection.
func (p *Proxy) answer(conn net.Conn, from io.Reader) {
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	status, body := p.serve(conn, from)
	response := http.Response{
		StatusCode: status, ProtoMajor: 1, ProtoMinor: 1, Close: true, ContentLength: int64(len(body)),
		Header: http.Header{"Content-Type": {"application/json"}, "Cache-Control": {"no-store"}, "X-Content-Type-Options": {"nosniff"}},
		Body:   io.NopCloser(strings.NewReader(body)),
	}
	_ = response.Write(conn)
}

// mostHTTP limits the size of an HTTP request, with its header.
const mostHTTP = 64 << 10

// serve reads a request, and returns the response.
func (p *Proxy) serve(conn net.Conn, from io.Reader) (status int, body string) {
	request, err := http.ReadRequest(bufio.NewReader(io.LimitReader(from, mostHTTP)))
	if err != nil {
		return problem(http.StatusBadRequest, "the request is not valid HTTP, or larger than %d bytes", mostHTTP)
	}
	defer request.Body.Close() // reads the rest: unread data would reset the connection before the client has the response
	if err := p.permit(conn); err != nil {
		return problem(http.StatusForbidden, "%v", err)
	}
	return p.page(request)
}

// problem returns a response with an error.
func problem(status int, format string, args ...any) (int, string) {
	text, _ := json.Marshal(map[string]string{"error": fmt.Sprintf(format, args...)})
	return status, string(text) + "\n"
}

func (p *Proxy) page(r *http.Request) (status int, body string) {
	host, _, err := net.SplitHostPort(r.Host)
	if err != nil {
		host = strings.Trim(r.Host, "[]")
	}
	// A browser must not let other sites read this under a host name that resolves to this machine.
	if net.ParseIP(host) == nil && host != "localhost" {
		return problem(http.StatusForbidden, "use localhost or an IP address instead of %q", host)
	}
	answer := func(status int, value any) (int, string) {
		text, err := json.MarshalIndent(value, "", "  ")
		if err != nil {
			return problem(http.StatusInternalServerError, "%v", err)
		}
		return status, string(text) + "\n"
	}
	switch r.Method + " " + r.URL.Path {
	case "GET /v1/clients":
		after, now := time.Time{}, time.Now()
		if text := r.URL.Query().Get("after"); text != "" {
			var err error
			if after, err = time.Parse(time.RFC3339, text); err != nil {
				return problem(http.StatusBadRequest, "after=%s is not a time such as %s", text, now.UTC().Format(time.RFC3339))
			}
		}
		return answer(http.StatusOK, apps.Report{Format: apps.Format, Since: p.since, At: now, Brokers: p.brokerIDs(), Clients: p.clients.report(now, after), Faults: p.faults.active(), Hit: p.faults.hitApplications(), Direct: p.direct(now, !after.IsZero()), Forgotten: int(p.clients.forgotten.Load())})
	case "GET /v1/faults":
		return answer(http.StatusOK, p.faults.active())
	case "DELETE /v1/faults":
		return answer(http.StatusOK, map[string]int{"healed": p.faults.heal()})
	case "POST /v1/faults":
		if p.confirm != "" && r.URL.Query().Get("cluster") != p.confirm {
			return problem(http.StatusForbidden, "cluster %s is in production or read-only: to cause a fault for its applications, POST to /v1/faults?cluster=%s", p.confirm, url.QueryEscape(p.confirm))
		}
		var fields map[string]json.RawMessage
		if status, err := read(r, &fields); err != nil {
			return problem(status, "the fault cannot be read: %v", err)
		}
		flags, err := apps.FlagsOf(fields)
		if err != nil {
			return problem(http.StatusBadRequest, "the fault cannot be read: %v", err)
		}
		f, err := flags.Posted()
		if err == nil {
			f, err = p.faults.add(p.ctx, f)
		}
		if err != nil {
			return problem(http.StatusUnprocessableEntity, "%v", err)
		}
		return answer(http.StatusCreated, f)
	case "POST /v1/applications":
		var a apps.Application
		if status, err := read(r, &a); err != nil {
			return problem(status, "the application cannot be read: %v", err)
		}
		a, err := p.admit(a)
		if err != nil {
			return problem(http.StatusUnprocessableEntity, "%v", err)
		}
		return answer(http.StatusCreated, a)
	}
	if name, ok := strings.CutPrefix(r.URL.Path, "/v1/applications/"); ok && r.Method == http.MethodDelete {
		p.dismiss(name)
		return answer(http.StatusOK, apps.Application{Name: name})
	}
	return problem(http.StatusNotFound, "there is no %s %s: use GET /v1/clients, POST /v1/applications, DELETE /v1/applications/NAME, or GET, POST and DELETE /v1/faults", r.Method, r.URL.Path)
}

// read decodes the body of a request. It returns the status for an error.
func read(r *http.Request, value any) (status int, err error) {
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != "application/json" { // a browser does not let other sites send this type without permission
		return http.StatusUnsupportedMediaType, errors.New("it needs the header Content-Type: application/json")
	}
	body := json.NewDecoder(r.Body)
	body.DisallowUnknownFields()
	return http.StatusBadRequest, body.Decode(value)
}

// errorOf returns the first error code in a response, 0 if there is none.
func errorOf(response kmsg.Response) int16 { return firstError(reflect.ValueOf(response)) }

func firstError(v reflect.Value) int16 {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return firstError(v.Elem())
		}
	case reflect.Slice:
		for i := 0; v.Type().Elem().Kind() == reflect.Struct && i < v.Len(); i++ {
			if code := firstError(v.Index(i)); code != 0 {
				return code
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if f.Name == "ErrorCode" && v.Field(i).Int() != 0 {
				return int16(v.Field(i).Int())
			}
			if f.IsExported() && f.Name != "ErrorCode" {
				if code := firstError(v.Field(i)); code != 0 {
					return code
				}
			}
		}
	}
	return 0
}
