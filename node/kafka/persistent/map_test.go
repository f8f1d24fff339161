package persistent

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestRandom changes maps at random, and compares each version and each difference with Go's maps.
func TestRandom(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	type version struct {
		m    Map[int, int]
		want map[int]int
	}
	versions := []version{{New[int, int](cmp.Compare[int]), map[int]int{}}}
	for range 2000 {
		v := versions[r.IntN(len(versions))]
		m, want := v.m, maps.Clone(v.want)
		var e *Edit
		if r.IntN(2) == 0 {
			e = new(Edit)
		}
		for range r.IntN(20) {
			if key := r.IntN(50); r.IntN(3) == 0 {
				m = m.Delete(e, key)
				delete(want, key)
			} else {
				m, want[key] = m.Set(e, key, r.IntN(3)), 0
				want[key] = m.Get(key)
			}
		}
		versions = append(versions, version{m, want})
	}
	for _, v := range versions {
		if got := maps.Collect(v.m.All()); !maps.Equal(got, v.want) || v.m.Len() != len(v.want) {
			t.Fatalf("got %v, want %v", got, v.want)
		}
		for key := range v.m.From(25) {
			if key < 25 || !slices.Contains(slices.Collect(maps.Keys(v.want)), key) {
				t.Fatalf("From(25) yields %d of %v", key, v.want)
			}
		}
		other := versions[r.IntN(len(versions))]
		var keys []int
		for c := range Diff(v.m, other.m) {
			keys = append(keys, c.Key)
			old, existed := v.want[c.Key]
			now, exists := other.want[c.Key]
			if c != (Change[int, int]{c.Key, old, now, existed, exists}) || old == now && existed == exists {
				t.Fatalf("change %+v; the value was %d (%t) and is %d (%t)", c, old, existed, now, exists)
			}
		}
		all := maps.Clone(v.want)
		maps.Copy(all, other.want)
		different := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(key int) bool {
			a, inA := v.want[key]
			b, inB := other.want[key]
			return a == b && inA == inB
		})
		if !slices.Equal(keys, different) {
			t.Fatalf("changed keys %v, want %v", keys, different)
		}
	}
}

// TestDiffSkipsWhatIsShared counts the comparisons for one change in a large map.
func TestDiffSkipsWhatIsShared(t *testing.T) {
	compared := 0
	m, e := New[int, int](func(a, b int) int { compared++; return cmp.Compare(a, b) }), new(Edit)
	for i := range 100_000 {
		m = m.Set(e, i, i)
	}
	changed := m.Set(nil, 500, 0)
	compared = 0
	if got := slices.Collect(Diff(m, changed)); len(got) != 1 || got[0].Key != 500 || compared > 1000 {
		t.Errorf("got %v after %d comparisons", got, compared)
	}
}
