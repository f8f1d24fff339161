package history

import "testing"

func TestALongListIsAskedInPieces(t *testing.T) {
	list := PartitionList{
		{Topic: "a", Partitions: make([]int32, 3)},
		{Topic: "b", Partitions: make([]int32, 3)},
		{Topic: "c", Partitions: make([]int32, 1)},
	}
	pieces := list.Pieces(5)
	if len(pieces) != 2 || len(pieces[0]) != 2 || len(pieces[1]) != 1 {
		t.Errorf("%v", pieces)
	}
	if none := (PartitionList{}).Pieces(5); len(none) != 0 {
		t.Errorf("no partitions make %d requests", len(none))
	}
}
