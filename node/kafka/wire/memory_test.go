package wire

import (
	"context"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// fullServer has memory for one request of a megabyte. Its Produce requests last until done is closed.
type fullServer struct {
	*Server
	served chan string
	done   chan struct{}
}

func newFullServer() *fullServer {
	c := &fullServer{served: make(chan string, 10), done: make(chan struct{})}
	c.Server = &Server{
		Table: Versions(func(int16) bool { return true }), MaxRequestBytes: 100 << 20, Memory: NewMemory(4 << 20), Log: slog.New(slog.DiscardHandler),
		Handler: handlerFunc(func(_ context.Context, r *Request) kmsg.Response {
			c.served <- r.ClientID
			if r.Key == keyProduce {
				<-c.done
			}
			return r.Body.ResponseKind()
		}),
	}
	return c
}

// send starts a client with that name, which writes the first bytes of a request, or all if first is 0, and reads the
// response.
func (c *fullServer) send(t *testing.T, name string, request kmsg.Request, first int) net.Conn {
	near, far := net.Pipe()
	frame := kmsg.NewRequestFormatter(kmsg.FormatterClientID(name)).AppendRequest(nil, request, 1)
	if first > 0 {
		frame = frame[:first]
	}
	go c.ServeConn(t.Context(), far)
	go func() {
		_, _ = near.Write(frame)
		_, _ = io.Copy(io.Discard, near)
	}()
	return near
}

func megabyte() kmsg.Request {
	records := kmsg.ProduceRequestTopicPartition{Records: make([]byte, 1<<20)}
	return &kmsg.ProduceRequest{Version: 9, Topics: []kmsg.ProduceRequestTopic{{Topic: "orders", Partitions: []kmsg.ProduceRequestTopicPartition{records}}}}
}

func (c *fullServer) mustServe(t *testing.T, name string) {
	t.Helper()
	if got := <-c.served; got != name {
		t.Errorf("served %s, want %s", got, name)
	}
}

func TestOnlyLargeRequestsWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFullServer()
		defer c.send(t, "first", megabyte(), 0).Close()
		c.mustServe(t, "first")
		defer c.send(t, "second", megabyte(), 0).Close()
		synctest.Wait()
		if len(c.served) > 0 {
			t.Errorf("a second request is served, although there is memory for one only")
		}
		defer c.send(t, "small", &kmsg.HeartbeatRequest{}, 0).Close()
		c.mustServe(t, "small")
		close(c.done)
		c.mustServe(t, "second")
	})
}

func TestIncompleteRequestReleasesMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFullServer()
		close(c.done)
		defer c.send(t, "torn", megabyte(), 1000).Close()
		synctest.Wait()
		began := time.Now()
		defer c.send(t, "whole", megabyte(), 0).Close()
		c.mustServe(t, "whole")
		if waited := time.Since(began); waited != largeFrameTimeout {
			t.Errorf("served after %v", waited)
		}
	})
}

func TestRequestWithoutRecordsIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFullServer()
		near := c.send(t, "large", &kmsg.DeleteGroupsRequest{Groups: []string{string(make([]byte, 30_000))}}, 0)
		defer near.Close()
		c.mustServe(t, "large")
		topics := make([]string, 1000)
		for i := range topics {
			topics[i] = string(make([]byte, 30_000))
		}
		defer c.send(t, "too large", &kmsg.DeleteGroupsRequest{Groups: topics}, 0).Close()
		synctest.Wait()
		if len(c.served) > 0 {
			t.Error("30 MB of names are served")
		}
	})
}

func TestKeptBuffersAreLimited(t *testing.T) {
	m := NewMemory(8 << 20)
	kept := 0
	buffers := make([]buffer, 100)
	for i := range buffers {
		if buffers[i].keep(m, make([]byte, 1<<20)); buffers[i].free != nil {
			kept++
		}
	}
	if kept != 2 {
		t.Errorf("%d megabytes are kept, want 2", kept)
	}
	for i := range buffers {
		buffers[i].keep(m, nil)
	}
	if buffers[99].keep(m, make([]byte, 1<<20)); buffers[99].free == nil {
		t.Error("no buffer can be kept, although none is in use")
	}
}
