// Package connect is a client for Kafka Connect: it reads the connectors of a Connect cluster and changes them.
//
// Every worker of the cluster answers for all connectors. It forwards changes to the leader, and answers 409 while the
// workers divide the connectors among them; the client repeats such a request for a short time. Changes take effect
// after the answer, so the client can wait for a state.
//
// No secret of a connector leaves the package: configurations, stack traces and errors have [Hidden] in its place.
//
// A Client has no state but its last working URL and the definitions of plugins, and is safe for concurrent use.
package connect

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/security"
	"kdrill/internal/secret"
	"kdrill/internal/sleep"
)

const (
	patience       = 15 * time.Second // for an answer; a worker may wait for the leader
	rebalanceTime  = 10 * time.Second // how long a request is repeated during a rebalance
	rebalancePause = 500 * time.Millisecond
	mostAnswer     = 16 << 20 // bytes
)

// Client asks the workers of a Connect cluster.
type Client struct {
	urls  []security.URL
	token string
	http  *http.Client
	last  atomic.Int32 // the worker that answered last

	mu        sync.Mutex
	passwords map[string][]string // for each class of a plugin, the names of its settings with the type PASSWORD
}

// New returns a client without connecting to a worker. warn is called as in [security.Settings.TLSTo].
func New(s security.Server, warn func(string)) (*Client, error) {
	urls, err := s.URLs("Kafka Connect worker", "http://host:8083")
	if err != nil {
		return nil, err
	}
	return &Client{urls: urls, token: s.Token, http: &http.Client{Transport: s.Transport(warn), Timeout: patience}}, nil
}

// Close closes the idle connections to the workers.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// String returns the URLs of the workers, without logins.
func (c *Client) String() string {
	all := make([]string, len(c.urls))
	for i, u := range c.urls {
		all[i] = u.String()
	}
	return strings.Join(all, ",")
}

// KafkaClusterID returns the id of the Kafka cluster of the worker that answers, or "" if the worker does not report it (KIP-238).
func (c *Client) KafkaClusterID(ctx context.Context) (string, error) {
	var root struct {
		ID string `json:"kafka_cluster_id"`
	}
	err := c.do(ctx, http.MethodGet, "/", nil, &root)
	return root.ID, err
}

// RefusedError is a worker's answer to a request that it did not carry out.
type RefusedError struct {
	Status  int    `json:"-"` // of HTTP
	Message string `json:"message"`
}

// Error implements error.
func (e *RefusedError) Error() string { return cmp.Or(e.Message, http.StatusText(e.Status)) }

// IsMissing reports whether an error means that a connector does not exist.
func IsMissing(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	return ok && refused.Status == http.StatusNotFound && !refused.unknownPath()
}

// unknownPath reports whether a worker does not have the requested function.
func (e *RefusedError) unknownPath() bool {
	return e.Status == http.StatusMethodNotAllowed || e.Status == http.StatusNotFound && strings.HasPrefix(e.Error(), "HTTP 404")
}

// do sends a request to the first worker that answers, and repeats it during a rebalance.
func (c *Client) do(ctx context.Context, method, path string, body, into any) error {
	until := time.Now().Add(rebalanceTime)
	for {
		err := c.anywhere(ctx, method, path, body, into)
		refused, ok := errors.AsType[*RefusedError](err)
		if !ok || refused.Status != http.StatusConflict || time.Now().After(until) {
			return err
		}
		if sleep.For(ctx, rebalancePause) != nil {
			return err
		}
	}
}

// anywhere tries the workers in turn until one accepts the connection and answers.
func (c *Client) anywhere(ctx context.Context, method, path string, body, into any) error {
	first := int(c.last.Load())
	var failed error
	for i := range c.urls {
		at := (first + i) % len(c.urls)
		err := c.ask(ctx, c.urls[at], method, path, body, into)
		if _, refused := errors.AsType[*RefusedError](err); err == nil || refused {
			c.last.Store(int32(at))
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		failed = cmp.Or(failed, err)
	}
	return fmt.Errorf("the Connect worker %s does not answer: %w; start a worker, or set another URL with --connect", c, failed)
}

func (c *Client) ask(ctx context.Context, at security.URL, method, path string, body, into any) error {
	var data io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return err
		}
		data = bytes.NewReader(text)
	}
	path, query, _ := strings.Cut(path, "?")
	target := at.JoinPath(path)
	target.RawQuery = query
	req, err := http.NewRequestWithContext(ctx, method, target.String(), data)
	if err != nil {
		return err
	}
	req.Header.Set("Accept", "application/json")
	req.Header.Set("Content-Type", "application/json")
	if at.Login != nil {
		password, _ := at.Login.Password()
		req.SetBasicAuth(at.Login.Username(), password)
	} else if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return security.Cause(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, mostAnswer))
	if err != nil {
		return security.Cause(err)
	}
	if resp.StatusCode >= http.StatusMultipleChoices {
		return c.refusal(at, path, resp.StatusCode, text)
	}
	if into == nil || len(text) == 0 {
		return nil
	}
	if json.Unmarshal(text, into) != nil {
		return c.stranger(at)
	}
	return nil
}

func (c *Client) refusal(at security.URL, path string, status int, text []byte) error {
	refused := &RefusedError{}
	err := json.Unmarshal(text, refused)
	refused.Status = status
	refused.Message = secret.Hide(refused.Message)
	switch {
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		refused.Message = fmt.Sprintf("Kafka Connect %s refuses this user: the login is connect.basic.auth.user.info in the file of --command-config", at)
	case status == http.StatusBadRequest && (err != nil || strings.Contains(refused.Message, "URI")) && ambiguous.MatchString(path):
		refused.Message = fmt.Sprintf(`the web server of Kafka Connect %s refuses names with /, \ or %% in a URL, so no tool can address this connector; kdrill connectors shows its state`, at)
	case err != nil && status < http.StatusInternalServerError:
		return c.stranger(at)
	}
	return refused
}

// ambiguous matches the escapes that Jetty 12, the web server of Kafka Connect 4, refuses in a path.
var ambiguous = regexp.MustCompile(`%2F|%5C|%25`)

// stranger returns the error for a server that is not a Connect worker.
func (c *Client) stranger(at security.URL) error {
	return &RefusedError{Message: fmt.Sprintf("%s is not the URL of a Kafka Connect worker, whose port usually is 8083", at)}
}
