//go:build !linux || portable

package log

import "os"

// lockRecords has nothing to do on macOS and the BSDs, where flock and fcntl exclude each other.
func lockRecords(*os.File) bool { return true }
