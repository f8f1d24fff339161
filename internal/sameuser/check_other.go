//go:build !linux || portable

package sameuser

import "net"

// Check returns nil, because this system does not report the owner of a connection.
func Check(_, _ net.Addr) error { return nil }

// Supported reports whether the system reports the user of a connection.
func Supported() bool { return false }
