package security

import "sync"

// held has the client properties that are only in memory, as []byte by path.
var held sync.Map

// Hold makes this process use client properties instead of the file at a path, which need not exist. It is for a password that the user
// has typed, and does not want on a disk.
func Hold(path string, properties []byte) { held.Store(path, properties) }

// Release undoes [Hold].
func Release(path string) { held.Delete(path) }

// IsHeld reports whether the properties of a path are in memory. Other processes cannot log in with them.
func IsHeld(path string) bool {
	_, isHeld := held.Load(path)
	return isHeld
}
