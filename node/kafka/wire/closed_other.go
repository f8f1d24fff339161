//go:build !linux || portable

package wire

import "net"

// isClosed returns false, because only Linux reports this. On other systems, a request continues after its client has
// disconnected.
func isClosed(net.Conn) bool { return false }
