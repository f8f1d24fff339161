package verbs

import (
	"reflect"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func addClient(d *contract.Data, group string, isDemo bool) {
	client := cluster.NodeStatus{Name: "client-1", Role: cluster.Measuring, PID: 7, Group: group, Demo: isDemo}
	d.Status.Nodes = append(d.Status.Nodes, client)
}

func TestClientsCannotChangeDuringADrillOrWithoutWrites(t *testing.T) {
	for name, test := range map[string]struct {
		d         contract.Data
		isAllowed bool
	}{
		"no drill":        {contract.Data{}, true},
		"a running drill": {contract.Data{Drill: &play.Run{Began: uitest.Now}}, false},
		"an ended drill":  {contract.Data{Drill: &play.Run{Began: uitest.Now, Ended: uitest.Now}}, true},
		"read-only":       {contract.Data{Access: contract.Access{NoWrites: "read-only"}}, false},
	} {
		if why := NoClients(&test.d); (why == "") != test.isAllowed {
			t.Errorf("%s: got %q", name, why)
		}
	}
}

func TestOnlyAnUnreadLocalTopicDelaysAMeasurement(t *testing.T) {
	for name, test := range map[string]struct {
		topic  string
		change func(*contract.Data)
		want   bool
	}{
		"known offsets":    {"orders", func(*contract.Data) {}, false},
		"a new topic":      {"refunds", func(*contract.Data) {}, true},
		"a remote cluster": {"refunds", func(d *contract.Data) { d.Status = nil }, false},
		"running clients":  {"refunds", func(d *contract.Data) { addClient(d, "", false) }, false},
		"the demo":         {"refunds", func(d *contract.Data) { addClient(d, "", true) }, true},
		"unknown offsets": {"orders", func(d *contract.Data) {
			d.Snapshot.Topics = []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{Start: -1, End: -1}}}}
		}, true},
	} {
		d := uitest.Healthy()
		test.change(&d)
		if got := MayBeEmpty(&d, test.topic); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestTheStopOfClientsNamesAllThatItDeletes(t *testing.T) {
	const unless = ", unless another consumer uses "
	twin := measure.Twin("orders")
	reader := func(group string, traffic cluster.Traffic) cluster.NodeStatus {
		return cluster.NodeStatus{Role: cluster.Measuring, Group: group, Traffic: traffic}
	}
	reads := cluster.Traffic{Reads: "orders"}
	for name, test := range map[string]struct {
		clients []cluster.NodeStatus
		want    string
	}{
		"a writer": {[]cluster.NodeStatus{reader("", cluster.Traffic{Rate: 1})}, "Deletes no topic and no group."},
		"a group that is named": {
			[]cluster.NodeStatus{reader("mine", reads), reader("mine", reads)}, "Deletes the group mine" + unless + "it.",
		},
		"a group of a copy": {
			[]cluster.NodeStatus{reader("billing", cluster.Traffic{Reads: "orders", KeepsGroup: true})}, "Deletes no topic and no group.",
		},
		"twins": {
			[]cluster.NodeStatus{reader("a", cluster.Traffic{Twins: "a.kdrill,b.kdrill"}), reader("b", reads)},
			"Deletes the test topics a.kdrill and b.kdrill. Deletes the groups a and b" + unless + "them.",
		},
	} {
		d := uitest.Healthy()
		d.Snapshot.Topics = []*admin.Topic{uitest.Topic("orders", 1, 1, false), uitest.Topic(twin, 1, 1, false)}
		addClient(&d, "shop-payments", true)
		d.Status.Nodes = append(d.Status.Nodes, test.clients...)

		question := AskMeasure(d, "payments")[0].(ui.Ask).Overlay.(*ui.Confirm)
		var deletions []string
		for _, line := range question.Body {
			if strings.HasPrefix(line.String(), "Deletes") {
				deletions = append(deletions, line.String())
			}
		}
		got := strings.Join(deletions, " ")
		if got != test.want || !reflect.DeepEqual(question.Choices[0].Act, contract.Measure{Stop: true}) {
			t.Errorf("%s: got %+v after %q, want a stop after %q", name, question.Choices[0].Act, got, test.want)
		}
	}
}

func TestThePauseKeyOfAReplicaFitsItsBroker(t *testing.T) {
	pausing := func(partition string) func(*cluster.NodeStatus) {
		return func(n *cluster.NodeStatus) { n.PausedFollowers = []cluster.ReplicationPause{{Partition: partition}} }
	}
	for name, test := range map[string]struct {
		change     func(*cluster.NodeStatus)
		isFollower bool
		verb       cluster.Verb
		partitions string
	}{
		"a follower":              {func(*cluster.NodeStatus) {}, true, cluster.PauseReplication, "orders/0"},
		"a leader":                {func(*cluster.NodeStatus) {}, false, cluster.Pause, ""},
		"a paused follower":       {pausing("orders/0"), true, cluster.Resume, "orders/0"},
		"another paused follower": {pausing("orders/2"), true, cluster.PauseReplication, "orders/0"},
		"all followers paused":    {pausing(""), true, cluster.Resume, ""},
		"a paused process":        {func(n *cluster.NodeStatus) { n.State = cluster.Paused }, true, cluster.Resume, ""},
	} {
		d := uitest.Healthy()
		test.change(&d.Status.Nodes[1])
		keys := FaultKeys(d, "broker-2", "", "")
		PauseReplica(d, keys, "broker-2", admin.TopicPartition{Topic: "orders"}, test.isFollower)
		key, _ := ui.Find(keys, "P")
		o := key.Press()[0].(cluster.Order)
		if o.Verb != test.verb || o.Nodes[0] != "broker-2" || strings.Join(o.Extent.Partitions, " ") != test.partitions {
			t.Errorf("%s: got %s %v %v", name, o.Verb, o.Nodes, o.Extent.Partitions)
		}
	}
}
