package cmd

import (
	"testing"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
	"kdrill/cmd/group"
	"kdrill/cmd/testkit"
	"kdrill/cmd/topic"
)

var topicsAndGroups testkit.Program = func(a *cli.App) []*cobra.Command {
	return []*cobra.Command{topic.NewTopic(a), topic.NewTopics(a), group.NewGroup(a)}
}

func TestAResetPrintsTheOffsetsThatUndoIt(t *testing.T) {
	newComputer(t)
	client, address := testkit.Orders(t)
	if err := client.ProduceSync(t.Context(), kgo.StringRecord("tea"), kgo.StringRecord("milk")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	const reset = "group reset billing --topic orders --yes "
	for _, call := range []testkit.Call{
		{Command: reset + "--to-latest", Want: "billing orders/0 none 2"},
		{Command: reset + "--to-offset 1", Want: "billing orders/0 2 1"},
		{Command: reset + "--to-earliest -o json", Want: `"offsets":[{`},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", address)
	}
}

func TestADryRunLeavesATopicAsItIs(t *testing.T) {
	newComputer(t)
	client, address := testkit.Orders(t)
	for _, call := range []testkit.Call{
		{Command: "topic alter orders --partitions 3 --dry-run", Want: "orders"},
		{Command: "topic move --cancel --dry-run", Want: "nothing would change"},
		{Command: "topic create orders --dry-run", Fails: "exists"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", address)
	}
	if topics, err := kadm.NewClient(client).ListTopics(t.Context()); err != nil || len(topics["orders"].Partitions) != 1 {
		t.Errorf("got %v, %v", topics, err)
	}
}

func TestTheDryRunOfAMovePrintsItsPlanEvenIfItIsAccepted(t *testing.T) {
	newComputer(t)
	kafka, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	for _, call := range []testkit.Call{
		{Command: "topic create orders --partitions 1 --replication-factor 2", Want: "orders"},
		{Command: "topics", Want: "orders"},
		{Command: "topic move orders --replication-factor 1 --dry-run --yes", Want: "orders/0"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", kafka.ListenAddrs()[0])
	}
}

func TestTheMoveOfAnotherToolIsCancelledOnlyOnRequest(t *testing.T) {
	newComputer(t)
	kafka, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	kafka.ControlKey(int16(kmsg.ListPartitionReassignments), func(request kmsg.Request) (kmsg.Response, error, bool) {
		kafka.KeepControl()
		response := request.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		moving := kmsg.ListPartitionReassignmentsResponseTopicPartition{Replicas: []int32{0, 1}, AddingReplicas: []int32{1}}
		response.Topics = []kmsg.ListPartitionReassignmentsResponseTopic{{Topic: "orders"}}
		response.Topics[0].Partitions = append(response.Topics[0].Partitions, moving)
		return response, nil, true
	})

	for _, call := range []testkit.Call{
		{Command: "topic move --cancel --dry-run", Fails: "orders/0 is moving: to cancel it, add --all-moves"},
		{Command: "topic move --cancel", Fails: reassign.ErrOnlyOtherMoves.Error()},
		{Command: "topic move --cancel --all-moves --force --dry-run", Want: "orders/0"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", kafka.ListenAddrs()[0])
	}
}

func TestInternalTopicsAreListedOnRequest(t *testing.T) {
	newComputer(t)
	client, address := testkit.Orders(t)
	if _, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, 1, nil, admin.OffsetsTopic); err != nil {
		t.Fatal(err)
	}
	topicsAndGroups.Expect(t, testkit.Call{Command: "topics --internal", Want: admin.OffsetsTopic}, "--bootstrap-server", address)
}

func TestAScriptSetsNoTinyRetentionWithoutItsUnit(t *testing.T) {
	newComputer(t)
	client, address := testkit.Orders(t)
	const alter, advice = "topic alter orders --config ", "A number without a unit means "
	topicsAndGroups.Expect(t, testkit.Call{Command: alter + "retention.ms=3", Fails: advice}, "--bootstrap-server", address)
	if err := client.ProduceSync(t.Context(), kgo.StringRecord("tea")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for _, call := range []testkit.Call{
		{Command: alter + "retention.ms=3", Fails: advice + "milliseconds: write the unit, as in 3d or 3ms"},
		{Command: alter + "retention.ms=168", Fails: advice},
		{Command: alter + "retention.ms=604800", Fails: advice},
		{Command: alter + "retention.bytes=20", Fails: advice + "bytes"},
		{Command: "topic describe orders -o json", Want: `"configs":{}`},
		{Command: alter + "retention.ms=86400000", Want: "altered"},
		{Command: alter + "retention.ms=60000", Want: "altered"},
		{Command: alter + "retention.ms=1000", Want: "altered"},
		{Command: alter + "retention.ms=7 --yes", Want: "altered"},
		{Command: alter + "retention.ms=3ms", Want: "altered"},
		{Command: alter + "retention.ms=30", Want: "altered"}, // longer than before
		{Command: alter + "retention.bytes=20B", Want: "altered"},
		{Command: "topic create week --config retention.ms=7", Fails: advice + "milliseconds: write the unit, as in 3d or 7ms"},
		{Command: "topic create week --config retention.bytes=20", Fails: advice + "bytes"},
		{Command: "topic create week --config retention.ms=7d", Want: "created"},
		{Command: "topic create brief --config retention.ms=7 --yes", Want: "created"},
		{Command: "topic create twin --like brief", Want: "created"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", address)
	}
}

func TestDeletedConfigsAreAListOfKnownNames(t *testing.T) {
	newComputer(t)
	_, address := testkit.Orders(t)
	const alter = "topic alter orders --yes "
	for _, call := range []testkit.Call{
		{Command: alter + "--config retention.ms=1000 --config retention.bytes=5000"},
		{Command: alter + "--delete-config retention.ms=1000", Fails: "takes only names"},
		{Command: alter + "--delete-config retention.bytes,log.retention.ms", Fails: "did you mean retention.ms?"},
		{Command: alter + "--delete-config colour.of.records", Fails: "topics have no config colour.of.records"},
		{Command: alter + "--delete-config retention.ms,retention.bytes --dry-run", Want: "retention.ms of\nretention.bytes of"},
		{Command: alter + "--delete-config retention.ms,retention.bytes", Want: "altered"},
		{Command: alter + "--delete-config retention.ms,retention.bytes --dry-run", Want: "nothing would change"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", address)
	}
}

func TestAResetThatLeavesOutAPartitionDoesNotSucceed(t *testing.T) {
	newComputer(t)
	_, address := testkit.Orders(t)
	for _, call := range []testkit.Call{
		{Command: "topic create wide --partitions 2"},
		{Command: "group reset old --topic wide/0 --to-earliest"},
		{Command: "group reset other --topic wide --to-earliest"},
		{Command: "group reset other --to-group old", Fails: "leaves out wide/1: group old has no offset there"},
		{Command: "group reset other --to-group old --topic wide/0", Want: "already has these offsets"},
		{Command: "group reset new --to-group old", Want: "Group new is new"},
	} {
		topicsAndGroups.Expect(t, call, "--bootstrap-server", address)
	}
}
