// Package apps describes the applications of a cluster as observed by its proxy, and the faults for them.
//
// The values are the ones of the proxy's HTTP API. [Proxy] is a client for it.
package apps

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

// Proxy is the API of a proxy.
type Proxy struct {
	Address string
	Cluster string // its name, which faults on a cluster in production need
}

// Clients returns the observations of all clients.
func (p Proxy) Clients(ctx context.Context) (r Report, err error) {
	return p.report(ctx, "/v1/clients")
}

func (p Proxy) report(ctx context.Context, path string) (r Report, err error) {
	err = p.call(ctx, http.MethodGet, path, nil, &r)
	if err == nil && r.Format > Format {
		err = fmt.Errorf("this proxy runs a newer version of kdrill (format %d): use that version", r.Format)
	}
	return r, err
}

// Next returns the view after another report. In this report, the proxy leaves out the waits that the last view has.
func (p Proxy) Next(ctx context.Context, last View) (View, error) {
	if last.Address != p.Address {
		last = View{}
	}
	path := "/v1/clients"
	if after := last.after(); !after.IsZero() {
		path += "?after=" + url.QueryEscape(after.Format(time.RFC3339Nano))
	}
	r, err := p.report(ctx, path)
	if err != nil {
		last.Address, last.Problem = p.Address, err.Error()
		return last, err
	}
	next := last.with(r)
	next.Address = p.Address
	return next, nil
}

// Faults returns the active faults.
func (p Proxy) Faults(ctx context.Context) (active []Injection, err error) {
	err = p.call(ctx, http.MethodGet, "/v1/faults", nil, &active)
	return active, err
}

// RecentFaults returns the last 100 faults, also those that are over.
func (p Proxy) RecentFaults(ctx context.Context) (recent []Injection, err error) {
	err = p.call(ctx, http.MethodGet, "/v1/faults?recent=true", nil, &recent)
	return recent, err
}

// Fail begins a fault.
func (p Proxy) Fail(ctx context.Context, f Injection) (Injection, error) {
	err := p.call(ctx, http.MethodPost, "/v1/faults?cluster="+url.QueryEscape(p.Cluster), f, &f)
	return f, err
}

// Admit opens ports for an application, unless it has some, and returns their address. The report of the application begins anew.
func (p Proxy) Admit(ctx context.Context, name string) (a Application, err error) {
	err = p.call(ctx, http.MethodPost, "/v1/applications", Application{Name: name}, &a)
	return a, err
}

// Dismiss closes the ports of an application.
func (p Proxy) Dismiss(ctx context.Context, name string) error {
	return p.call(ctx, http.MethodDelete, "/v1/applications/"+url.PathEscape(name), nil, &Application{})
}

// Heal ends all faults, and returns their number.
func (p Proxy) Heal(ctx context.Context) (int, error) {
	var r struct{ Healed int }
	err := p.call(ctx, http.MethodDelete, "/v1/faults", nil, &r)
	return r.Healed, err
}

// call sends a request, and decodes the response into result.
func (p Proxy) call(ctx context.Context, method, path string, body, result any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://"+p.Address+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("the proxy does not answer: %w", err)
	}
	defer resp.Body.Close()
	const most = 256 << 20
	from := json.NewDecoder(io.LimitReader(resp.Body, most))
	if resp.StatusCode >= http.StatusBadRequest {
		var refusal struct{ Error string }
		if err := from.Decode(&refusal); err != nil || refusal.Error == "" {
			return fmt.Errorf("the proxy answers %s", resp.Status)
		}
		return errors.New(refusal.Error)
	}
	if err := from.Decode(result); err != nil {
		return fmt.Errorf("the proxy sent an unexpected answer: %w", err)
	}
	return nil
}
