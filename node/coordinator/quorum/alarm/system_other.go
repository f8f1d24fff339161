//go:build !linux || portable

package alarm

// System returns [Runtime] on this system.
func System(ring func()) Alarm { return Runtime(ring) }
