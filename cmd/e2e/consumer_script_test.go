package e2e

import (
	"context"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// joinGroup is the command consumer SERVERS TOPIC GROUP. It starts a consumer with the protocol of Kafka 4, which reads until the
// script ends.
func joinGroup(ts *testscript.TestScript, _ bool, args []string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(args[0], ",")...), kgo.ConsumeTopics(args[1]), kgo.ConsumerGroup(args[2]),
		kgo.ServerSideBalancer())
	ts.Check(err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for !client.PollFetches(context.Background()).IsClientClosed() {
		}
	}()
	ts.Defer(func() {
		client.Close()
		<-done
	})
}

// commitRecords is the command commit SERVERS TOPIC GROUP COUNT. It reads the first records of a topic with one partition, and commits the
// offset after them with its leader epoch.
func commitRecords(ts *testscript.TestScript, _ bool, args []string) {
	count, err := strconv.Atoi(args[3])
	ts.Check(err)
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(args[0], ",")...), kgo.ConsumeTopics(args[1]))
	ts.Check(err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), ample)
	defer cancel()

	var read []kgo.Record
	for len(read) < count {
		client.PollRecords(ctx, count-len(read)).EachRecord(func(r *kgo.Record) { read = append(read, *r) })
		ts.Check(ctx.Err())
	}
	ts.Check(kadm.NewClient(client).CommitAllOffsets(ctx, args[2], kadm.OffsetsFromRecords(read...)))
}
