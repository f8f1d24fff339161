package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/layout"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// ReadCoordinators queries every ZooKeeper node of cfg once, with details. A node that does not answer is included with
// the reason. No broker is needed.
func ReadCoordinators(ctx context.Context, cfg kclient.Config) []admin.Coordinator {
	cfg = cfg.WithDefaults()
	w, prober := newWorld(cfg), cfg.Prober()
	look := &look{world: w}
	for _, c := range slices.Clone(w.quorum.coordinators) {
		look.ask(func() {
			answer, err := askCoordinator(ctx, prober, c.Address, true, cfg.Deadline)
			look.post(func(w *world) { w.applyCoordinator(c.Address, answer, err) })
		})
	}
	look.waiting.Wait()
	return w.quorum.coordinators
}

// ReadSessions reads the ZooKeeper sessions once. If no ZooKeeper node lists them, it returns the sessions that own
// ephemeral znodes. No broker is needed.
func ReadSessions(ctx context.Context, cfg kclient.Config) (zkstate.Sessions, error) {
	cfg = cfg.WithDefaults()
	w := newWorld(cfg)
	servers := ReadCoordinators(ctx, cfg)
	w.quorum.coordinators = servers
	answer := readSessions(ctx, cfg.Prober(), servers, cfg.Deadline, func(ctx context.Context) (map[int64][]string, string, error) {
		client, err := znodes.Dial(ctx, znodes.Config{Connect: cfg.ZooKeeper, Access: cfg.ZooKeeperAccess, Log: cfg.Log})
		if err != nil {
			return nil, "", err
		}
		defer client.Close()
		return walk(client, w.zookeeper.chroot)(ctx)
	})
	w.applySessions(answer)
	all := w.namedSessions()
	if all.Error != "" {
		return all, errors.New(all.Error)
	}
	return all, nil
}

// owners returns the owners of ephemeral znodes.
type owners interface {
	Owners(ctx context.Context, limit int, skip func(path string) bool) (owners map[int64][]string, whole bool, err error)
}

// mostWalked limits the znodes that are read to find owners if no ZooKeeper node lists the sessions.
const mostWalked = 2000

// walk finds owners through a client's session. It skips topics and configs, which are never ephemeral.
func walk(session owners, chroot string) walkFunc {
	return func(ctx context.Context) (map[int64][]string, string, error) {
		partly := "Shown are the owners of ephemeral znodes"
		found, whole, err := session.Owners(ctx, mostWalked, func(path string) bool {
			return path == chroot+layout.Topics || path == chroot+layout.Config
		})
		if !whole {
			partly += fmt.Sprintf(" among the first %d", mostWalked)
		}
		return found, partly, err
	}
}
