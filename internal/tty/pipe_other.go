//go:build !linux

package tty

import "os"

// shrinkPipe does nothing, because other systems have small pipes of a fixed capacity.
func shrinkPipe(*os.File) {}
