package control

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

// Without the lock, kdrill down could see a new cluster before it has processes, and leave them behind.
func TestACreatedClusterIsLockedUntilItStarts(t *testing.T) {
	c, l, err := create(t.Context(), t.TempDir(), TrialSpec(1, 1, cluster.Brisk))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Release()
	if other, err := tryLock(c.dir); other != nil || err != nil {
		t.Errorf("another command has the lock: %v, %v", other, err)
	}
}

func TestARequestReportsThatTheSupervisorEnded(t *testing.T) {
	c := newClient(t.TempDir())
	c.http.Transport = &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, io.EOF }}
	if err := c.Heal(t.Context(), cluster.Request{By: "test"}); !errors.Is(err, errSupervisorEnded) {
		t.Errorf("got %v, want %v", err, errSupervisorEnded)
	}
}

// answerFunc stands in for a supervisor.
type answerFunc func() (*http.Response, error)

func (f answerFunc) RoundTrip(*http.Request) (*http.Response, error) { return f() }

func TestOnlyAQuestionIsRepeatedAfterTheSupervisorEnded(t *testing.T) {
	for _, test := range []struct {
		method  string
		failure error
		want    int
	}{{http.MethodGet, io.EOF, 2}, {http.MethodPost, io.EOF, 1}, {http.MethodGet, os.ErrPermission, 1}} {
		c, sent := newClient(t.TempDir()), 0
		c.http.Transport = answerFunc(func() (*http.Response, error) {
			sent++
			return nil, test.failure
		})
		if err := c.call(t.Context(), test.method, "/v1/status", nil, nil); err == nil || sent != test.want {
			t.Errorf("%+v: sent %d times: %v", test, sent, err)
		}
	}
}

func TestEventsEndQuietlyWithTheSupervisorButNotWithDamage(t *testing.T) {
	for body, isReported := range map[string]bool{`{"kind":`: false, `{kind}`: true} {
		c := newClient(t.TempDir())
		c.http.Transport = answerFunc(func() (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
		})
		var last error
		for _, err := range stream[admin.Event](t.Context(), c, "/v1/events") {
			last = err
		}
		if (last != nil) != isReported {
			t.Errorf("%s: got %v", body, last)
		}
	}
}

func TestABorrowedClusterWhoseSupervisorNeverStartedNeedsNoRelease(t *testing.T) {
	c, err := Attach(t.TempDir(), cluster.Attached{ID: "shop"})
	if err != nil {
		t.Fatal(err)
	}
	if isBorrowed, err := c.Borrow(t.Context()), c.Release(t.Context()); !isBorrowed || err != nil {
		t.Errorf("borrowed %t, released with %v", isBorrowed, err)
	}
}
