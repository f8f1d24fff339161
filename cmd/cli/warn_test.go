package cli

import (
	"bytes"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/operate"
)

func TestUnreadableObjectsMayExist(t *testing.T) {
	seen := &admin.Snapshot{}
	hidden := &admin.Snapshot{Unread: map[string]string{admin.UnreadTopics: "you may not list them"}}
	limited := &admin.Snapshot{Hidden: []string{admin.HiddenGroups, admin.HiddenTopics}}
	monitor := &admin.Snapshot{Hidden: []string{admin.HiddenTopics}}
	silent := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true, Error: "cannot be found"}}}
	for _, tt := range []struct {
		err  error
		want string
	}{
		{kclient.NoTopic(seen, "orders"), "there is no topic orders"},
		{kclient.NoTopic(hidden, "orders"), "you may not list them"},
		{kclient.NoTopic(limited, "orders"), "there is no topic orders, or you are not allowed to see it"},
		{operate.NoGroup(limited, "g1"), "there is no group g1, or you are not allowed to see it"},
		{kclient.NoTopic(monitor, "orders"), "there is no topic orders, or you are not allowed to see it"},
		{operate.NoGroup(monitor, "g1"), "there is no group g1: "},
		{operate.NoGroup(seen, "g1"), "there is no group g1"},
		{operate.NoGroup(silent, "g1"), "no list of groups from broker-1"},
	} {
		if !strings.Contains(tt.err.Error(), tt.want) {
			t.Errorf("%q, want %q", tt.err, tt.want)
		}
	}
}

func TestSilentBrokerSuggestsDoctor(t *testing.T) {
	s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true, Error: "cannot be found"}}}
	for bootstrap, want := range map[string]bool{"": false, "kafka-1:9092": true} {
		var output bytes.Buffer
		a := &App{Streams: Streams{Err: &output}, Connection: Connection{AdminPort: defaultAdminPort}}
		if bootstrap != "" {
			a.Bootstrap = []string{bootstrap}
		}
		a.Warn(s)
		if got := strings.Contains(output.String(), "to find out why, use kdrill doctor --bootstrap-server kafka-1:9092"); got != want {
			t.Errorf("%q: %s", bootstrap, &output)
		}
	}
}

func TestEachOmissionIsReportedOnce(t *testing.T) {
	var output strings.Builder
	s := &admin.Snapshot{Unread: map[string]string{"sizes": "timeout"}}
	(&App{Streams: Streams{Err: &output}}).Warn(s, listing.Omission{Reason: "sizes: timeout"}, listing.Omission{Reason: "no leader"})
	if want := "kdrill: unknown: sizes: timeout\nkdrill: no leader\n"; output.String() != want {
		t.Errorf("got %q, want %q", &output, want)
	}
}
