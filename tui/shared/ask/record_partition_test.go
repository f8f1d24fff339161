package ask

import (
	"slices"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestAKeyOfAnotherPartitionGoesToTheChosenOne(t *testing.T) {
	d := contract.Data{Snapshot: &admin.Snapshot{Topics: []*admin.Topic{{Name: "n", Partitions: []admin.Partition{{ID: 0}, {ID: 1}}}}}}
	hashed := records.Partitioner{}.Partition([]byte("k"), 2)
	selected := 1 - hashed
	requests := NewRecordIn(d, admin.TopicPartition{Topic: "n", Partition: selected}, false)
	dialog := requests[0].(contract.IfPermitted).Then.(contract.ReadOffers).Open(schemas.Offers{})
	dialog.Focus("key")
	dialog.Paste("k")
	_, requests = dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})

	var got []int32
	for _, choice := range requests[0].(ui.Ask).Overlay.(*ui.Confirm).Choices {
		partition := hashed
		if o := choice.Act.(operate.Produce); o.Partition != nil {
			partition = *o.Partition
		}
		got = append(got, partition)
	}
	if want := []int32{hashed, selected}; !slices.Equal(got, want) {
		t.Errorf("the choices write to the partitions %v, want %v", got, want)
	}
}
