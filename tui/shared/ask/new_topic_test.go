package ask

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// clusterOf has a broker for each letter, which is its rack. A hyphen stands for no rack.
func clusterOf(racks string) *admin.Snapshot {
	s := &admin.Snapshot{}
	for i, rack := range racks {
		s.Brokers = append(s.Brokers, admin.Broker{ID: int32(i + 1), Registered: true, Rack: strings.Trim(string(rack), "-")})
	}
	return s
}

func TestANewTopicShowsWhatMayFail(t *testing.T) {
	const refused, offline = " acks=all is refused", " partitions go offline"
	const further = "; if 2 brokers fail:" + refused + "; if 3 brokers fail:" + offline
	for _, c := range []struct {
		racks            string
		replicas, minISR int
		want             string
	}{
		{"---", 3, 2, "if 1 broker fails: writes continue; if 2 brokers fail:" + refused + "; if 3 brokers fail:" + offline},
		{"---", 3, 1, "if 2 brokers fail: writes continue; if 3 brokers fail:" + offline},
		{"---", 3, 3, "if 1 broker fails:" + refused + "; if 3 brokers fail:" + offline},
		{"---", 1, 2, "if 1 broker fails:" + offline},
		{"---", 2, 0, "if 1 broker fails: unknown without the min ISR; if 2 brokers fail:" + offline},
		{"abcabc", 3, 2, "if 1 broker fails: writes continue; if 1 rack fails: writes continue" + further},
		{"aabb", 3, 2, "if 1 broker fails: writes continue; if 1 rack fails:" + refused + further},
		{strings.Repeat("-", 1000), 2, 1, "if 1 broker fails: writes continue; if 2 brokers fail:" + offline},
	} {
		var got []string
		for _, line := range newPlacement(clusterOf(c.racks), 6, c.replicas, c.minISR).lines(40, maxSentences) {
			got = append(got, line.String())
		}
		if got := strings.Join(got, "; "); got != c.want {
			t.Errorf("racks %.9s, %d replicas, min ISR %d:\ngot  %s\nwant %s", c.racks, c.replicas, c.minISR, got, c.want)
		}
	}
}

func TestStrictBrokersRefuseATopicBelowTheirMinISR(t *testing.T) {
	s := clusterOf("---")
	s.Strict = true
	if got := newPlacement(s, 1, 1, 2).sentences[0].String(); !strings.Contains(got, "always refused") {
		t.Errorf("got %q", got)
	}
}

func TestAMisspeltConfigGetsTheNearestName(t *testing.T) {
	for text, want := range map[string]string{
		"retension.ms=1d":                    "did you mean retention.ms?",
		"retention=1d":                       "did you mean retention.bytes or retention.ms?",
		"log.retention.hours=2":              "did you mean retention.ms?",
		"cleanup.policy=compct":              "did you mean compact?",
		"segment.ms=1d segment.ms=2d":        "set twice",
		"cleanup.policy=delete,compact":      "",
		"confluent.value.schema.validation=": "",
	} {
		_, err := readConfigs(text)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestANewTopicStartsFromTheClustersSizes(t *testing.T) {
	for mode, isAccepted := range map[admin.Mode]bool{admin.ModeKRaft: true, admin.ModeZooKeeper: false} {
		s := clusterOf("---")
		s.Mode = mode
		s.Brokers[1].Registered = false
		dialog := NewTopic(contract.Data{Snapshot: s})[0].(ui.Ask).Overlay.(*form.Form)
		dialog.Answer(contract.TopicDefaults{Configs: map[string]string{"num.partitions": "12"}})
		dialog.Paste("pay")

		closed, _ := dialog.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
		if v := dialog.Values(); v.Get("partitions") != "12" || v.Get("replicas") != "3" || closed != isAccepted {
			t.Errorf("%s: got %v, accepted: %v; want 12 partitions and 3 replicas", mode, v, closed)
		}
	}
}

func TestLateDefaultsKeepWhatTheUserHasTyped(t *testing.T) {
	dialog := NewTopic(contract.Data{Snapshot: clusterOf("---")})[0].(ui.Ask).Overlay.(*form.Form)
	dialog.Paste("pay")
	dialog.Press(tea.KeyPressMsg{Code: tea.KeyTab})
	dialog.Press(tea.KeyPressMsg{Code: '6', Text: "6"})

	dialog.Answer(contract.TopicDefaults{Configs: map[string]string{"num.partitions": "12", "default.replication.factor": "2"}})
	if v := dialog.Values(); v.Get("partitions") != "6" || v.Get("replicas") != "2" {
		t.Errorf("got %v, want the typed 6 partitions and the default of 2 replicas", v)
	}
}
