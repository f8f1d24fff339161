package wire

import (
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxLaterReplies limits the produce requests of one connection that wait for their acks. By default, clients send up
// to five.
const maxLaterReplies = 32

// Later defers the response: the handler returns nil, and wait returns the response when it is known. Meanwhile the
// connection may serve further Produce requests, but no others, because replies keep the order of the requests.
func (r *Request) Later(wait func() kmsg.Response) { r.later = wait }

// Amend changes the response that a handler has returned, or will return through [Request.Later].
func (r *Request) Amend(now kmsg.Response, change func(kmsg.Response)) kmsg.Response {
	if wait := r.later; wait != nil {
		r.later = func() kmsg.Response {
			answer := wait()
			change(answer)
			return answer
		}
		return nil
	}
	if now != nil {
		change(now)
	}
	return now
}

// Written registers a function that is called after the response was written, or could not be written. Its argument is
// the response, or nil if the request gets none.
func (r *Request) Written(done func(kmsg.Response)) { r.written = append(r.written, done) }

func (r *Request) done(response kmsg.Response) {
	r.Times.Sent = time.Now()
	for _, done := range r.written {
		done(response)
	}
}

// laterReplies holds the requests of one connection that were carried out but not answered. The first of them starts a
// goroutine that answers them in order.
type laterReplies struct {
	c          *served
	queue      chan *Request
	unanswered sync.WaitGroup // requests that are queued or being answered
	ended      sync.WaitGroup
}

func (u *laterReplies) add(r *Request) {
	if u.queue == nil {
		u.queue = make(chan *Request, maxLaterReplies)
		u.ended.Go(u.run)
	}
	u.unanswered.Add(1)
	u.queue <- r
}

// drain waits until all requests are answered. After that, the caller may use the connection's reply buffer.
func (u *laterReplies) drain() {
	if u.queue != nil {
		u.unanswered.Wait()
	}
}

// close waits until all requests are answered, and ends the goroutine.
func (u *laterReplies) close() {
	if u.queue != nil {
		close(u.queue)
		u.ended.Wait()
	}
}

func (u *laterReplies) run() {
	for r := range u.queue {
		u.reply(r)
	}
}

func (u *laterReplies) reply(r *Request) {
	defer u.unanswered.Done()
	defer r.reservation.release()
	var response kmsg.Response
	defer func() { r.done(response) }()
	defer func() {
		if p := recover(); p != nil {
			u.c.Log.Error("handler failed, connection closed", "client", u.c.conn.RemoteAddr(), "panic", p, "stack", string(debug.Stack()))
			u.c.conn.Close()
		}
	}()
	response = r.later()
	r.Times.Known = time.Now()
	r.Times.Turn = r.Times.Known // all earlier requests are already answered
	response.SetVersion(r.Version)
	if err := u.c.reply(r.CorrelationID, response); err != nil {
		u.c.Log.Debug("connection ended", "client", u.c.conn.RemoteAddr(), "err", fmt.Errorf("reply: %w", err))
		u.c.conn.Close() // also ends the reader
	}
}
