package relay

import (
	"context"
	"io"
	"log/slog"
	"net"
	"slices"
	"testing"
	"time"

	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/synctest"
)

// trial is a relay between a, which opens the connections, and b. They use pipes, so that synctest can advance the clock.
type trial struct {
	*Relay
	t      *testing.T
	dialed chan net.Conn // connections that b accepts
}

func newTrial(t *testing.T, links ...Link) *trial {
	r := New(func(net.Conn) string { return "a" }, slog.New(slog.DiscardHandler))
	tr := &trial{r, t, make(chan net.Conn, 10)}
	r.dial = func(context.Context, string) (net.Conn, error) {
		near, far := net.Pipe()
		tr.dialed <- far
		return near, nil
	}
	tr.follow(links...)
	return tr
}

func (tr *trial) follow(links ...Link) {
	if err := tr.Follow(Plan{Links: links}); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *trial) connect() net.Conn {
	near, caller := net.Pipe()
	tr.goroutines.Go(func() { tr.forward(near, Gate{Node: "b"}) })
	return caller
}

func (tr *trial) send(conn net.Conn, text string) {
	if _, err := io.WriteString(conn, text); err != nil {
		tr.t.Error(err)
	}
}

func (tr *trial) expect(conn net.Conn, text string) {
	buffer := make([]byte, len(text))
	if _, err := io.ReadFull(conn, buffer); err != nil || string(buffer) != text {
		tr.t.Errorf("%q arrived, error %v, want %q", buffer, err, text)
	}
}

func TestEachDirectionHasItsOwnLink(t *testing.T) {
	t.Parallel()
	const second = time.Second
	there, back := Link{From: "a", To: "b"}, Link{From: "b", To: "a"}
	with := func(l Link, change func(*Link)) Link { change(&l); return l }
	tests := []struct {
		name  string
		links []Link
		took  []time.Duration // the request, its answer
	}{
		{"no fault", nil, []time.Duration{0, 0}},
		{"another link", []Link{{From: "a", To: "c", Delay: second}}, []time.Duration{0, 0}},
		{"slow request", []Link{with(there, func(l *Link) { l.Delay = second })}, []time.Duration{second, 0}},
		{"slow answer", []Link{with(back, func(l *Link) { l.Delay = 2 * second })}, []time.Duration{0, 2 * second}},
		// At 100 bytes a second the relay sends 5 bytes at a time: the last 5 wait for the first 20.
		{"throttled", []Link{with(there, func(l *Link) { l.Rate = 100 })}, []time.Duration{200 * time.Millisecond, 0}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr := newTrial(t, tt.links...)
				defer tr.Close()
				caller := tr.connect()
				const text = "25 bytes for each of both"
				began := time.Now()
				tr.send(caller, text)
				node := <-tr.dialed
				tr.expect(node, text)
				took := []time.Duration{time.Since(began)}
				tr.send(node, text)
				tr.expect(caller, text)
				took = append(took, time.Since(began)-took[0])
				if !slices.Equal(took, tt.took) {
					t.Errorf("took %v, want %v", took, tt.took)
				}
			})
		})
	}
}

func TestADelayIsNotAThrottle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tr := newTrial(t, Link{From: "a", To: "b", Delay: time.Second})
		defer tr.Close()
		caller, began := tr.connect(), time.Now()
		for range 50 {
			tr.send(caller, "one ")
		}
		node := <-tr.dialed
		for range 50 {
			tr.expect(node, "one ")
		}
		if total := time.Since(began); total != time.Second {
			t.Errorf("fifty messages that were sent together took %s", total)
		}
	})
}

func TestACutLinkHoldsItsDataUntilItIsHealed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tr := newTrial(t)
		defer tr.Close()
		before := tr.connect()
		tr.send(before, "before")
		node := <-tr.dialed
		tr.expect(node, "before")

		tr.follow(Link{From: "a", To: "b", Cut: true})
		tr.send(before, "held")
		tr.send(node, "back") // the other direction is not cut
		tr.expect(before, "back")
		late, givenUp := tr.connect(), tr.connect()
		tr.send(late, "late")
		tr.send(givenUp, "never")
		givenUp.Close()
		time.Sleep(time.Minute)
		synctest.Wait()
		if len(tr.dialed) > 0 {
			t.Error("a connection was opened over a link that is cut")
		}
		if n := len(tr.connections); n != 2 {
			t.Errorf("%d connections are held, want 2: their callers still wait", n)
		}

		tr.follow()
		tr.expect(node, "held")
		tr.expect(<-tr.dialed, "late")
		synctest.Wait()
		if len(tr.dialed) > 0 {
			t.Error("a connection was opened for a caller that had closed its own")
		}
	})
}

func TestTheEndOfAConnectionReachesTheOtherEnd(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		tr := newTrial(t)
		defer tr.Close()
		caller := tr.connect()
		node := <-tr.dialed
		tr.send(caller, "last words")
		caller.Close()
		tr.expect(node, "last words")
		if _, err := node.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("the node reads on: %v", err)
		}
		synctest.Wait() // until the relay has removed the connection

		caller = tr.connect()
		<-tr.dialed
		if n := tr.Reset("b", "a"); n != 1 {
			t.Errorf("%d connections reset, want 1", n)
		}
		if _, err := caller.Read(make([]byte, 1)); err == nil {
			t.Error("the caller does not notice that its connection was reset")
		}
	})
}

func TestGatesListenOnceAndCloseWithTheRelay(t *testing.T) {
	t.Parallel()
	need.Loopback(t, "127.0.0.2")
	node, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	r := New(func(net.Conn) string { return "" }, slog.New(slog.DiscardHandler))
	// Clusters use the same port at another address of this machine.
	gate := "127.0.0.2" + node.Addr().String()[len("127.0.0.1"):]
	for range 2 {
		if err := r.Follow(Plan{Gates: []Gate{{"b", gate, node.Addr().String()}}}); err != nil {
			t.Fatal(err)
		}
	}
	caller, err := net.Dial("tcp", gate)
	if err != nil {
		t.Fatal(err)
	}
	defer caller.Close()
	if _, err := io.WriteString(caller, "hello"); err != nil {
		t.Fatal(err)
	}
	conn, err := node.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	buffer := make([]byte, 5)
	if _, err := io.ReadFull(conn, buffer); err != nil || string(buffer) != "hello" {
		t.Errorf("%q, %v", buffer, err)
	}
	r.Close()
	if _, err := net.Dial("tcp", gate); err == nil {
		t.Error("the gate is open after the end of its relay")
	}
}
