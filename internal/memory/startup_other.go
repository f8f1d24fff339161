//go:build !linux || portable

package memory

// ForgetStart does nothing on this system.
func ForgetStart() {}
