package host

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"
)

// Missing reports whether a path does not exist. A path that cannot be checked counts as existing.
func Missing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// Wait waits for d, or until ctx ends.
func Wait(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
