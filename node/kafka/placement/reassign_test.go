package placement

import (
	"slices"
	"testing"
)

func TestWhereAPartitionMoves(t *testing.T) {
	for _, c := range []struct {
		what         string
		from, want   Replicas
		target, back []int32
	}{
		{"one replica", Replicas{All: []int32{1, 2}}, Replicas{[]int32{1, 3, 2}, []int32{3}, []int32{2}}, []int32{1, 3}, []int32{1, 2}},
		{"all", Replicas{All: []int32{1, 2}}, Replicas{[]int32{3, 4, 1, 2}, []int32{3, 4}, []int32{1, 2}}, []int32{3, 4}, []int32{1, 2}},
		{"another order", Replicas{All: []int32{1, 2}}, Replicas{[]int32{2, 1}, nil, nil}, []int32{2, 1}, []int32{2, 1}},
		{"what stays takes the target's order", Replicas{All: []int32{1, 2, 3}}, Replicas{[]int32{4, 3, 1, 2}, []int32{4}, []int32{2}}, []int32{4, 3, 1}, []int32{3, 1, 2}}, // and keeps it when that is cancelled, as with Kafka
		{"elsewhere on the way", Replicas{[]int32{3, 1, 2}, []int32{3}, []int32{2}}, Replicas{[]int32{4, 1, 2}, []int32{4}, []int32{2}}, []int32{4, 1}, []int32{1, 2}},
	} {
		got := c.from.Towards(c.target)
		if !slices.Equal(got.All, c.want.All) || !slices.Equal(got.Adding, c.want.Adding) || !slices.Equal(got.Removing, c.want.Removing) {
			t.Errorf("%s: %v, want %v", c.what, got, c.want)
		}
		if !slices.Equal(got.Target(), c.target) || !slices.Equal(got.Origin(), c.back) {
			t.Errorf("%s: target %v, origin %v", c.what, got.Target(), got.Origin())
		}
	}
}
