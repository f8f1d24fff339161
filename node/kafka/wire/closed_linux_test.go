//go:build !portable

package wire

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestRequestEndsWhenClientDisconnects(t *testing.T) {
	began, ended := make(chan bool), make(chan bool)
	server := &Server{
		Table: Versions(func(int16) bool { return true }), MaxRequestBytes: 1 << 20, Log: slog.New(slog.DiscardHandler), checkAfter: time.Millisecond,
		Handler: handlerFunc(func(ctx context.Context, r *Request) kmsg.Response {
			began <- true
			<-ctx.Done()
			ended <- true
			return r.Body.ResponseKind()
		}),
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(t.Context(), listener)
	conn := dial(t, listener.Addr().String())
	request := kmsg.NewRequestFormatter().AppendRequest(nil, new(kmsg.HeartbeatRequest), 1)
	if _, err := conn.Write(append(request, request...)); err != nil { // the second request stays unread
		t.Fatal(err)
	}
	<-began
	conn.Close()
	<-ended
}
