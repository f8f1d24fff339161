package proxy

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/internal/testkit/parallel"
)

// A consumer that commits each record reads a record again if its group removes it at the commit. A member that is
// removed at a heartbeat joins again.
func TestRemovedConsumers(t *testing.T) {
	parallel.InShortRun(t)
	for name, group := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		t.Run(name, func(t *testing.T) {
			p, connect := through(t)
			writer := connect("writer")
			lost := make(chan struct{}, 10)
			reader := connect("reader", append(group, kgo.ConsumerGroup("mail"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
				kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.HeartbeatInterval(100*time.Millisecond),
				kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { lost <- struct{}{} }))...)
			next := func(want string) {
				t.Helper()
				got, err := values(t.Context(), reader, 1)
				if err != nil || !slices.Equal(got, []string{want}) {
					t.Fatalf("%q, %v, want %q", got, err, want)
				}
			}
			write := func(value string) {
				t.Helper()
				if err := writer.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
			write("one")
			next("one")
			if err := reader.CommitUncommittedOffsets(t.Context()); err != nil {
				t.Fatal(err)
			}
			write("two")
			next("two")
			if _, err := p.faults.add(t.Context(), apps.Injection{
				Request: apps.Consumer, Group: "mail", Redeliver: true,
				Times: 1,
			}); err != nil {
				t.Fatal(err)
			}
			if err := reader.CommitUncommittedOffsets(t.Context()); err == nil {
				t.Error("a consumer that its group removed has committed")
			}
			next("two")
			<-lost
			if err := reader.CommitUncommittedOffsets(t.Context()); err != nil {
				t.Fatal(err)
			}
			if _, err := p.faults.add(t.Context(), apps.Injection{Request: apps.Consumer, Group: "mail", Times: 1}); err != nil {
				t.Fatal(err)
			}
			<-lost
			write("three")
			next("three")
		})
	}
}
