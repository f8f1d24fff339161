package client

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/config"
)

// deadAddress returns an address that refuses connections: the client's end of a connection, which keeps the port taken.
func deadAddress(t *testing.T, live string) string {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", live)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn.LocalAddr().String()
}

// sendHeartbeat sends one heartbeat over a new client with some settings.
func sendHeartbeat(t *testing.T, settings string, seeds ...string) error {
	t.Helper()
	f, err := config.Parse("", []byte("retry.backoff.ms=1\nbootstrap.servers="+strings.Join(seeds, ",")+"\n"+settings))
	if err != nil {
		t.Fatal(err)
	}
	s, err := readSettings(f)
	if err != nil {
		t.Fatal(err)
	}
	client, err := kgo.NewClient(append(s.options, kgo.ConsumerGroup(""), kgo.ConsumeTopics())...)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	_, err = (&kmsg.HeartbeatRequest{Group: "g", MemberID: "m"}).RequestWith(t.Context(), client)
	return err
}

func TestAReaderKeepsSearchingItsCoordinatorAmongDeadBrokers(t *testing.T) {
	t.Parallel()
	const reader = "consume=orders\ngroup.id=g\n"
	c, _ := startOrders(t)
	live := c.ListenAddrs()[0]
	dead := deadAddress(t, live)
	if err := sendHeartbeat(t, reader, append(slices.Repeat([]string{dead}, 6), live)...); err != nil {
		t.Errorf("it has given up: %v", err)
	}

	for settings, isPassing := range map[string]bool{
		reader: true, reader + "like=franz-go": false, reader + "to=copies": false, "produce=orders": false,
	} {
		err := sendHeartbeat(t, settings, dead)
		if err == nil || !strings.Contains(err.Error(), "refused") || kgo.IsRetryableBrokerErr(err) != isPassing {
			t.Errorf("%q: got %v, want a refusal that is passing: %t", settings, err, isPassing)
		}
	}
}

func TestOtherFailuresOfAConnectionKeepTheirCause(t *testing.T) {
	denied := &net.OpError{Op: "dial", Net: "tcp", Err: syscall.EACCES}
	for _, want := range []error{nil, denied, syscall.ECONNREFUSED} {
		dial := withPassingRefusals(func(context.Context, string, string) (net.Conn, error) { return nil, want })
		if _, err := dial(t.Context(), "tcp", "broker"); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
