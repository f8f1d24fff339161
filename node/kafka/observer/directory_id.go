package observer

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"path/filepath"

	"kdrill/node/kafka/record"
)

// DirectoryID returns the ID in a log directory's meta.properties. That of a new directory is derived from its path.
func DirectoryID(clusterID string, broker int32, path string) (id record.UUID) {
	if text, err := identity(path, "directory.id"); err == nil {
		if decoded, err := base64.RawURLEncoding.DecodeString(text); err == nil && copy(id[:], decoded) == len(id) {
			return id
		}
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %s", clusterID, broker, path))
	copy(id[:], sum[:])
	return id
}
