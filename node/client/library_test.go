package client

import (
	"net"
	"slices"
	"strings"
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

// sendHeartbeat sends one heartbeat over a new client with a reader's settings.
func sendHeartbeat(t *testing.T, more string, seeds ...string) error {
	t.Helper()
	const reader = "consume=orders\ngroup.id=g\nretry.backoff.ms=1\nbootstrap.servers="
	f, err := config.Parse("", []byte(reader+strings.Join(seeds, ",")+"\n"+more))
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
	c, _ := startOrders(t)
	live := c.ListenAddrs()[0]
	dead := deadAddress(t, live)
	if err := sendHeartbeat(t, "", append(slices.Repeat([]string{dead}, 6), live)...); err != nil {
		t.Errorf("it has given up: %v", err)
	}

	for more, isPassing := range map[string]bool{"": true, "like=franz-go": false, "to=copies": false} {
		err := sendHeartbeat(t, more, dead)
		if err == nil || !strings.Contains(err.Error(), "refused") || kgo.IsRetryableBrokerErr(err) != isPassing {
			t.Errorf("%q: got %v, want a refusal that is passing: %t", more, err, isPassing)
		}
	}
}
