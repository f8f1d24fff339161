package identity

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// Guard returns a connection to a broker that only serves the pinned cluster. conn must be above TLS.
//
// After the login, it puts one Metadata request without topics before the first request of the client, and takes the response out again.
// Requests for which readOnly is true follow at once, so they take no longer. Others wait for the result. readOnly may be nil.
// throttled gets the delays that a quota announces in these first responses, and offered gets the response to ApiVersions.
// Both may be nil.
//
// A controller of KRaft does not serve Metadata, and is not checked. Nor is a broker before Kafka 1.0 that requires a login.
func (p *Pin) Guard(
	conn net.Conn, address string, readOnly func(request []byte) bool,
	throttled func(time.Duration), offered func(*kmsg.ApiVersionsResponse),
) net.Conn {
	if p == nil {
		return conn
	}
	return &guarded{
		Conn: conn, pin: p, address: address, readOnly: readOnly, throttled: throttled, offered: offered,
		in: bufio.NewReaderSize(conn, 16), reading: make(chan struct{}, 1), checked: make(chan struct{}), metadataVersion: -1,
	}
}

// BeginCheck sends the Metadata request of a connection from [Pin.Guard], without waiting for the response. Call it between the
// handshake and the first request. It ignores other connections.
func BeginCheck(conn net.Conn) {
	g, isGuarded := conn.(*guarded)
	if !isGuarded || g.isChecked() {
		return
	}
	g.mu.Lock()
	g.readVersions()
	question := g.question()
	g.mu.Unlock()
	if len(question) == 0 {
		return
	}
	if _, err := g.Conn.Write(question); err != nil {
		g.setResult(err)
	}
}

// guarded relies on a client that writes a whole request in one call, and has no other request open during its handshake.
type guarded struct {
	net.Conn
	pin       *Pin
	address   string
	readOnly  func([]byte) bool
	throttled func(time.Duration)
	offered   func(*kmsg.ApiVersionsResponse)

	reading chan struct{} // a lock for in, whose wait can be given up
	in      *bufio.Reader

	mu              sync.Mutex
	versionsRequest *kmsg.ApiVersionsRequest // nil unless its response is being read
	versionsFrame   []byte
	metadataVersion int16   // -1 until the server has listed its versions
	clientID        *string // of the latest request; quotas and some services depend on it
	asked           bool
	waiting         bool // a change waits for the result
	writeDeadline   time.Time

	conclude sync.Once
	checked  chan struct{} // closed when result is set
	result   error
}

const (
	oldestMetadata = 2 // the first version with the id of the cluster
	usualMetadata  = 4 // every Kafka since 0.11 serves it
	correlationID  = math.MaxInt32
	longestFrame   = 1 << 20
	// longestWait limits the wait for the id if the client has set no deadline.
	longestWait = 30 * time.Second
)

// UnknownDelay is reported when a broker refuses the version of ApiVersions. That response has no field for the delay of a quota.
const UnknownDelay time.Duration = -1

// Write implements [net.Conn].
func (g *guarded) Write(request []byte) (int, error) {
	if g.isChecked() {
		return g.writeIfAccepted(request)
	}
	question, handshake := g.prepare(request)
	if handshake {
		return g.Conn.Write(request)
	}
	if g.readOnly != nil && g.readOnly(request) {
		n, err := g.Conn.Write(slices.Concat(question, request))
		return max(0, n-len(question)), err
	}
	if len(question) > 0 {
		if _, err := g.Conn.Write(question); err != nil {
			return 0, err
		}
	}
	g.awaitResult()
	return g.writeIfAccepted(request)
}

func (g *guarded) writeIfAccepted(request []byte) (int, error) {
	if g.result != nil {
		return 0, g.result
	}
	return g.Conn.Write(request)
}

// prepare returns the Metadata request if it must be sent before a request, and reports whether that request is part of the handshake.
func (g *guarded) prepare(request []byte) (question []byte, handshake bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.asked {
		return nil, false
	}
	g.readVersions()
	r := kbin.Reader{Src: request}
	r.Int32() // the length
	key := kmsg.Key(r.Int16())
	version := r.Int16()
	r.Int32() // the correlation id
	g.clientID = r.NullableString()
	switch {
	case key == kmsg.ApiVersions && g.metadataVersion < 0:
		g.versionsRequest = &kmsg.ApiVersionsRequest{Version: version}
		return nil, true
	case key == kmsg.SASLHandshake && version == 0: // before Kafka 1.0, the login follows without headers
		g.setResult(nil)
		return nil, true
	case key == kmsg.SASLHandshake, key == kmsg.SASLAuthenticate:
		return nil, true
	}
	question = g.question()
	return question, question == nil
}

// question returns the Metadata request, or nil if it was sent, or the server does not report an id. g.mu is held.
func (g *guarded) question() []byte {
	switch {
	case g.asked:
		return nil
	case g.metadataVersion < 0:
		g.metadataVersion = usualMetadata
	case g.metadataVersion < oldestMetadata:
		g.setResult(nil)
		return nil
	}
	g.asked = true
	metadata := &kmsg.MetadataRequest{Version: g.metadataVersion, Topics: []kmsg.MetadataRequestTopic{}}
	var options []kmsg.RequestFormatterOpt
	if g.clientID != nil {
		options = append(options, kmsg.FormatterClientID(*g.clientID))
	}
	return kmsg.NewRequestFormatter(options...).AppendRequest(nil, metadata, correlationID)
}

// readVersions chooses the version of Metadata from the response to ApiVersions, if that has arrived. 0 stands for none.
func (g *guarded) readVersions() {
	request := g.versionsRequest
	frame := g.versionsFrame
	g.versionsRequest = nil
	g.versionsFrame = nil
	const header = 8 // the length and the correlation id
	if request == nil || len(frame) < header {
		return
	}
	response := kmsg.ApiVersionsResponse{Version: request.Version}
	if response.ReadFrom(frame[header:]) != nil || response.ErrorCode != 0 {
		if g.throttled != nil {
			g.throttled(UnknownDelay)
		}
		return
	}
	g.reportThrottle(response.ThrottleMillis)
	if g.offered != nil {
		g.offered(&response)
	}
	g.metadataVersion = 0
	for _, api := range response.ApiKeys {
		if api.ApiKey == int16(kmsg.Metadata) {
			g.metadataVersion = min(max(usualMetadata, api.MinVersion), api.MaxVersion)
		}
	}
}

// awaitResult waits for the id before a change. The client does not read yet, unless it expects no responses at all.
func (g *guarded) awaitResult() {
	g.mu.Lock()
	g.waiting = true
	wait := longestWait
	if !g.writeDeadline.IsZero() {
		wait = time.Until(g.writeDeadline)
	}
	g.mu.Unlock()
	defer time.AfterFunc(wait, g.timeOut).Stop()
	background.Go(func() {
		select {
		case g.reading <- struct{}{}:
			defer func() { <-g.reading }()
			g.readID()
		case <-g.checked: // by a Read that was already waiting
		}
	})
	<-g.checked
}

func (g *guarded) timeOut() {
	g.setResult(&net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded})
}

// SetWriteDeadline implements [net.Conn]. The client cancels a write with a deadline that has passed.
func (g *guarded) SetWriteDeadline(t time.Time) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.writeDeadline = t
	cancels := !t.IsZero() && time.Until(t) <= 0
	if cancels && g.waiting {
		g.timeOut()
	}
	return g.Conn.SetWriteDeadline(t)
}

// Read implements [net.Conn].
func (g *guarded) Read(b []byte) (int, error) {
	g.reading <- struct{}{}
	defer func() { <-g.reading }()
	if !g.isChecked() {
		if _, err := g.in.Peek(1); err != nil { // the question may be sent while Read waits
			return 0, err
		}
		g.readID()
	}
	if g.isChecked() && g.result != nil {
		return 0, g.result
	}
	n, err := g.in.Read(b)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.versionsRequest != nil && len(g.versionsFrame) < longestFrame {
		g.versionsFrame = append(g.versionsFrame, b[:n]...)
	}
	return n, err
}

// readID reads the response to the Metadata request, if it is the next one. g.reading is held.
func (g *guarded) readID() {
	g.mu.Lock()
	asked := g.asked
	version := g.metadataVersion
	g.mu.Unlock()
	if !asked || g.isChecked() {
		return
	}
	response, err := readMetadata(g.in, version)
	if err == nil {
		g.reportThrottle(response.ThrottleMillis)
	}
	switch {
	case err != nil:
		g.setResult(err)
	case response.ClusterID != nil && *response.ClusterID != "":
		g.setResult(g.pin.Check(g.address, *response.ClusterID))
	case len(response.Brokers) == 0 && !g.pin.takesAnyID(): // it is starting, and the client will connect again
		g.setResult(net.ErrClosed)
	default:
		g.setResult(g.pin.Check(g.address, ""))
	}
}

func (g *guarded) reportThrottle(ms int32) {
	if ms > 0 && g.throttled != nil {
		g.throttled(time.Duration(ms) * time.Millisecond)
	}
}

func readMetadata(from io.Reader, version int16) (*kmsg.MetadataResponse, error) {
	var size uint32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > longestFrame {
		return nil, fmt.Errorf("the list of brokers has %d bytes", size)
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(from, frame); err != nil {
		return nil, err
	}
	response := &kmsg.MetadataResponse{Version: version}
	r := kbin.Reader{Src: frame}
	answered := r.Int32()
	if response.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	if answered != correlationID || response.ReadFrom(r.Src) != nil {
		return nil, errors.New("the list of brokers is invalid")
	}
	return response, nil
}

func (g *guarded) setResult(err error) {
	g.conclude.Do(func() {
		g.result = err
		close(g.checked)
	})
}

func (g *guarded) isChecked() bool {
	select {
	case <-g.checked:
		return true
	default:
		return false
	}
}
