package kclient

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// Each connection begins with ApiVersions, and franz-go waits a round trip for the response. But brokers offer the same versions, except
// during an upgrade. So the later connections of a command give franz-go the response of the first broker at once, and compare the real
// one when it arrives. If that differs, the connection fails before it has delivered a response, and the next ones wait as usual.
// No change is sent on a wrong assumption, because identity.Pin holds changes back until a later response has arrived.

// assumedFor limits the assumption to the beginning of a command.
const assumedFor = 10 * time.Second

// errOtherVersions ends a connection. It counts as a broken one, so franz-go and [Client.ask] try again.
var errOtherVersions = fmt.Errorf("it offers other versions of requests than the first broker: %w", net.ErrClosed)

// assumption is immutable.
type assumption struct {
	versions kmsg.ApiVersionsResponse
	brokers  []string // a controller offers other requests
	until    time.Time
}

// assumedVersions is shared by the clients of one command. It holds nil while nothing is assumed.
type assumedVersions struct{ atomic.Pointer[assumption] }

// assumeVersions begins the assumption. A login is left alone, because servers differ in what they accept before it.
func (c *Client) assumeVersions() {
	addrs, _ := c.addrs()
	v, versions := c.cluster.Load(), c.recentVersions(addrs[0])
	if v == nil || versions == nil || c.secure.Login != nil || c.cfg.KeepsRunning || c.cfg.Identity.ID() == "" {
		return
	}
	a := &assumption{versions: *versions, brokers: v.members, until: time.Now().Add(assumedFor)}
	a.versions.ThrottleMillis = 0
	c.cfg.assumed.Store(a)
}

// wrap returns a new connection to an address, with the assumption if there is one. v may be nil.
func (v *assumedVersions) wrap(conn net.Conn, address string, throttled func(time.Duration)) net.Conn {
	if v == nil {
		return conn
	}
	a := v.Load()
	if a == nil || time.Now().After(a.until) || !slices.Contains(a.brokers, address) {
		return conn
	}
	return &assumingConn{Conn: conn, shared: v, versions: &a.versions, throttled: throttled, compared: make(chan struct{})}
}

// assumingConn relies on a client that writes its first request in one call, before it reads.
type assumingConn struct {
	net.Conn
	shared    *assumedVersions
	versions  *kmsg.ApiVersionsResponse
	throttled func(time.Duration)

	hasWritten bool
	assumed    bytes.Reader  // the response that the client gets
	compared   chan struct{} // closed when err is set
	err        error
}

// Write implements [net.Conn].
func (c *assumingConn) Write(request []byte) (int, error) {
	if c.hasWritten {
		return c.Conn.Write(request)
	}
	c.hasWritten = true
	header := kbin.Reader{Src: request}
	header.Int32() // the length
	key, version, correlationID := header.Int16(), header.Int16(), header.Int32()
	n, err := c.Conn.Write(request)
	if err != nil || key != c.versions.Key() || version != c.versions.Version {
		close(c.compared)
		return n, err
	}

	body := c.versions.AppendTo(kbin.AppendInt32(nil, correlationID))
	c.assumed.Reset(kbin.AppendBytes(nil, body))
	background.Go(func() { // also for an idle connection, whose round trip is measured by this response
		defer close(c.compared)
		if c.err = c.compare(); c.err != nil && !TimedOut(c.err) {
			c.shared.Store(nil) // an older broker closes the connection at a newer request
		}
	})
	return n, nil
}

// Read implements [net.Conn].
func (c *assumingConn) Read(b []byte) (int, error) {
	if c.assumed.Len() > 0 {
		return c.assumed.Read(b)
	}
	if <-c.compared; c.err != nil {
		return 0, c.err
	}
	return c.Conn.Read(b)
}

// compare reads the broker's own response.
func (c *assumingConn) compare() error {
	const correlationIDBytes, maxBytes = 4, 1 << 20
	var size uint32
	if err := binary.Read(c.Conn, binary.BigEndian, &size); err != nil {
		return err
	}
	if size < correlationIDBytes || size > maxBytes {
		return errOtherVersions
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(c.Conn, frame); err != nil {
		return err
	}
	own := kmsg.ApiVersionsResponse{Version: c.versions.Version}
	if own.ReadFrom(frame[correlationIDBytes:]) != nil || own.ErrorCode != 0 || !offerTheSame(&own, c.versions) {
		return errOtherVersions
	}
	if own.ThrottleMillis > 0 {
		c.throttled(time.Duration(own.ThrottleMillis) * time.Millisecond)
	}
	return nil
}

// offerTheSame ignores the order, which Kafka does not define, and the levels of features, which belong to the cluster.
func offerTheSame(a, b *kmsg.ApiVersionsResponse) bool {
	ranges := func(r *kmsg.ApiVersionsResponse) map[any][2]int16 {
		all := map[any][2]int16{}
		for _, k := range r.ApiKeys {
			all[k.ApiKey] = [2]int16{k.MinVersion, k.MaxVersion}
		}
		for _, f := range r.SupportedFeatures {
			all[f.Name] = [2]int16{f.MinVersion, f.MaxVersion}
		}
		return all
	}
	return maps.Equal(ranges(a), ranges(b))
}

// wasWronglyAssumed reports whether a request failed because of the assumption. It has then changed nothing.
func wasWronglyAssumed(err error) bool { return errors.Is(err, errOtherVersions) }
