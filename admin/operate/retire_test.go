package operate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/reassign"
)

func firstIsLeaving(s *scene) {
	sized(100)(s)
	s.snapshot.Brokers[0].Retirement = admin.Leaving
}

// inRacks returns a cluster with a broker for each letter, in that rack. Its only partition has 100 bytes on brokers 1 and 2.
func inRacks(racks string) *admin.Snapshot {
	p := admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, Size: 100}
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", MinISR: 1, Partitions: []admin.Partition{p}}}}
	for i, rack := range racks {
		dirs := []admin.LogDir{{Total: 1000, Usable: 900}}
		s.Brokers = append(s.Brokers, admin.Broker{ID: int32(i + 1), Rack: string(rack), Registered: true, Dirs: dirs})
	}
	return s
}

func TestARetirementIsRefusedIfTheOthersCannotTakeOver(t *testing.T) {
	same := func(*admin.Snapshot) {}
	for _, c := range []struct {
		racks  string
		change func(*admin.Snapshot)
		want   string
	}{
		{"aba", same, "<nil>"},
		{"abc", same, "<nil>"},
		{"ab", same, "orders/0 has 2 replicas, and only 1 broker would serve"},
		{"abb", same, "orders/0 would lose a rack"},
		{"ab", func(s *admin.Snapshot) { s.Brokers[1].Registered = false }, "no other broker can take over"},
		{"aba", func(s *admin.Snapshot) { s.Brokers[2].Registered = false }, "only 1 broker would serve"},
		{"aba", func(s *admin.Snapshot) { s.Brokers[2].Retirement = admin.Leaving }, "only 1 broker would serve"},
		{"aba", func(s *admin.Snapshot) { s.Brokers[2].Dirs[0].Usable = 200 }, "broker-3 has no room"},
		{"aba", func(s *admin.Snapshot) { s.Brokers[2].Dirs[0].Cordoned = true }, "broker-3 is cordoned"},
		{"aba", func(s *admin.Snapshot) { s.Topics[0].Partitions[0].Leader = -1 }, "orders/0 has no leader"},
		{"aba", func(s *admin.Snapshot) { s.Unread = map[string]string{admin.UnreadTopics: "denied"} }, "are unknown"},
	} {
		s := inRacks(c.racks)
		c.change(s)
		if _, err := (Mover{reassign.Retirement{Brokers: []int32{1}}}).Plan(s); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("racks %s: %v, want %s", c.racks, err, c.want)
		}
	}
}

func TestABrokerWithAHiddenTopicIsNotEmpty(t *testing.T) {
	for code, want := range map[*kerr.Error]string{
		kerr.TopicAuthorizationFailed: "broker-0 may have replicas of payroll",
		kerr.UnknownTopicOrPartition:  "<nil>", // the files of a deleted topic
	} {
		f, c := dial(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "payroll"))
		f.ControlKey(int16(kmsg.DescribeLogDirs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
			topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: "payroll", Partitions: []kmsg.DescribeLogDirsResponseDirTopicPartition{{}}}
			resp.Dirs = []kmsg.DescribeLogDirsResponseDir{{Dir: "/data", Topics: []kmsg.DescribeLogDirsResponseDirTopic{topic}}}
			return resp, nil, true
		})
		members, err := c.Brokers(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		f.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			resp := *members
			resp.Version = r.GetVersion()
			if len(r.(*kmsg.MetadataRequest).Topics) > 0 {
				resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("payroll"), ErrorCode: code.Code}}
			}
			return &resp, nil, true
		})
		if _, err := carryOut(t.Context(), c, Mover{reassign.Request{Off: []int32{0}}}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", code.Message, err, want)
		}
	}
}

// inCordonedDir is the event after which orders is in the first of two directories, which is cordoned.
func inCordonedDir(s *scene) {
	answer(s, kmsg.DescribeLogDirs, func(resp *kmsg.DescribeLogDirsResponse) {
		topics := []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "orders", Partitions: []kmsg.DescribeLogDirsResponseDirTopicPartition{{}}}}
		resp.Dirs = []kmsg.DescribeLogDirsResponseDir{{Dir: "/a", IsCordoned: true, Topics: topics}, {Dir: "/b"}}
	})
}
