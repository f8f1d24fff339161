package proxy

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
)

// outcome is the result of a fault for a request.
type outcome int

const (
	forwarded outcome = iota
	answered          // by this proxy
	ended             // the connection has ended
)

// errHit reports that a fault has ended the connection.
var errHit = errors.New("a fault ended the connection")

// applyFault applies the fault for a request, if there is one, and registers the request.
func (e *exchange) applyFault(a *asked, rest []byte, ofTap Decision) outcome {
	if result, refused := e.applyError(a, rest, ofTap.Topic, ofTap.Error); refused {
		return result
	}
	if response := e.replacedAgain(a, rest); response != nil {
		return e.respond(a, rest, response)
	}
	f := e.fault(onRequest, a)
	switch {
	case f == nil:
	case f.Request == apps.Consumer:
		if !e.removeMember(a, rest) {
			e.proxy.faults.miss(f)
		}
	case f.Delay > 0:
		a.delay = f
	case f.After:
		a.fault = f
		if request, _ := wire.ParseRequest(a.Header, rest); a.Key == keyProduce {
			if r, ok := request.(*kmsg.ProduceRequest); ok {
				a.repeatable = e.proxy.repeatable(r)
			}
		}
		if f.Error != "" {
			a.refusal = e.refuse(a, rest, f.Error)
		}
	case f.Silent:
		e.push(a)
		e.leaveUnanswered(f)
		return ended
	case f.Error != "":
		if result, refused := e.applyError(a, rest, f.Topic, f.Error); refused {
			return result
		}
		e.proxy.faults.miss(f)
	default:
		e.push(a)
		e.reset()
		return ended
	}
	if !a.noResponse {
		e.push(a)
	}
	return forwarded
}

// applyError refuses a request with an error, or only its writes to a topic. It reports whether the request can have that error.
func (e *exchange) applyError(a *asked, rest []byte, topic, errorName string) (result outcome, refused bool) {
	if errorName == "" {
		return forwarded, false
	}
	a.split = e.proxy.splitWrite(a, rest, topic, errorName)
	if a.split != nil {
		e.push(a)
		return forwarded, true
	}
	response := e.refuse(a, rest, errorName)
	if response == nil {
		return forwarded, false
	}
	return e.respond(a, rest, response), true
}

func (e *exchange) push(a *asked) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.pending = append(e.pending, a)
	if !e.watched {
		e.watched = true
		time.AfterFunc(unanswered, e.watch)
	}
}

// fault returns the fault that hits a request at a moment, or nil.
func (e *exchange) fault(now moment, a *asked) *fault {
	if !e.proxy.faults.some.Load() { // the usual case
		return nil
	}
	e.mu.Lock()
	who, app := e.who, e.app
	e.mu.Unlock()
	f := e.proxy.faults.hit(now, a.Header, e.sender(who, app), func() []waits.Partition {
		if fetches(a.Key) && app != nil {
			return app.fetching(e)
		}
		return a.writes
	})
	if f != nil && a.tapped != nil {
		e.proxy.tap.Hit(a.tapped, e.proxy.faults.describe(f))
	}
	return f
}

func (e *exchange) sender(who apps.Identity, app *client) sender {
	return sender{Identity: who, broker: e.gate, memberOf: func(group string) bool { return app != nil && app.memberOf(group) }}
}

func (e *exchange) refuse(a *asked, rest []byte, name string) kmsg.Response {
	request, _ := wire.ParseRequest(a.Header, rest)
	var fetched []waits.Partition
	if fetches(a.Key) && e.app != nil {
		fetched = e.app.fetching(e)
	}
	if r, ok := request.(*kmsg.OffsetCommitRequest); ok && e.app != nil {
		name = forMember(name, e.app.hasEpoch(r.Group))
	}
	return e.proxy.refusal(a.Header, request, name, fetched)
}

// respond sends a response instead of the broker's, after the responses to earlier requests.
func (e *exchange) respond(a *asked, rest []byte, response kmsg.Response) outcome {
	if a.noResponse { // a broker has no other way to report an error
		return ended
	}
	if fetches(a.Key) && askForNothing(a, rest) { // the broker must see each request of a session
		a.refusal = response
		e.push(a)
		return forwarded
	}
	e.out.Lock()
	defer e.out.Unlock()
	e.mu.Lock()
	if e.app != nil {
		e.app.gets(e, a, response)
	}
	a.response = wire.AppendFrame(nil, a.CorrelationID, response)
	e.pending = append(e.pending, a)
	e.mu.Unlock()
	if e.flush() != nil {
		return ended
	}
	return answered
}

// flush sends the next responses of this proxy, up to the first one that must come from the broker. The caller holds
// out.
func (e *exchange) flush() error {
	for {
		e.mu.Lock()
		if len(e.pending) == 0 || e.pending[0].response == nil {
			e.mu.Unlock()
			return nil
		}
		a := e.pending[0]
		e.pending = e.pending[1:]
		e.mu.Unlock()
		if _, err := e.client.Write(a.response); err != nil {
			return err
		}
	}
}

// withhold applies a fault to a response. It reports whether the client gets a response.
func (e *exchange) withhold(f *fault) bool {
	switch {
	case f.Error != "":
		return true
	case f.Silent:
		select {
		case <-f.ctx.Done():
		case <-e.left:
		}
	default:
		e.reset()
	}
	return false
}

// leaveUnanswered leaves the client without a response until the fault is over. Then it closes the connection, like a host that
// has restarted.
func (e *exchange) leaveUnanswered(f *fault) {
	defer context.AfterFunc(f.ctx, func() { e.client.Close() })()
	_, _ = io.Copy(io.Discard, e.sends)
}

// reset closes the connection with a TCP reset, like a host that does not know the connection.
func (e *exchange) reset() {
	forceReset(e.client)
	e.client.Close()
}
