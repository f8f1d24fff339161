package ask

import (
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestOnlyAKeyInAPreselectedForeignPartitionNeedsAQuestion(t *testing.T) {
	const asks = -1
	own := records.Partitioner{}.Partition([]byte("k"), 3)
	other, third := (own+1)%3, (own+2)%3
	for name, test := range map[string]struct {
		key                 string
		selected            int32
		isChosen, isFailing bool
		typed               string
		want                int32
	}{
		"under the cursor":     {key: "k", selected: other, want: asks},
		"the key's partition":  {key: "k", selected: own, want: own},
		"no key":               {selected: other, want: other},
		"no key elsewhere":     {selected: third, want: third},
		"chosen by the user":   {key: "k", selected: other, isChosen: true, want: other},
		"chosen for its fault": {key: "k", selected: other, isChosen: true, isFailing: true, want: asks},
		"typed into the form":  {key: "k", selected: other, typed: string('0' + third), want: third},
	} {
		d := uitest.Healthy()
		at := admin.TopicPartition{Topic: "orders", Partition: test.selected}
		if p, _ := d.Snapshot.Partition(at); test.isFailing {
			p.ISR = p.ISR[:1]
		}
		dialog := NewRecordIn(d, at, test.isChosen)[0].(contract.IfPermitted).Then.(contract.ReadOffers).Open(schemas.Offers{})
		dialog.Field("key").Set(test.key, false)
		dialog.Field("value").Set("v", false)
		if test.typed != "" {
			dialog.Field("partition").Set(test.typed, false)
		}

		_, requests := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
		got := int32(asks)
		if _, isQuestion := requests[0].(ui.Ask); !isQuestion {
			got = *requests[0].(operate.Produce).Partition
		}
		if got != test.want {
			t.Errorf("%s: got partition %d, want %d (%d is a question)", name, got, test.want, asks)
		}
	}
}

func TestAKeyWhosePartitionIsUnknownNeedsNoQuestion(t *testing.T) {
	other := (records.Partitioner{}.Partition([]byte("k"), 3) + 1) % 3
	for name, o := range map[string]operate.Produce{
		"an unknown topic":  {Topic: "missing"},
		"a key with schema": {Topic: "orders", Subjects: schemas.Subjects{Key: schemas.SubjectRef{Name: "orders-key"}}},
	} {
		o.Record.Key, o.Partition = []byte("k"), &other
		if _, asks := checkPreselected(uitest.Healthy(), o, nil).(ui.Ask); asks {
			t.Errorf("%s: it asks", name)
		}
	}
}
