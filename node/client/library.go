package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps/library"
	"kdrill/admin/security"
	"kdrill/node/config"
)

// imitation makes a client wait as long as one of a library does with its default settings.
type imitation library.Library

// fetchWait is how long a broker waits for new records before it answers (fetch.max.wait.ms).
const fetchWait = 500 * time.Millisecond

// ownLibrary is the library on which the clients are built. It needs no imitation.
const ownLibrary = "franz-go"

// options returns the options that determine how soon a client resumes after a failure. Settings of the file take
// precedence over the defaults of the library.
func (l imitation) options(f *config.File, reads bool) []kgo.Opt {
	if f.Has("retry.backoff.ms") {
		l.Backoff = f.Millis("retry.backoff.ms", 0)
		l.MaxBackoff = l.Backoff
	}
	opts := []kgo.Opt{
		kgo.MetadataMinAge(f.Millis("metadata.min.age.ms", l.MetadataAge)), // the setting exists only in franz-go
		kgo.MetadataMaxAge(f.Millis("metadata.max.age.ms", 5*time.Minute)), kgo.RetryBackoffFn(l.pause),
	}
	if l.Name == ownLibrary && !f.Has("request.timeout.ms") {
		return opts
	}
	// franz-go waits for the time that a request allows the broker, and an additional time that is the same for all
	// requests. A writer gets only a short additional time: see connectTimeout.
	timeout := f.Millis("request.timeout.ms", l.RequestTimeout)
	if reads {
		return append(opts, kgo.FetchMaxWait(fetchWait), kgo.RequestTimeoutOverhead(max(timeout-fetchWait, timeout/2)))
	}
	extra := min(time.Second, timeout/2)
	return append(opts, kgo.ProduceRequestTimeout(timeout-extra), kgo.RequestTimeoutOverhead(extra))
}

// connectTimeout returns how long a connection may take. franz-go may ask the broker that hangs for metadata, while the
// other libraries choose an idle one that is connected. A client that imitates them therefore gives up soon.
func (l imitation) connectTimeout() time.Duration {
	if l.Name == ownLibrary {
		return 10 * time.Second
	}
	return 2 * time.Second
}

// pause returns the time before the next repetition: a fifth more or less than the calculated time, so that clients do
// not return all at once.
func (l imitation) pause(fails int) time.Duration {
	d := l.Backoff
	for range min(fails-1, 10) {
		d = min(2*d, l.MaxBackoff)
	}
	return time.Duration(float64(d) * (0.8 + 0.4*rand.Float64()))
}

// withPassingRefusals makes franz-go repeat a request after a refused connection. Otherwise a member gives up its session if two
// searches for its coordinator in a row go to a dead broker, and then reads its uncommitted records again. Java's consumer keeps searching.
//
// It is only for clients that do not write: after a passing error, a writer would not ask for new metadata.
func withPassingRefusals(dial security.DialFunc) security.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if failed, ok := errors.AsType[*net.OpError](err); ok && errors.Is(err, syscall.ECONNREFUSED) {
			return nil, &net.OpError{Op: failed.Op, Net: failed.Net, Addr: failed.Addr, Err: passingError{failed.Err}}
		}
		return conn, err
	}
}

// passingError does not unwrap, because franz-go would judge the cause instead.
type passingError struct{ error }

func (passingError) Temporary() bool { return true }
