package ask

import (
	"cmp"
	"maps"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// submitTopic fills in the form for a new topic, and returns its operation, or nil if the form refuses the values.
func submitTopic(d contract.Data, values map[string]string) *operate.CreateTopic {
	dialog := NewTopic(d)[0].(ui.Ask).Overlay.(*form.Form)
	dialog.Paste(cmp.Or(values["name"], "refunds"))
	for _, name := range []string{"min ISR", "partitions", "replicas", "retention", "configs"} {
		if value, isTyped := values[name]; isTyped {
			dialog.Focus(name)
			dialog.Paste(value)
		}
	}
	_, requests := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
	for _, r := range requests {
		if o, isCreation := r.(operate.CreateTopic); isCreation {
			return &o
		}
	}
	return nil
}

func TestANewTopicHasOnlyTheTypedConfigs(t *testing.T) {
	type texts = map[string]string
	for _, test := range []struct{ values, want texts }{
		{texts{}, texts{}},
		{texts{"min ISR": "3"}, texts{minISRConfig: "3"}},
		{texts{"retention": "forever"}, texts{retentionConfig: "-1"}},
		{texts{"retention": "-1"}, texts{retentionConfig: "-1"}},
		{texts{"min ISR": "1", "configs": "cleanup.policy=compact"}, texts{minISRConfig: "1", cleanupConfig: "compact"}},
	} {
		if o := submitTopic(uitest.Healthy(), test.values); o == nil || !maps.Equal(o.Configs, test.want) {
			t.Errorf("%v: got %+v, want the configs %v", test.values, o, test.want)
		}
	}
}

func TestTheFormRefusesATopicThatCannotWork(t *testing.T) {
	for _, values := range []map[string]string{
		{"name": "orders"},
		{"partitions": "0"},
		{"replicas": "4"},
		{"replicas": "2", "min ISR": "3"},
		{"retention": "7"},
		{"configs": "retention.ms=7"},
		{"retention": "soon"},
		{"min ISR": "2", "configs": "min.insync.replicas=1"},
	} {
		if o := submitTopic(uitest.Healthy(), values); o != nil {
			t.Errorf("%v: creates %+v", values, o)
		}
	}
}

func TestANewTopicFitsTheRunningBrokers(t *testing.T) {
	o := submitTopic(uitest.Failed(), map[string]string{"partitions": "5", "replicas": "2"})
	if o == nil || o.Partitions != 5 || o.ReplicationFactor != 2 {
		t.Errorf("with 2 replicas on 2 running brokers: got %+v", o)
	}
	if o := submitTopic(uitest.Failed(), map[string]string{"replicas": "3"}); o != nil {
		t.Errorf("with 3 replicas on 2 running brokers: got %+v", o)
	}
}
