package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"
)

const (
	// mostQueued limits the connections that [FillQueue] opens. Systems allow about 4000 by default.
	mostQueued = 20_000
	// unanswered is how long a new connection stays without an answer until the queue counts as full. The system itself answers, within milliseconds.
	unanswered = 300 * time.Millisecond
)

// FillQueue lets an address stop answering, although its system runs. The program that listens there must be halted. The system accepts connections for
// it until its queue is full, and ignores further ones. The connections stay in the queue although this side closes them.
func FillQueue(ctx context.Context, address string) error {
	dialer := net.Dialer{Timeout: unanswered}
	timedOut := false
	for range mostQueued {
		conn, err := dialer.DialContext(ctx, "tcp", address)
		if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() && ctx.Err() == nil {
			if timedOut {
				return nil
			}
			timedOut = true // a pause of this process also causes one timeout
			continue
		}
		if err != nil {
			return err
		}
		timedOut = false
		conn.Close()
	}
	return fmt.Errorf("%s still accepts connections after %d: lower socket.listen.backlog.size", address, mostQueued)
}

// Refused reports whether nothing listens at an address.
func Refused(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }
