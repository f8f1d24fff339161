package rules

import (
	"maps"
	"slices"

	"kdrill/admin"
)

// link is a follower with one of its leaders. Replication fails on a link, and either end may be the cause.
type link struct{ leader, follower int32 }

// suspect is a broker that explains some links that fail.
type suspect struct {
	broker    int32
	leaders   []int32 // from which it fails to copy
	followers []int32 // that fail to copy from it
}

// peers returns the brokers at the other ends of its links.
func (s suspect) peers() []int32 {
	all := slices.Concat(s.leaders, s.followers)
	slices.Sort(all)
	return slices.Compact(all)
}

// findSuspects returns the brokers that explain failing links, by id. That is a broker with more failing peers than some
// of them have, and no fewer than any. Of a single pair, it is the follower, or the lower id if both fail. If all brokers
// fail alike, none is a suspect.
func findSuspects(links map[link]bool) []suspect {
	ends := map[int32]suspect{}
	for l := range links {
		leader := ends[l.leader]
		leader.followers = append(leader.followers, l.follower)
		ends[l.leader] = leader
		follower := ends[l.follower]
		follower.leaders = append(follower.leaders, l.leader)
		ends[l.follower] = follower
	}
	var all []suspect
	for _, id := range slices.Sorted(maps.Keys(ends)) {
		s := ends[id]
		s.broker = id
		slices.Sort(s.leaders)
		slices.Sort(s.followers)
		if s.explains(ends) {
			all = append(all, s)
		}
	}
	return all
}

func (s suspect) explains(ends map[int32]suspect) bool {
	peers := s.peers()
	var counts []int
	for _, id := range peers {
		counts = append(counts, len(ends[id].peers()))
	}
	if len(peers) == 1 && counts[0] == 1 {
		return len(s.leaders) > 0 && (len(s.followers) == 0 || s.broker < peers[0])
	}
	return len(peers) >= slices.Max(counts) && len(peers) > slices.Min(counts)
}

// describePair returns a line if only one other broker is involved, because that one may be the cause as well.
func (s suspect) describePair() []string {
	if peers := s.peers(); len(peers) == 1 {
		return []string{"Only " + admin.NodeName(peers[0]) + " is involved. The cause may also be that broker, or their network."}
	}
	return nil
}
