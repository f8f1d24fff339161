package identity

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kdrill/internal/route"
)

// broker is a cluster that counts the requests which get past the handshake.
type broker struct {
	address           string
	metadata, changes atomic.Int32
	produced          chan struct{}
}

func startBroker(t *testing.T, id string, options ...kfake.Opt) *broker {
	t.Helper()
	fake, err := kfake.NewCluster(append(options, kfake.NumBrokers(1), kfake.ClusterID(id), kfake.SeedTopics(1, "orders"))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	b := &broker{address: fake.ListenAddrs()[0], produced: make(chan struct{}, 100)}
	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		switch request.(type) {
		case *kmsg.MetadataRequest:
			b.metadata.Add(1)
		case *kmsg.DeleteTopicsRequest:
			b.changes.Add(1)
		case *kmsg.ProduceRequest:
			b.produced <- struct{}{}
		}
		return nil, nil, false
	})
	return b
}

func connect(t *testing.T, pin *Pin, b *broker, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	listsGroups := func(request []byte) bool { return kmsg.Key(request[5]) == kmsg.ListGroups }
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if err := pin.Rejected(address); err != nil {
			return nil, err
		}
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return pin.Guard(conn, address, listsGroups, nil, nil), nil
	}
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(b.address), kgo.Dialer(dial), kgo.RequestRetries(0))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func TestOnlyThePinnedClusterIsUsed(t *testing.T) {
	noMetadata := kversion.Stable()
	noMetadata.SetMaxKeyVersion(int16(kmsg.Metadata), -1)
	login := []kfake.Opt{kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-256", "ann", "secret")}
	for name, tt := range map[string]struct {
		id       string
		server   []kfake.Opt
		client   []kgo.Opt
		rejected bool
		asked    int32
	}{
		"the same cluster": {id: "dev", asked: 1},
		"another cluster":  {id: "live", rejected: true, asked: 1},
		"after a login": {
			id: "live", server: login, client: []kgo.Opt{kgo.SASL(scram.Auth{User: "ann", Pass: "secret"}.AsSha256Mechanism())},
			rejected: true, asked: 1,
		},
		"an old broker": {id: "live", server: []kfake.Opt{kfake.MaxVersions(kversion.V0_10_2())}, rejected: true, asked: 1},
		"a controller":  {id: "dev", server: []kfake.Opt{kfake.MaxVersions(noMetadata)}},
	} {
		for _, request := range []kmsg.Request{kmsg.NewPtrListGroupsRequest(), kmsg.NewPtrDeleteTopicsRequest()} {
			t.Run(name+"/"+kmsg.NameForKey(request.Key()), func(t *testing.T) {
				b := startBroker(t, tt.id, tt.server...)
				seed := connect(t, Expect("dev"), b, tt.client...).SeedBrokers()[0]
				if tt.rejected {
					expectRejection(t, seed, request, b)
				} else {
					expectService(t, seed, request)
				}
				if got := b.metadata.Load(); got != tt.asked {
					t.Errorf("%d requests for metadata, want %d", got, tt.asked)
				}
			})
		}
	}
}

func expectService(t *testing.T, seed *kgo.Broker, request kmsg.Request) {
	t.Helper()
	for range 2 {
		if _, err := seed.Request(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
}

func expectRejection(t *testing.T, seed *kgo.Broker, request kmsg.Request, b *broker) {
	t.Helper()
	_, err := seed.Request(t.Context(), request)
	if route.Failure(err) == nil || !strings.Contains(err.Error(), "id live instead of dev") {
		t.Errorf("got %v", err)
	}
	if b.changes.Load() > 0 {
		t.Error("the change has arrived")
	}
}

// Such a client reads from its connection before it has written to it.
func TestAProducerWithoutAcknowledgementsIsServed(t *testing.T) {
	b := startBroker(t, "dev")
	pin := new(Pin)
	client := connect(t, pin, b, kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite())
	if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-b.produced:
	case <-time.After(time.Minute):
		t.Error("the record has not arrived")
	}
	if pin.ID() != "dev" {
		t.Errorf("pinned %q", pin.ID())
	}
}

func FuzzReadMetadata(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x08\x7f\xff\xff\xff\x00\x00\x00\x00"), uint8(4))
	f.Fuzz(func(t *testing.T, frame []byte, version uint8) {
		if response, err := readMetadata(strings.NewReader(string(frame)), int16(version%14)); (response == nil) == (err == nil) {
			t.Errorf("%v, %v", response, err)
		}
	})
}
