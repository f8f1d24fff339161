package kraft

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
)

// controllers answers like the active controller, whose fields a test changes.
type controllers struct {
	mu        sync.Mutex
	old       time.Time // until then, an earlier process is registered
	epoch     int64     // of the registration, 0 without one
	unfenced  bool
	leads     bool // the broker leads something
	heartbeat int
	previous  []int64 // epochs that brokers reported as their last one
}

func (c *controllers) ask(_ context.Context, r kmsg.Request) (kmsg.Response, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch r := r.(type) {
	case *kmsg.BrokerRegistrationRequest:
		answer := kmsg.NewPtrBrokerRegistrationResponse()
		if time.Now().Before(c.old) {
			answer.ErrorCode = kerr.DuplicateBrokerRegistration.Code
			return answer, nil
		}
		c.epoch += 10
		c.previous = append(c.previous, r.PreviousBrokerEpoch)
		answer.BrokerEpoch = c.epoch
		return answer, nil
	case *kmsg.BrokerHeartbeatRequest:
		c.heartbeat++
		answer := kmsg.NewPtrBrokerHeartbeatResponse()
		if r.BrokerEpoch != c.epoch {
			answer.ErrorCode = kerr.StaleBrokerEpoch.Code
			return answer, nil
		}
		c.unfenced = c.unfenced || !r.WantFence
		answer.IsCaughtUp, answer.IsFenced, answer.ShouldShutdown = true, !c.unfenced, r.WantShutdown && !c.leads
		return answer, nil
	}
	return nil, context.Canceled
}

func TestLifecycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &controllers{old: time.Now().Add(5 * time.Second), leads: true}
		l := &Lifecycle{
			BrokerID: 1, Dirs: func() (online, failed []record.UUID) { return nil, nil }, Previous: 7, Interval: 2 * time.Second, Ask: c.ask, Images: image.NewImages(), Log: slog.New(slog.DiscardHandler),
			Describe: func() ([]kmsg.BrokerRegistrationRequestListener, *string) { return nil, nil },
		}
		began := time.Now()
		if l.Epoch() != -1 || l.Health() == nil {
			t.Errorf("epoch %d before the registration", l.Epoch())
		}
		if err := l.Register(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took < 5*time.Second || took > 6*time.Second || l.Epoch() != 10 {
			t.Errorf("registered after %v with epoch %d, while an earlier process was registered for 5s", took, l.Epoch())
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() { _ = l.Run(ctx) }()
		time.Sleep(time.Second)
		if l.Health() == nil {
			t.Error("healthy, but not ready")
		}
		l.Ready()
		time.Sleep(time.Second)
		if err := l.Health(); err != nil {
			t.Errorf("ready, but %v", err)
		}

		c.mu.Lock()
		c.epoch = 50 // the controllers have another registration
		c.mu.Unlock()
		time.Sleep(3 * time.Second)
		if l.Epoch() != 60 || l.Health() != nil {
			t.Errorf("epoch %d after the controllers forgot the broker, %v", l.Epoch(), l.Health())
		}

		c.mu.Lock()
		if !slices.Equal(c.previous, []int64{7, 10}) {
			t.Errorf("previous epochs %v", c.previous)
		}
		c.mu.Unlock()

		left := make(chan error, 1)
		go func() { left <- l.Leave(ctx) }()
		time.Sleep(time.Second)
		select {
		case <-left:
			t.Error("the broker may stop although it leads")
		default:
		}
		c.mu.Lock()
		c.leads = false
		c.mu.Unlock()
		if err := <-left; err != nil {
			t.Error(err)
		}
		cancel()
		synctest.Wait()
	})
}

func TestEnvelope(t *testing.T) {
	if got, want := string(principal("User:a:b", true)), "\x00\x00\x05User\x04a:b\x01\x00"; got != want {
		t.Errorf("principal %q, want %q", got, want)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	answer := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	answer.Version, answer.Topics = 7, []kmsg.CreateTopicsResponseTopic{{Topic: "orders"}}
	data := answer.AppendTo([]byte{0, 0, 0, 9, 0})
	if got, err := open(req, data); err != nil || got.(*kmsg.CreateTopicsResponse).Topics[0].Topic != "orders" {
		t.Errorf("got %+v, %v", got, err)
	}
	for n := range data {
		if _, err := open(req, data[:n]); err == nil {
			t.Errorf("the first %d bytes of %d are accepted", n, len(data))
		}
	}
}

// A broker that does not support the cluster's level of a feature says which one.
func TestUnsupportedFeature(t *testing.T) {
	im, err := image.New().Apply(&record.FeatureLevel{Name: image.MetadataVersion, Level: 99})
	if err != nil {
		t.Fatal(err)
	}
	l := &Lifecycle{
		BrokerID: 1, Dirs: func() (online, failed []record.UUID) { return nil, nil }, Images: image.NewImages(), Log: slog.New(slog.DiscardHandler),
		Describe: func() ([]kmsg.BrokerRegistrationRequestListener, *string) { return nil, nil },
		Ask: func(context.Context, kmsg.Request) (kmsg.Response, error) {
			answer := kmsg.NewPtrBrokerRegistrationResponse()
			answer.ErrorCode = kerr.UnsupportedVersion.Code
			return answer, nil
		},
	}
	l.Images.Publish(im)
	const want = "the controllers refuse broker 1: this release supports the levels 7 to 33 of metadata.version, but the cluster has level 99"
	if err := l.Register(t.Context()); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
