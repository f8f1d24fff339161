package ask

import (
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
)

func TestAValueIsEncodedLikeTheLatestOnes(t *testing.T) {
	offer := func(isBinary bool) []schemas.Template {
		parse := func(typed []byte) ([]byte, error) { return append(typed, '0'), nil }
		return []schemas.Template{{Name: "n-value v1, Avro", IsBinary: isBinary, Parse: parse, Example: func() []byte { return nil }}}
	}
	for name, test := range map[string]struct {
		offer         schemas.Offer
		value, asJSON string
	}{
		"a schema":         {schemas.Offer{Templates: offer(false)}, "", "70"},
		"an unused schema": {schemas.Offer{Templates: offer(false), IsUnused: true}, "7", ""},
		"a binary number":  {schemas.Offer{Templates: offer(true)}, "70", ""},
	} {
		requests := NewRecordIn(contract.Data{}, admin.TopicPartition{Topic: "n", Partition: 2}, true)
		dialog := requests[0].(contract.IfPermitted).Then.(contract.ReadOffers).Open(schemas.Offers{Value: test.offer})
		dialog.Focus("value")
		dialog.Paste("7")
		_, requests = dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})

		o := requests[0].(operate.Produce)
		if string(o.Record.Value) != test.value || string(o.Record.ValueAs.JSON) != test.asJSON || o.Partition == nil || *o.Partition != 2 {
			t.Errorf("%s: sends %+v, want the value %q and the JSON %q in partition 2", name, o, test.value, test.asJSON)
		}
	}
}
