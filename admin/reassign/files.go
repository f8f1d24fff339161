package reassign

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/internal/stored"
)

// clusterKey selects the files of a cluster. A clone of its disks has the same id, but shares no address of a broker with it.
type clusterKey struct {
	id        string
	addresses []string
}

// fileHead begins each file of a cluster.
type fileHead struct {
	Format    int      `json:"format"`
	Addresses []string `json:"addresses,omitempty"`
}

func (e Executor) readClusterKey(ctx context.Context) (clusterKey, error) {
	m, err := e.Cluster.Metadata(ctx, nil)
	return clusterKey{id: m.ClusterID, addresses: slices.Sorted(maps.Values(m.Brokers))}, err
}

func (k clusterKey) head() fileHead { return fileHead{Format: stored.Format, Addresses: k.addresses} }

func (k clusterKey) prefix() string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(k.id))) }

// candidates returns the files of the cluster and of its clones.
func (k clusterKey) candidates(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // a missing folder has no files
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), k.prefix()) && strings.HasSuffix(e.Name(), ".json") {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// pathIn returns the cluster's file in a folder. It need not exist.
func (k clusterKey) pathIn(dir string) string {
	isOwn := func(address string) bool { return slices.Contains(k.addresses, address) }
	for _, path := range k.candidates(dir) {
		var head fileHead
		_ = readClusterFile(path, &head) // the caller reports a damaged file when it reads it
		if len(head.Addresses) == 0 || slices.ContainsFunc(head.Addresses, isOwn) {
			return path
		}
	}
	return filepath.Join(dir, fmt.Sprintf("%s-%.4x.json", k.prefix(), sha256.Sum256([]byte(strings.Join(k.addresses, ",")))))
}

// readClusterFile leaves target unchanged if there is no file.
func readClusterFile[T any](path string, target *T, migrations ...stored.Migration[T]) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return stored.DecodeJSON(data, target, migrations...)
}
