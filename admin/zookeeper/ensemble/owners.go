package ensemble

import (
	"context"
	"errors"
	"path"

	"github.com/go-zookeeper/zk"
)

// Owners reads at most limit znodes, beginning at the root and without the subtrees that skip selects. It returns the
// paths of ephemeral znodes by session. whole reports whether everything except the skipped subtrees was read.
func (s *Session) Owners(ctx context.Context, limit int, skip func(path string) bool) (owners map[int64][]string, whole bool, err error) {
	owners = map[int64][]string{}
	waiting := []string{"/"}
	for ; len(waiting) > 0 && limit > 0; limit-- {
		if err := ctx.Err(); err != nil {
			return nil, false, err
		}
		at := waiting[0]
		waiting = waiting[1:]
		names, stat, err := s.Children(at)
		if errors.Is(err, zk.ErrNoNode) || errors.Is(err, zk.ErrNoAuth) {
			continue
		}
		if err != nil {
			return nil, false, err
		}
		if stat.EphemeralOwner != 0 {
			owners[stat.EphemeralOwner] = append(owners[stat.EphemeralOwner], at)
		}
		for _, name := range names {
			if child := path.Join(at, name); !skip(child) {
				waiting = append(waiting, child)
			}
		}
	}
	return owners, len(waiting) == 0, nil
}
