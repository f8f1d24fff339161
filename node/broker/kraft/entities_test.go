package kraft

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
)

// TestEntities derives the configurations of entities from changing quotas and credentials.
func TestEntities(t *testing.T) {
	s := Source{Images: image.NewImages()}
	app := []record.QuotaEntity{{EntityType: "user", EntityName: new("al ice")}, {EntityType: "client-id"}}
	for _, step := range []struct {
		change record.Record
		want   map[string]string
		users  []string
	}{
		{&record.ClientQuota{Entity: app, Key: "producer_byte_rate", Value: 1e6}, map[string]string{"producer_byte_rate": "1000000"}, []string{"al%20ice"}},
		{&record.ClientQuota{Entity: app, Key: "request_percentage", Value: 12.5}, map[string]string{"producer_byte_rate": "1000000", "request_percentage": "12.5"}, []string{"al%20ice"}},
		{&record.UserSCRAMCredential{Name: "bob", Mechanism: 1, Iterations: 4096}, map[string]string{"producer_byte_rate": "1000000", "request_percentage": "12.5"}, []string{"al%20ice", "bob"}},
		{&record.ClientQuota{Entity: app, Key: "producer_byte_rate", Remove: true}, map[string]string{"request_percentage": "12.5"}, []string{"al%20ice", "bob"}},
		{&record.ClientQuota{Entity: app, Key: "request_percentage", Remove: true}, map[string]string{}, []string{"bob"}},
		{&record.RemoveUserSCRAMCredential{Name: "bob", Mechanism: 1}, map[string]string{}, nil},
	} {
		s.Images.Publish(apply(t, s.Images.Newest(), step.change))
		got, err := s.Overrides(t.Context(), "users/al%20ice/clients/<default>")
		if diff := cmp.Diff(step.want, got); diff != "" || err != nil {
			t.Errorf("after %+v: %v\n%s", step.change, err, diff)
		}
		if users, _ := s.Entities(t.Context(), "users"); !cmp.Equal(users, step.users) {
			t.Errorf("after %+v: users %q", step.change, users)
		}
	}
}

// A change costs the same however many entities there are. Otherwise a broker falls behind while thousands are changed.
func TestCostOfAChangedEntity(t *testing.T) {
	s := Source{Images: image.NewImages()}
	change := func(client int) {
		quota := &record.ClientQuota{Entity: []record.QuotaEntity{{EntityType: "client-id", EntityName: new(fmt.Sprint(client))}}, Key: "producer_byte_rate", Value: 1}
		s.Images.Publish(apply(t, s.Images.Newest(), quota))
		if _, err := s.Overrides(t.Context(), fmt.Sprint("clients/", client)); err != nil {
			t.Fatal(err)
		}
	}
	const many = 5000
	for client := range many {
		change(client)
	}
	if allocations := testing.AllocsPerRun(10, func() { change(0) }); allocations > many/10 {
		t.Errorf("%v allocations for one change", allocations)
	}
}
