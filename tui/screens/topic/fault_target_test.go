package topic

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// orderOf returns the order of a key, such as "kill broker-1 leader:orders/0", or "".
func orderOf(key ui.Key) string {
	for _, r := range key.Press() {
		if o, isOrder := r.(cluster.Order); isOrder {
			return strings.Join(slices.Concat([]string{string(o.Verb)}, o.Nodes, o.Words), " ")
		}
	}
	return ""
}

func TestAKillHitsTheReplicaFromThePreviousScreen(t *testing.T) {
	for _, test := range []struct {
		topic, node string
		want        string
	}{
		{"orders", "", "kill broker-2 leader:orders/1"},
		{"orders", "broker-2", "kill broker-2 leader:orders/1"},
		{"orders", "broker-3", "kill broker-3"},
		{"orders", "broker-9", "kill broker-2 leader:orders/1"},
		{"payments", "broker-3", "kill broker-1 leader:orders/0"},
	} {
		s, d := New("orders"), uitest.Healthy()
		s.Update(d)
		s.Update(contract.Selection{Partition: admin.TopicPartition{Topic: test.topic, Partition: 1}, Node: test.node})
		s.Update(d)
		key, _ := ui.Find(s.Keys(), "K")
		if got := orderOf(key); got != test.want {
			t.Errorf("from %s/1 on %q: got %q, want %q", test.topic, test.node, got, test.want)
		}
	}
}

func TestARestartHitsTheKilledLeaderAfterItsFailover(t *testing.T) {
	s := New("orders")
	s.Update(uitest.Healthy())
	s.Update(contract.Selection{Partition: admin.TopicPartition{Topic: "orders", Partition: 1}})
	s.Update(uitest.Healthy())
	s.Update(uitest.Failed())
	key, _ := ui.Find(s.Keys(), "R")
	if got := orderOf(key); got != "restart broker-2" {
		t.Errorf("got %q", got)
	}
}

func TestTheMenuStopsOnlyRunningClientsOfTheTopic(t *testing.T) {
	s, d := New("orders"), uitest.Healthy()
	for _, n := range []cluster.NodeStatus{
		{Name: "older", Group: "billing", PID: 1},
		{Name: "newer", Group: "billing", PID: 2},
		{Name: "dead", Group: "billing"},
		{Name: "of-payments", Group: "reports", PID: 3},
		{Name: "demo-writer", Demo: true, PID: 4},
		{Name: "writer", PID: 5, Writes: []string{"payments", "orders"}},
		{Name: "of-another-topic", PID: 6, Writes: []string{"payments"}},
	} {
		n.Role = cluster.Measuring
		d.Status.Nodes = append(d.Status.Nodes, n)
	}
	s.Update(d)

	var got []string
	for _, item := range s.stopItems() {
		if order := orderOf(item); order != "" {
			got = append(got, item.Keys+":"+order)
		}
	}
	if want := []string{"X -:stop newer", "K:kill newer", ":stop older", ":kill older", ":stop writer"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAWriterOnARemoteClusterNeedsTheTypedTopic(t *testing.T) {
	s, d := New("orders"), uitest.Healthy()
	d.Status = nil
	s.Update(d)
	key, _ := ui.Find(s.Keys(), "+")
	question := key.Press()[0].(ui.Ask).Overlay.(*ui.Confirm)
	if writer := question.Choices[0].Act.(contract.AddClient); question.Type != "orders" || writer.Topic != "orders" || !writer.IsWriter {
		t.Errorf("after typing %q, it runs %+v", question.Type, writer)
	}
}

func TestTheResultOfAFaultIsCopiedOnlyForItsPartition(t *testing.T) {
	failed := uitest.Failed()
	failed.Story = failed.Story.Next(recovery.FromEvents(uitest.Fault())[0], uitest.Fault())
	failed.Conclude()
	for name, test := range map[string]struct {
		data   contract.Data
		change func(*Screen)
		want   bool
	}{
		"its partition": {failed, func(*Screen) {}, true},
		"marked ones":   {failed, func(s *Screen) { s.partitions.MarkAll() }, false},
		"another tab":   {failed, func(s *Screen) { s.tab = onPartitions + 1 }, false},
		"no row":        {failed, func(s *Screen) { s.partitions.SetFilter("no such row") }, false},
		"no fault":      {uitest.Healthy(), func(*Screen) {}, false},
	} {
		s := New("orders")
		s.Update(test.data)
		if test.change(s); strings.HasPrefix(s.Copied(), "broker-2 killed") != test.want {
			t.Errorf("%s: it copies %q", name, s.Copied())
		}
	}
}
