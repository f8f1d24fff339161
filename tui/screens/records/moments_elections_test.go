package records_test

import (
	"testing"

	"kdrill/admin"
	"kdrill/tui/screens/records/moments"
)

func TestTwoElectionsOfAPartitionGetTwoLines(t *testing.T) {
	events := []admin.Event{
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: 1}},
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 3}},
	}
	all := moments.Of("orders", []admin.Partition{{Leader: 3, Replicas: []int32{1, 2, 3}}}, events, nil)
	if len(all) != 2 || all[1].Describe(80).String() != "broker-3 now leads partition 0" {
		t.Errorf("%+v", all)
	}
}

func TestANewControllerIsPartOfItsFault(t *testing.T) {
	events := []admin.Event{
		{Subject: "controller", Detail: admin.ControllerChanged{From: "broker-3", To: "broker-2"}},
		{Subject: "controller", Fault: "f1", Detail: admin.ControllerChanged{From: "broker-2", To: "broker-3"}},
		{Subject: "orders/0", Fault: "f1", Detail: admin.LeaderChanged{From: 2, To: 1}},
	}
	all := moments.Of("orders", []admin.Partition{{Leader: 1, Replicas: []int32{1, 2, 3}}}, events, nil)
	if len(all) != 1 || all[0].Describe(80).String() != "broker-1 now leads partition 0; broker-3 became the controller" {
		t.Errorf("%+v", all)
	}
}
