package groupoffsets

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
)

func TestALimitedLoginRarelyRequestsAllOffsets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		two := []admin.Partition{{ID: 0}, {ID: 1}}
		s := &admin.Snapshot{Hidden: []string{admin.HiddenTopics}}
		s.Topics = []*admin.Topic{{Name: "bills", Partitions: two}, {Name: "orders", Partitions: two}, {Name: "other", Partitions: two}}
		g := &admin.Group{ID: "g", Members: []admin.Member{{ID: "a", Assigned: map[string][]int32{"bills": {1}, "secret": {0}}}}}
		response := Commits{Offsets: map[admin.TopicPartition]int64{{Topic: "orders"}: 7}}
		var scopes CommitScopes
		const all, known = "map[]", "map[bills:[0 1] orders:[0 1]]"
		for _, step := range []struct {
			name   string
			change func()
			want   string
		}{
			{"first", func() {}, all},
			{"after 59 s", func() { time.Sleep(59 * time.Second) }, known},
			{"after a minute", func() { time.Sleep(time.Second) }, all},
			{"another member", func() { g.Members[0].ID = "b" }, all},
			{"denied", func() { response.Err = kerr.TopicAuthorizationFailed }, known},
			{"after a denial", func() { response.Err = nil }, all},
			{"nothing is hidden", func() { s.Hidden = nil }, all},
		} {
			step.change()
			filter := scopes.FilterFor(s)
			named := filter.PartitionsOf(g)
			filter.Note(g, response, named == nil)
			if got := fmt.Sprint(named); got != step.want {
				t.Errorf("%s: %s, want %s", step.name, got, step.want)
			}
		}
	})
}

func TestARequestForNoOffsetsIsNotOneForAll(t *testing.T) {
	only := NamedPartitions{"none": {}, "some": {"orders": {0}}}
	for group, topics := range only {
		req := only.request(group, "all")
		req.Version = 8
		sent := kmsg.OffsetFetchRequest{Version: 8}
		if err := sent.ReadFrom(req.AppendTo(nil)); err != nil {
			t.Fatal(err)
		}
		if named := sent.Groups[0].Topics; named == nil || len(named) != len(topics) || sent.Groups[1].Topics != nil {
			t.Errorf("%s: %+v", group, sent)
		}
		if req.Topics == nil || len(req.Topics) != len(topics) {
			t.Errorf("%s before version 8: %+v", group, req.Topics)
		}
	}
}
