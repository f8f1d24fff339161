package broker

import (
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Connections that do nothing are no reason for a log to be without files.
func TestIdleConnectionsLeaveLogsTheirFiles(t *testing.T) {
	c := startAlone(t)
	b := c.brokers[1]
	c.signal(b, syscall.SIGTERM)
	c.await(b)
	c.start(b, "KDRILL_TEST_OPEN_FILES=64")
	c.awaitBrokers(1)
	for range 100 {
		conn, err := net.Dial("tcp", b.addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	client := c.client(t, kgo.AllowAutoTopicCreation())
	for topic := range 5 {
		record := &kgo.Record{Topic: fmt.Sprint("topic-", topic), Value: []byte("x")}
		if err := client.ProduceSync(t.Context(), record).FirstErr(); err != nil {
			t.Error(err)
		}
	}
	said, err := os.ReadFile(b.log)
	if n := strings.Count(string(said), "too many connections"); err != nil || n != 1 || strings.Contains(string(said), "too many open files") {
		t.Errorf("it is said %d times that connections are too many, %v", n, err)
	}
}
