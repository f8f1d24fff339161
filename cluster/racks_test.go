package cluster

import "testing"

func TestBrokersAreSpreadOverRacks(t *testing.T) {
	s := NewSpec("default", 1, 5, Brisk)
	s.Settings = Settings{"broker-1": {"num.partitions": "6"}}
	for _, wrong := range []int{-1, 0, 6} {
		if s.SpreadOverRacks(wrong) == nil {
			t.Errorf("5 brokers fit into %d racks", wrong)
		}
	}
	if err := s.SpreadOverRacks(3); err != nil {
		t.Fatal(err)
	}
	s.AddBroker()
	got := ""
	for _, n := range Describe(&s, "", nil).Nodes {
		got += n.Rack
	}
	if got != "aabbcc" || s.Settings["broker-1"]["num.partitions"] != "6" {
		t.Errorf("racks %s, settings %v", got, s.Settings)
	}
	if s.SpreadOverRacks(2) == nil {
		t.Error("existing racks were replaced")
	}
}
