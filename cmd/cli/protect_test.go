package cli

import "testing"

func TestSpellingsOfAProtectedZooKeeper(t *testing.T) {
	const protected = "zk-1:2181,zk-2:2181/kafka"
	for given, want := range map[string]bool{
		"ZK-2:2181/kafka":         true,
		"zk-1/kafka/":             true,
		"zk-1":                    true,
		"zk-1:2181/kafka/brokers": true,
		"zk-1:2181/kafka-test":    false,
		"zk-1:2182/kafka":         false,
		"":                        false,
	} {
		if got := isSameZooKeeper(given, protected); got != want {
			t.Errorf("%q: got %v, want %v", given, got, want)
		}
	}
}
