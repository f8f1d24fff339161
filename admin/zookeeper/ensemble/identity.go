package ensemble

import (
	"encoding/json"
	"errors"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// CheckCluster returns an error if the znodes below chroot belong to another cluster than [Access.Identity]. A session stays with its
// ensemble, so one successful check is enough for each session.
func (s *Session) CheckCluster(chroot string) error {
	session := s.SessionID()
	if s.identity == nil || session != 0 && s.checked.Load() == session {
		return nil
	}
	data, _, err := s.Get(chroot + layout.ClusterID)
	if errors.Is(err, zk.ErrNoAuth) && s.identity.ID() == "" {
		s.checked.Store(session)
		return nil
	}
	if err != nil && !errors.Is(err, zk.ErrNoNode) && !errors.Is(err, zk.ErrNoAuth) {
		return err
	}
	var found layout.ClusterIdentity
	_ = json.Unmarshal(data, &found) // without an id, it is no cluster that kdrill has seen
	if err := s.identity.Check("ZooKeeper "+s.Server(), found.ID); err != nil {
		return err
	}
	s.checked.Store(session)
	return nil
}
