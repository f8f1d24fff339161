//go:build !linux || portable

package log

import (
	"errors"
	"os"
)

// allocate is not supported on this system.
func allocate(*os.File, int64, int64) error { return errors.ErrUnsupported }
