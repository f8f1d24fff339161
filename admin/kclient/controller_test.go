package kclient

import (
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// In KRaft brokers name any of them as the controller, one in their advertised.listeners that cannot be reached included.
func TestAnotherBrokerIsAskedWhereTheControllerIsOutOfReach(t *testing.T) {
	hangs, err := net.Listen("tcp", "127.0.0.1:0") // the kernel takes connections, and nothing answers them
	if err != nil {
		t.Fatal(err)
	}
	defer hangs.Close()
	fake, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	asked := 0
	fake.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		answer := r.ResponseKind().(*kmsg.MetadataResponse)
		for i, address := range []string{fake.ListenAddrs()[0], hangs.Addr().String()} {
			host, port, _ := net.SplitHostPort(address)
			number, _ := strconv.Atoi(port)
			b := kmsg.NewMetadataResponseBroker()
			b.NodeID, b.Host, b.Port = int32(i+1), host, int32(number)
			answer.Brokers = append(answer.Brokers, b)
		}
		if answer.ControllerID = 2; asked > 0 {
			answer.ControllerID = 1
		}
		asked++
		return answer, nil, true
	})
	c, err := NewClient(Config{Bootstrap: fake.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.AtController(t.Context(), func(ctx context.Context, a Controller) error {
		_, err := a.(adminClient).CreateTopic(ctx, 1, 1, nil, "orders")
		return err
	}); err != nil {
		t.Error(err)
	}
}

// A change may take longer than a connection.
func TestSlowChangeIsAwaited(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	fake.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		<-time.After(connectTimeout + 100*time.Millisecond)
		answer := r.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		answer.Resources = append(answer.Resources, kmsg.NewIncrementalAlterConfigsResponseResource())
		return answer, nil, true
	})
	c, err := NewClient(Config{Bootstrap: fake.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Change(t.Context(), kmsg.NewPtrIncrementalAlterConfigsRequest()); err != nil {
		t.Error(err)
	}
}

func TestOnlyAnUnsentChangeIsCalledUnsent(t *testing.T) {
	unsent := explainLastAttempt(notSentError{syscall.ECONNREFUSED})
	if !errors.Is(unsent, syscall.ECONNREFUSED) || !strings.HasPrefix(unsent.Error(), "the request was not sent") {
		t.Error(unsent)
	}
	if sent := explainLastAttempt(unsureError{io.EOF}); strings.Contains(sent.Error(), "the request was not sent") {
		t.Error(sent)
	}
}

func TestALargeTopicIsNotBlamedOnTheQuorum(t *testing.T) {
	for partitions, blames := range map[int32]bool{6: true, 50_000: false} {
		req := &kmsg.CreateTopicsRequest{Topics: []kmsg.CreateTopicsRequestTopic{{NumPartitions: partitions}}}
		if got := (&unfinishedError{partitions: partitionsIn(req)}).Error(); strings.Contains(got, "quorum") != blames {
			t.Errorf("%d partitions: got %q, want the quorum in it: %t", partitions, got, blames)
		}
	}
}
