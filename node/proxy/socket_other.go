//go:build !linux || portable

package proxy

import (
	"errors"
	"net"
)

func quick(conn net.Conn) net.Conn { return conn }

func (s *stream) splice(int) (possible bool, err error) { return false, nil }

func ignoreConnections(net.Listener, bool) error { return errors.ErrUnsupported }
