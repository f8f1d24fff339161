package observe

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
)

func TestALookAtOneTopicAsksForNoOther(t *testing.T) {
	f := newFake(t, 3, kfake.SeedTopics(3, topicNames(50)...))
	f.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		all := false
		switch r := r.(type) {
		case *kmsg.MetadataRequest:
			all = r.Topics == nil || len(r.Topics) > 1
		case *kmsg.DescribeConfigsRequest:
			all = len(r.Resources) > 1
		case *kmsg.DescribeLogDirsRequest:
			all = r.Topics == nil || len(r.Topics) > 1
		case *kmsg.ListOffsetsRequest:
			all = len(r.Topics) > 1
		}
		if all {
			t.Errorf("%s of others is asked for", kmsg.Key(r.Key()).Name())
		}
		return nil, nil, false
	})
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.addrs, Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	const name = "topic-0007"
	s, err := Once(t.Context(), c, interests.Interest{Offsets: []string{name}, LogDirs: true, Configs: name, Only: []string{name}})
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Topics) != 1 || s.Topics[0].Name != name || len(s.Topics[0].Configs)+len(s.Topics[0].Inherited) == 0 {
		t.Fatalf("%+v", s.Topics)
	}
	for _, p := range s.Topics[0].Partitions {
		if p.Start != 0 || p.End != 0 || p.Size < 0 {
			t.Errorf("%+v", p)
		}
	}
	if s, err = Once(t.Context(), c, interests.Interest{Only: []string{"none"}}); err != nil ||
		len(s.Topics) != 0 || s.Unread[admin.UnreadTopics] != "" {
		t.Errorf("%v, %v, %v", s.Topics, s.Unread, err)
	}
}

func TestMetadataIsRequestedAgainOnlyForAMissingTopicThatIsNeeded(t *testing.T) {
	f := newFake(t, 1, kfake.SeedTopics(1, "orders"))
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.addrs, Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	f.count()
	for want, interests := range map[int][]interests.Interest{
		1: {{Only: []string{"orders"}}, {Only: []string{"none"}, Optional: []string{"none"}}},
		6: {{Only: []string{"none"}}},
	} {
		for _, interest := range interests {
			_, before := f.counted()
			_, err := metadataOf(t.Context(), c, interest)
			if _, after := f.counted(); err != nil || after["Metadata"]-before["Metadata"] != want {
				t.Errorf("%v: %v, then %v: %v", interest.Only, before, after, err)
			}
		}
	}
}
