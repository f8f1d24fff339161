// Package kdrilltest starts a Kafka cluster for a test, and causes faults in it.
//
//	kafka := kdrilltest.Start(t)
//	kafka.CreateTopic(kdrilltest.Topic{Name: "orders"})
//	shop := NewShop(kafka.BootstrapServers)
//	kafka.Kill("leader:orders/0")
//
// It runs "kdrill serve". The program is the one in KDRILL_PROGRAM, or else the tool kdrill of the test's go.mod,
// or else kdrill in PATH or in the folder of "go install".
// Nodes are named as in kdrill's commands: broker-1, registry-1, or a role such as leader:orders/0.
package kdrilltest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"
)

// Cluster is a [Server] for one test. Its methods fail the test on an error, so call them from the test's goroutine.
type Cluster struct {
	*Server
	t     testing.TB
	began time.Time
}

// Start starts a cluster that ends with the test. flags are those of "kdrill serve", such as "--brokers=1".
func Start(t testing.TB, flags ...string) *Cluster {
	t.Helper()
	s, err := Launch(flags...)
	if err != nil {
		t.Fatal(err)
	}
	c := &Cluster{s, t, time.Now()}
	t.Cleanup(func() {
		c.failIfUntested()
		c.logIfFailed()
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// For lends a shared cluster to a test. At the end of the test, all faults are healed.
func (s *Server) For(t testing.TB) *Cluster {
	c := &Cluster{s, t, time.Now()}
	t.Cleanup(func() {
		c.failIfUntested()
		c.logIfFailed()
		c.Heal()
	})
	return c
}

func (c *Cluster) logIfFailed() {
	if c.t.Failed() {
		c.t.Logf("faults and waits in cluster %s:\n%s", c.Name, c.Report())
	}
}

// Topic describes a topic. The brokers' defaults apply to fields with the zero value.
type Topic struct {
	Name              string            `json:"name"`
	Partitions        int               `json:"partitions,omitempty"`
	ReplicationFactor int               `json:"replication_factor,omitempty"`
	Configs           map[string]string `json:"configs,omitempty"`
}

// CreateTopic creates a topic unless it exists with these settings, and waits until its partitions have leaders.
func (c *Cluster) CreateTopic(topic Topic) {
	c.t.Helper()
	c.call(http.MethodPost, "/v1/topics", topic)
}

// DeleteTopic deletes a topic.
func (c *Cluster) DeleteTopic(name string) {
	c.t.Helper()
	c.call(http.MethodDelete, "/v1/topics/"+url.PathEscape(name), nil)
}

// Fault runs a command of kdrill for nodes, such as Fault("starve", "broker-1", "10%"). It returns the names of the nodes when they show the effect.
func (c *Cluster) Fault(verb string, args ...string) []string {
	c.t.Helper()
	return c.call(http.MethodPost, "/v1/nodes/"+url.PathEscape(verb), arguments{args}).Nodes
}

// Kill ends nodes with SIGKILL.
func (c *Cluster) Kill(nodes ...string) []string { c.t.Helper(); return c.Fault("kill", nodes...) }

// Stop ends nodes with a controlled shutdown.
func (c *Cluster) Stop(nodes ...string) []string { c.t.Helper(); return c.Fault("stop", nodes...) }

// Pause halts nodes with SIGSTOP.
func (c *Cluster) Pause(nodes ...string) []string { c.t.Helper(); return c.Fault("pause", nodes...) }

// Restart restarts nodes, one at a time.
func (c *Cluster) Restart(nodes ...string) []string {
	c.t.Helper()
	return c.Fault("restart", nodes...)
}

// Fail causes a fault for clients, with the arguments of "kdrill fail": Fail("produce", "--error=NOT_ENOUGH_REPLICAS", "--times=3").
// The test fails if the fault hits no request.
func (c *Cluster) Fail(args ...string) {
	c.t.Helper()
	c.call(http.MethodPost, "/v1/faults", arguments{args})
}

// Hits returns the number of requests that each fault of [Cluster.Fail] has hit, in the order of the calls in this test.
func (c *Cluster) Hits() []int {
	c.t.Helper()
	response := c.call(http.MethodGet, fmt.Sprint("/v1/hits?since_ms=", c.began.UnixMilli()), nil)
	var hits []int
	if err := json.Unmarshal(response.Hits, &hits); err != nil {
		c.t.Fatalf("kdrill: GET /v1/hits: %v", err)
	}
	return hits
}

// Clean heals all faults, and deletes all topics, groups and schemas.
func (c *Cluster) Clean() {
	c.t.Helper()
	c.call(http.MethodPost, "/v1/clean", nil)
}

// Heal undoes the faults of nodes. Without nodes, it undoes all faults, and waits until the cluster has recovered.
func (c *Cluster) Heal(nodes ...string) {
	c.t.Helper()
	c.call(http.MethodPost, "/v1/heal", arguments{nodes})
}

// WaitUntilHealthy waits until all nodes serve and all replicas are in sync.
func (c *Cluster) WaitUntilHealthy(timeout time.Duration) {
	c.t.Helper()
	c.call(http.MethodGet, "/v1/health?wait="+url.QueryEscape(timeout.String()), nil)
}

// Report describes the faults of the test, and the waits of clients.
func (c *Cluster) Report() string {
	c.t.Helper()
	return c.call(http.MethodGet, fmt.Sprint("/v1/report?since_ms=", c.began.UnixMilli()), nil).Text
}

type arguments struct {
	Args []string `json:"args"`
}

// answer has the fields of all responses.
type answer struct {
	Error, Text string
	Nodes       []string
	Warnings    []string
	Hits        json.RawMessage // a number for one fault, and a list for all
}

// client ignores HTTP_PROXY, and leaves no goroutines behind.
var client = http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

func (c *Cluster) call(method, path string, body any) answer {
	c.t.Helper()
	a, err := c.send(method, path, body)
	if err != nil {
		c.t.Fatalf("kdrill: %v", err)
	}
	return a
}

// failIfUntested fails the test for each fault that has hit no request, because the test then proves nothing about it.
func (c *Cluster) failIfUntested() {
	a, _ := c.send(http.MethodPost, "/v1/warnings", nil) // if the cluster has ended, the caller's next step reports it
	if c.t.Skipped() {
		return
	}
	for _, warning := range a.Warnings {
		c.t.Errorf("kdrill: %s", warning)
	}
}

func (s *Server) send(method, path string, body any) (a answer, err error) {
	text, _ := json.Marshal(body) // all bodies can be encoded
	request, err := http.NewRequest(method, s.API+path, bytes.NewReader(text))
	if err != nil {
		return a, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return a, fmt.Errorf("cluster %s has ended: %w", s.Name, err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&a); err != nil {
		return a, fmt.Errorf("%s %s: %w", method, path, err)
	}
	if response.StatusCode >= http.StatusBadRequest {
		return a, errors.New(a.Error)
	}
	return a, nil
}
