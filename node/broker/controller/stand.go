package controller

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
)

// stand remains a candidate until this broker is the controller.
func (c *Controller) stand(ctx context.Context) (*term, error) {
	for {
		if c.Registered != nil {
			if err := c.Registered(ctx); err != nil {
				return nil, err
			}
		}
		s := &store{Session: c.ZK, ctx: ctx}
		data, stat, watch, err := s.WatchGet(s.ctx, layout.Controller)
		switch {
		case errors.Is(err, zk.ErrNoNode):
			if t, err := c.elect(ctx, s); t != nil || err != nil {
				return t, err
			}
			continue
		case err != nil:
			return nil, err
		case stat.EphemeralOwner == c.ZK.Conn.SessionID():
			// This broker won, but the answer was lost with the connection. The epoch belongs to this term if no other
			// broker was elected since.
			epoch, version, err := readEpoch(s)
			if err != nil {
				return nil, err
			}
			if _, again, err := s.Get(s.ctx, layout.Controller); err == nil && again.Czxid == stat.Czxid {
				return newTerm(ctx, c, epoch, version), nil
			}
			continue
		}
		if registration, err := layout.Decode[layout.ControllerRegistration](layout.Controller, data); err == nil {
			c.Log.Info("another broker is the controller", "controller", registration.BrokerID)
		} else {
			c.Log.Error("the controller's znode is malformed: delete it, so that a controller is elected", "err", err)
		}
		select {
		case <-watch:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// elect makes one attempt to become the controller. It registers and raises the epoch in one transaction. It returns
// nil if another broker was elected.
func (c *Controller) elect(ctx context.Context, s *store) (*term, error) {
	epoch, version, err := readEpoch(s)
	if err != nil {
		return nil, err
	}
	registration := layout.Encode(layout.NewControllerRegistration(c.BrokerID, time.Now()))
	results, err := c.ZK.Conn.Multi(
		&zk.CreateRequest{Path: layout.Controller, Data: registration, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral},
		&zk.SetDataRequest{Path: layout.ControllerEpoch, Data: []byte(strconv.Itoa(int(epoch + 1))), Version: version},
	)
	switch {
	case err == nil:
		return newTerm(ctx, c, epoch+1, results[1].Stat.Version), nil
	case errors.Is(err, zk.ErrNodeExists), errors.Is(err, zk.ErrBadVersion),
		errors.Is(err, zk.ErrConnectionClosed), errors.Is(err, zk.ErrNoServer), errors.Is(err, zk.ErrSessionExpired):
		return nil, ctx.Err() // check again which broker is the controller
	}
	return nil, fmt.Errorf("create %s: %w", layout.Controller, err)
}

// readEpoch returns the controller epoch and the version of its znode. The first election of a cluster creates the
// znode.
func readEpoch(s *store) (epoch, version int32, err error) {
	data, stat, err := s.Get(s.ctx, layout.ControllerEpoch)
	if errors.Is(err, zk.ErrNoNode) {
		if _, err := s.Create(s.ctx, layout.ControllerEpoch, []byte("0"), 0); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return 0, 0, err
		}
		data, stat, err = s.Get(s.ctx, layout.ControllerEpoch)
	}
	if err != nil {
		return 0, 0, err
	}
	epoch, ok := layout.ParseID(string(data))
	if !ok || epoch == math.MaxInt32 {
		return 0, 0, fmt.Errorf("znode %s contains %q, which is not a valid epoch", layout.ControllerEpoch, data)
	}
	return epoch, stat.Version, nil
}
