// Package connect is a client for Kafka Connect: it reads the connectors of a Connect cluster and changes them.
//
// Every worker of the cluster answers for all connectors. If there are several URLs, the client first asks all of them at once, and
// then uses one that has answered. A worker forwards changes to the leader, and refuses requests during a rebalance; the client
// repeats those for a short time. Changes take effect after the answer, so [Client.Await] watches the status for their result.
//
// No secret of a connector leaves the package: configurations, offsets, stack traces and errors have [Hidden] in its place.
//
// A Client serves one reading or one operation. It keeps the states of the workers and the definitions of plugins, and is safe for
// concurrent use.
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
	"net/http/httptrace"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/security"
	"kdrill/internal/lazy"
	"kdrill/internal/secret"
	"kdrill/internal/sleep"
)

// ChangeTimeout limits a validation or a change. A worker allows itself 90 s for each (RestServer.DEFAULT_REST_REQUEST_TIMEOUT_MS),
// and then reports the step that took too long.
const ChangeTimeout = 95 * time.Second

const (
	readTimeout    = 15 * time.Second
	rebalanceTime  = 15 * time.Second // how long a request is repeated; the session of a dead leader lasts 10 s
	rebalancePause = 500 * time.Millisecond
	maxAnswerBytes = 128 << 20
)

// Client asks the workers of a Connect cluster.
type Client struct {
	urls  []security.URL
	token string
	http  *http.Client
	last  atomic.Int32 // the worker that answered last

	chosen    sync.Once
	workers   []Worker // by URL; nil for a single one
	choiceErr error

	mu        sync.Mutex
	passwords map[string][]string     // for each class of a plugin, the names of its settings with the type PASSWORD
	addresses map[string][]netip.Addr // by host
}

// New returns a client without connecting to a worker. warn is called as in [security.Settings.TLSTo].
func New(s security.Server, warn func(string)) (*Client, error) {
	urls, err := s.URLs("Kafka Connect worker", "http://host:8083")
	if err != nil {
		return nil, err
	}
	return &Client{urls: urls, token: s.Token, http: &http.Client{Transport: s.Transport(warn)}}, nil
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
	var info serverInfo
	err := c.do(ctx, http.MethodGet, "/", nil, &info)
	return info.KafkaClusterID, err
}

// serverInfo is a worker's answer for its root path.
type serverInfo struct {
	Version        string `json:"version"`
	KafkaClusterID string `json:"kafka_cluster_id"`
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
	isUnknownMethod := e.Status == http.StatusMethodNotAllowed || e.Status == http.StatusNotImplemented
	return isUnknownMethod || (e.Status == http.StatusNotFound && strings.HasPrefix(e.Error(), "HTTP 404"))
}

// isRefusal reports whether a server has answered with an error.
func isRefusal(err error) bool {
	_, is := errors.AsType[*RefusedError](err)
	return is
}

// isGatewayError reports whether a proxy has answered for a worker that it could not reach.
func isGatewayError(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	return ok && refused.Status >= http.StatusBadGateway
}

// isUnknownPath reports whether an error means that the worker is too old for a request.
func isUnknownPath(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	return ok && refused.unknownPath()
}

// isRebalancing reports whether a request was refused only for the moment. The status is 409, which also stands for a name that is
// taken. Requests that a worker never forwards get 500 instead (HerderRequestHandler.completeRequest). So does a change
// that could not be forwarded to a dead leader, until the workers elect another one (RestClient.httpRequest).
func isRebalancing(err error) bool {
	refused, ok := errors.AsType[*RefusedError](err)
	if !ok {
		return false
	}
	if refused.Status == http.StatusConflict {
		return !strings.HasSuffix(refused.Message, "already exists")
	}
	isLeaderGone := strings.Contains(refused.Message, "forward REST request: java.net.ConnectException")
	return isLeaderGone || strings.Contains(refused.Message, "a rebalance is expected")
}

// do sends a request to a worker that answers, and repeats it during a rebalance.
func (c *Client) do(ctx context.Context, method, path string, body, into any) error {
	c.chosen.Do(func() { c.choiceErr = c.choose(ctx) })
	if c.choiceErr != nil {
		return c.choiceErr
	}

	until := time.Now().Add(rebalanceTime)
	for {
		err := c.anywhere(ctx, method, path, body, into)
		if !isRebalancing(err) || time.Now().After(until) || sleep.For(ctx, rebalancePause) != nil {
			return withAdvice(err, method != http.MethodGet && !strings.HasSuffix(path, validatePath))
		}
	}
}

// withAdvice adds the next step to the refusals whose messages lack it.
func withAdvice(err error, isChange bool) error {
	refused, ok := errors.AsType[*RefusedError](err)
	if !ok {
		return err
	}

	// A request that has timed out stays in the worker's queue (HerderRequestHandler.completeRequest).
	hasTimedOut := strings.HasPrefix(refused.Message, "Request timed out") || refused.Status == http.StatusGatewayTimeout
	switch {
	case strings.Contains(refused.Message, "trying to forward REST request"):
		const text = "one Connect worker cannot reach another: %w; check that all workers run, and check their rest.advertised.host.name"
		return fmt.Errorf(text, err)
	case isRebalancing(err):
		return fmt.Errorf("the Connect workers are rebalancing, so try again later: %w", err)
	case hasTimedOut && isChange:
		return fmt.Errorf("%w; the change may still take effect", err)
	}
	return err
}

// anywhere tries the workers in turn until one answers. It sends a change only once, because the first worker may have made it.
func (c *Client) anywhere(ctx context.Context, method, path string, body, into any) error {
	first := int(c.last.Load())
	var failed error
	for i := range c.urls {
		at := (first + i) % len(c.urls)
		var isSent atomic.Bool
		trace := &httptrace.ClientTrace{WroteHeaders: func() { isSent.Store(true) }}
		err := c.ask(httptrace.WithClientTrace(ctx, trace), c.urls[at], method, path, body, into)

		switch {
		case err == nil, isRefusal(err):
			c.last.Store(int32(at))
			return err
		case errors.Is(ctx.Err(), context.Canceled):
			return ctx.Err()
		case isSent.Load() && strings.HasSuffix(path, validatePath):
			const text = "the Connect worker %s has not finished the validation: %w; check the systems that the connector logs in to"
			return fmt.Errorf(text, c.urls[at], err)
		case isSent.Load() && method != http.MethodGet:
			const text = "the Connect worker %s got the request, but has not confirmed it: %w; the change may still take effect"
			return fmt.Errorf(text, c.urls[at], err)
		case isSent.Load():
			failed = cmp.Or(failed, fmt.Errorf("the Connect worker %s accepts connections, but does not answer: %w", c.urls[at], err))
		default:
			failed = cmp.Or(failed, unreachable(c.urls[at], err))
		}
	}
	return failed
}

func unreachable(workers fmt.Stringer, err error) error {
	return fmt.Errorf("the Connect worker %s does not answer: %w; start a worker, or set another URL with --connect", workers, err)
}

func (c *Client) ask(ctx context.Context, at security.URL, method, path string, body, into any) error {
	timeout := ChangeTimeout
	if method == http.MethodGet {
		timeout = readTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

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
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes+1))
	if err != nil {
		return security.Cause(err)
	}
	if len(text) > maxAnswerBytes {
		const tooLarge = "the answer of the Connect worker %s is larger than %d MB: read one connector with kdrill connector describe"
		return &RefusedError{Message: fmt.Sprintf(tooLarge, at, maxAnswerBytes>>20)}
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
		refused.Message = fmt.Sprintf(
			"Kafka Connect %s refuses this user: the login is connect.basic.auth.user.info in the file of --command-config",
			at,
		)
	case status == http.StatusBadRequest && (err != nil || strings.Contains(refused.Message, "URI")) && ambiguous().MatchString(path):
		refused.Message = fmt.Sprintf(`the web server of Kafka Connect %s refuses names with /, \ or %% in a URL, `+
			"so no tool can address this connector; kdrill connectors shows its state", at)
	case err != nil && status == http.StatusNotFound: // a worker opens its port before it serves its API
		return &RefusedError{Message: c.stranger(at).Error() + ", or the worker is still starting"}
	case err != nil && status < http.StatusInternalServerError && status != http.StatusMethodNotAllowed:
		return c.stranger(at)
	case refused.Message == "":
		refused.Message = fmt.Sprintf("Kafka Connect %s, or a proxy before it, answers %d %s", at, status, http.StatusText(status))
	}
	return refused
}

// ambiguous matches the escapes that Jetty 12, the web server of Kafka Connect 4, refuses in a path.
var ambiguous = lazy.Regexp(`%2F|%5C|%25`)

// stranger returns the error for a server that is not a Connect worker.
func (c *Client) stranger(at security.URL) error {
	return &RefusedError{Message: fmt.Sprintf("%s is not the URL of a Kafka Connect worker, whose port usually is 8083", at)}
}
