//go:build !linux || portable

package wire

import "net"

func disablePacing(net.Conn) {}
