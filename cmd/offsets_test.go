package cmd

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd/testkit"
)

// committed returns the commit of billing in a partition of orders. Its offset is -1 if there is none.
func (s shop) committed(partition int32) kadm.Offset {
	s.Helper()
	all, err := kadm.NewClient(s.client).FetchOffsets(s.Context(), "billing")
	if err != nil {
		s.Fatal(err)
	}
	if found, exists := all.Lookup("orders", partition); exists {
		return found.Offset
	}
	return kadm.Offset{At: -1}
}

func (s shop) hasOffsets(want ...int64) {
	s.Helper()
	for partition, offset := range want {
		if got := s.committed(int32(partition)).At; got != offset {
			s.Errorf("billing has the offset %d in orders/%d, want %d", got, partition, offset)
		}
	}
}

func TestAResetToTheFutureIsAHarm(t *testing.T) {
	s := newShop(t)
	s.commit(2, "billing")
	in := func(d time.Duration) string { return time.Now().Add(d).Format(time.RFC3339) }
	s.expect(testkit.Call{Command: "group reset billing --to-datetime " + in(6*time.Hour), Fails: "is in the future"})
	s.expect(testkit.Call{Command: "group reset billing --export --to-datetime " + in(6*time.Hour), Fails: "is in the future"})
	s.hasOffsets(2)
	s.expect(testkit.Call{Command: "group reset billing --to-datetime " + in(-time.Hour)})
	s.hasOffsets(0)
	s.expect(testkit.Call{Command: "group reset billing --yes --to-datetime " + in(6*time.Hour)})
	s.hasOffsets(5)
}

func TestAResetKeepsTheMetadataOfACommit(t *testing.T) {
	s := newShop(t)
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "orders", At: 1, LeaderEpoch: -1, Metadata: "stream time"})
	if err := kadm.NewClient(s.client).CommitAllOffsets(t.Context(), "billing", offsets); err != nil {
		t.Fatal(err)
	}
	for i, command := range []string{"group reset billing --to-offset 2", "group skip billing orders/0 2"} {
		s.expect(testkit.Call{Command: command})
		if got := s.committed(0); got.At != int64(2+i) || got.Metadata != "stream time" {
			t.Errorf("after %s, the commit is %+v", command, got)
		}
	}
}

func TestOnlyAMarkedRowRemovesAnOffset(t *testing.T) {
	s := newShop(t)
	s.expect([]testkit.Call{
		{Command: "topic alter orders --partitions 2 --yes"},
		{Command: "group reset billing --topic orders --to-earliest"},
	}...)
	for _, step := range []struct {
		file string
		call testkit.Call
		want []int64
	}{
		{"orders,0,1", testkit.Call{}, []int64{1, 0}},
		{"billing,orders,0,2", testkit.Call{Fails: "leaves out orders/1"}, []int64{2, 0}},
		{"billing,orders,0,3\n#no-offset billing,orders,1,0", testkit.Call{Command: "--topic orders/0"}, []int64{3, 0}},
		{"billing,orders,0,4\n#no-offset billing,orders,1,0", testkit.Call{Want: "orders/1 0 none"}, []int64{4, -1}},
		{"# before the release\nbilling,orders,0,1\n#billing,orders,1,0\n#no-offset billing,orders,7,0", testkit.Call{}, []int64{1, -1}},
	} {
		testkit.WriteFile(t, ".", "saved.csv", step.file)
		step.call.Command = "group reset billing --from-file saved.csv --yes " + step.call.Command
		s.expect(step.call)
		s.hasOffsets(step.want...)
	}
}

func TestARowThatIsTurnedOffCreatesNoGroup(t *testing.T) {
	s := newShop(t)
	testkit.WriteFile(t, ".", "saved.csv", "billing,orders,0,4\n#audit,orders,0,1")
	s.expect(testkit.Call{Command: "group reset ?* --from-file saved.csv --yes", Fails: "saved.csv:2: the row begins with #"})
}

func TestAShareGroupIsNotRestoredIntoAnotherKind(t *testing.T) {
	s := newShop(t)
	s.commit(2, "billing")
	testkit.WriteFile(t, ".", "saved.csv", "billing,orders,0,4\n#share-group billing,orders,0,0")
	s.expect(testkit.Call{Command: "group reset billing --from-file saved.csv --yes", Fails: "is a share group in saved.csv"})
	s.hasOffsets(2)
}

func TestATeamLearnsThatOffsetsMayBeHidden(t *testing.T) {
	s := newShop(t)
	s.commit(2, "billing")
	answer(s, kmsg.DescribeCluster, func(r *kmsg.DescribeClusterResponse) { r.ClusterAuthorizedOperations = 0 })
	answer(s, kmsg.DescribeACLs, func(r *kmsg.DescribeACLsResponse) { r.ErrorCode = kerr.ClusterAuthorizationFailed.Code })
	s.expect([]testkit.Call{
		{Command: "group reset billing --export", Fails: "incomplete (unchecked:hidden-topics)"},
		{Command: "group reset billing --export --topic ord*", Fails: "incomplete (unchecked:hidden-topics)"},
		{Command: "group reset billing --export --topic orders", Want: "billing,orders,0,2"},
		{Command: "group reset billing --export --topic orders --topic hidden", Fails: "hidden"},
		{Command: "group describe billing", Want: "lag 3 in the topics that you may see"},
		{Command: "group describe billing -o json", Want: "unchecked:hidden-topics"},
		{Command: "group reset billing-v2 --to-group billing", Fails: "add --yes"},
		{Command: "group reset billing-v2 --to-group billing --topic orders", Want: "billing-v2 orders/0 none 2"},
	}...)
}

func TestAResetWaitsForACoordinatorThatLoads(t *testing.T) {
	s := newShop(t)
	var lists atomic.Int32
	s.kafka.ControlKey(int16(kmsg.ListGroups), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.kafka.KeepControl()
		resp := r.ResponseKind().(*kmsg.ListGroupsResponse)
		resp.ErrorCode = kerr.CoordinatorLoadInProgress.Code
		return resp, nil, lists.Add(1) <= 32 // a reading asks five times, and another command reads six times
	})
	s.expect(testkit.Call{Command: "group reset billing --topic orders --to-offset 3"})
	s.hasOffsets(3)
}

func TestOneCutConnectionToTheOnlyAddressIsTriedAgain(t *testing.T) {
	s := newShop(t)
	s.kafka.ControlKey(int16(kmsg.ApiVersions), func(kmsg.Request) (kmsg.Response, error, bool) { return nil, errors.New("cut"), true })
	s.expect(testkit.Call{Command: "topics -o name", Want: "orders"})
}
