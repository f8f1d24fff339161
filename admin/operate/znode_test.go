package operate

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/node/coordinator/testkit/zktest"
)

func TestWhatAChangeOfAZnodeMeans(t *testing.T) {
	const note = "A persistent znode with the ACL of its parent."
	node := func(at, data string, children ...string) Znode {
		return Znode{Node: &znodes.Node{Path: at, Data: []byte(data), Stat: znodes.Stat{Version: 3}, Children: children}, Chroot: "/kafka", Subtree: 1 + len(children), Whole: true}
	}
	for _, tt := range []struct {
		name        string
		of          OnZnode
		now         Znode
		change, err string
		cost        string
	}{
		{"new", CreateZnode{Path: "/mine", Data: []byte("x")}, Znode{}, "/mine:  -> x", "", note},
		{"there already", CreateZnode{Path: "/mine"}, node("/mine", ""), "", "there is already a znode /mine", ""},
		{
			"one more in a sequence",
			CreateZnode{Path: "/mine", Sequential: true},
			node("/mine", ""), "/mine:  -> no data", "", note,
		},
		{
			"data of the controller",
			SetZnode{Path: "/kafka/controller", Data: []byte("b"), Version: 3},
			node("/kafka/controller", "a"),
			"/kafka/controller: a -> b", "",
			"Meaning: the controller of the cluster. The controller resigns immediately, and the brokers elect another one.",
		},
		{
			"the same data",
			SetZnode{Path: "/mine", Data: []byte("a"), Version: znodes.AnyVersion},
			node("/mine", "a"),
			"", "", "",
		},
		{
			"changed meanwhile",
			SetZnode{Path: "/mine", Data: []byte("b"), Version: 2},
			node("/mine", "a"),
			"", "/mine has changed since you read it: read it again", "",
		},
		{
			"gone meanwhile",
			SetZnode{Path: "/mine", Data: []byte("b"), Version: 2},
			Znode{},
			"", "there is no znode /mine", "",
		},
		{"a leaf", DeleteZnode{Path: "/mine", Version: 3}, node("/mine", "a"), "/mine: a -> gone", "", "Its data is deleted permanently."},
		{"a parent", DeleteZnode{Path: "/mine", Version: 3}, node("/mine", "a", "x"), "", "/mine has children: to delete them, too, add --recursive", ""},
		{
			"a subtree, whatever its version",
			DeleteZnode{Path: "/mine", Version: znodes.AnyVersion, Recursive: true},
			node("/mine", "a", "x", "y"),
			"/mine: with 2 znodes below it -> gone", "", "Its data is deleted permanently.",
		},
		{"too much at once", DeleteZnode{Path: "/mine", Recursive: true}, Znode{Node: &znodes.Node{}, Subtree: 10_000}, "", "/mine has more than 10,000 znodes below it: delete them in parts", ""},
		{"ZooKeeper's own", DeleteZnode{Path: "/zookeeper", Recursive: true}, node("/zookeeper", ""), "", "/zookeeper belongs to ZooKeeper itself", ""},
	} {
		plan, err := tt.of.Plan(tt.now)
		change := ""
		for _, c := range plan.Changes {
			change += c.What + ": " + c.Before + " -> " + c.After
		}
		if err != nil {
			if err.Error() != tt.err {
				t.Errorf("%s: %v, want %q", tt.name, err, tt.err)
			}
		} else if change != tt.change || plan.Cost() != tt.cost || tt.err != "" {
			t.Errorf("%s: %q %q, want %q %q %s", tt.name, change, plan.Cost(), tt.change, tt.cost, tt.err)
		}
	}
}

func TestARecursiveDeletionNamesAZnodeOfKafkaBelowIt(t *testing.T) {
	z := Znode{Chroot: "/kafka", paths: []string{"/kafka/controller"}}
	checkConsequence(t, "above", z.meaning("/other"), "This includes znodes of Kafka, such as /kafka/controller.", StopsWork)
	if got := z.meaning("/kafka/controller").Text; strings.Contains(got, "This includes") {
		t.Errorf("got %q, want the effect of the znode itself", got)
	}
}

func TestAChangeOfAZnodeStaysInsideTheChroot(t *testing.T) {
	t.Parallel()
	s, address := newScene(t), zktest.Serve(t)
	for _, path := range []string{"/kafka", "/kafka/mine", "/kafka-test"} {
		_, err := s.dialZooKeeper(address).Create(t.Context(), path, nil, false)
		s.must(err)
	}

	s.zookeeper = s.dialZooKeeper(address + "/kafka")
	for path, want := range map[string]string{"/kafka/mine": "<nil>", "/kafka-test": "/kafka-test is outside the chroot /kafka"} {
		_, err := s.preview(DeleteZnode{Path: path, Version: znodes.AnyVersion})
		checkSentence(t, path, fmt.Sprint(err), want)
	}
}
