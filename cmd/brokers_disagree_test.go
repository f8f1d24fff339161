package cmd

import (
	"cmp"
	"slices"
	"testing"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd/cli"
	"kdrill/cmd/group"
	"kdrill/cmd/records"
	"kdrill/cmd/testkit"
	"kdrill/cmd/topic"
)

// threeBrokers starts a cluster with the topics gone and grown, and returns its metadata.
func threeBrokers(t *testing.T, id string) (shop, *kmsg.MetadataResponse) {
	t.Helper()
	kafka, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.ClusterID(id), kfake.SeedTopics(1, "gone", "grown"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(kafka.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(kafka.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	m, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	return shop{t, kafka, client}, m
}

// expectWithRecords is [shop.expect] with the commands for records. Their input is one line.
func (s shop) expectWithRecords(calls ...testkit.Call) {
	s.Helper()
	var program testkit.Program = func(a *cli.App) []*cobra.Command {
		return []*cobra.Command{topic.NewTopic(a), group.NewGroups(a), records.NewTail(a), records.NewProduce(a)}
	}
	for _, call := range calls {
		call.Input = "tea\n"
		program.Expect(s.T, call, "-b", s.kafka.ListenAddrs()[0])
	}
}

// freezeFirstBroker makes the bootstrap broker answer with the same metadata for ever.
func freezeFirstBroker(s shop, frozen *kmsg.MetadataResponse) {
	s.kafka.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.kafka.KeepControl()
		if s.kafka.CurrentNode() != 0 {
			return nil, nil, false
		}
		resp, asked := *frozen, r.(*kmsg.MetadataRequest).Topics
		if resp.Version = r.GetVersion(); asked != nil {
			resp.Topics = nil
		}
		for _, one := range asked {
			found := kmsg.MetadataResponseTopic{Topic: one.Topic, ErrorCode: kerr.UnknownTopicOrPartition.Code}
			if i := slices.IndexFunc(frozen.Topics, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == *one.Topic }); i >= 0 {
				found = frozen.Topics[i]
			}
			resp.Topics = append(resp.Topics, found)
		}
		return &resp, nil, true
	})
}

func TestABootstrapBrokerWithOldMetadataIsNotBelieved(t *testing.T) {
	newComputer(t)
	s, before := threeBrokers(t, "shop")
	k := kadm.NewClient(s.client)
	_, notCreated := k.CreateTopic(t.Context(), 1, 1, nil, "late")
	_, notDeleted := k.DeleteTopic(t.Context(), "gone")
	_, notGrown := k.UpdatePartitions(t.Context(), 3, "grown")
	if err := cmp.Or(notCreated, notDeleted, notGrown); err != nil {
		t.Fatal(err)
	}
	freezeFirstBroker(s, before)
	s.expectWithRecords([]testkit.Call{
		{Command: "produce late", Want: "written to late/0"},
		{Command: "produce grown -p 2", Want: "written to grown/2"},
		{Command: "tail late", Want: "tea"},
		{Command: "tail grown", Want: "tea"},
		{Command: "topic describe late", Want: "late 1 partition"},
		{Command: "topic describe grown", Want: "grown 3 partitions"},
		{Command: "topic delete late --dry-run", Want: "late"},
		{Command: "produce gone", Fails: "there is no topic gone"},
		{Command: "tail gone", Fails: "there is no topic gone"},
		{Command: "topic describe gone", Fails: "there is no topic gone"},
		{Command: "topic delete gone --dry-run", Fails: "there is no topic gone"},
	}...)
}

func TestAdvertisedAddressesOfAnotherClusterEndACommand(t *testing.T) {
	newComputer(t)
	s, m := threeBrokers(t, "shop")
	_, other := threeBrokers(t, "other")
	m.Brokers = other.Brokers
	freezeFirstBroker(s, m)
	for _, command := range []string{"groups", "groups -o name", "topic describe grown", "tail grown", "produce grown -k a"} {
		s.expectWithRecords(testkit.Call{Command: command, Fails: "another cluster answers"})
	}
}
