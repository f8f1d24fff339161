package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
	"kdrill/internal/stored"
)

// SpecFile is the name of the spec in the folder of a cluster.
const SpecFile = "cluster.yaml"

// TemporaryFile exists in the folder of a temporary cluster. Its creator holds a lock on it.
const TemporaryFile = "temporary"

// ReadSpec reads and checks the spec of the cluster in dir.
func ReadSpec(dir string) (Spec, error) {
	s, _, err := ReadSpecAndIgnored(dir)
	return s, err
}

func ReadSpecAndIgnored(dir string) (Spec, []stored.UnknownKey, error) {
	path := filepath.Join(dir, SpecFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return Spec{}, nil, fmt.Errorf("%w: %s", ErrNotFound, filepath.Base(dir))
	}
	if err != nil {
		return Spec{}, nil, err
	}
	var s Spec
	unknown, err := stored.DecodeYAML(data, &s, specMigrations(dir)...)
	if err == nil {
		err = s.Check()
	}
	if err != nil {
		return Spec{}, nil, fmt.Errorf("%s: %w", path, err)
	}
	if s.Name != filepath.Base(dir) {
		return Spec{}, nil, fmt.Errorf("%s: name %q does not match the folder %q", path, s.Name, filepath.Base(dir))
	}
	s.Temporary = !host.Missing(filepath.Join(dir, TemporaryFile))
	s.Sort()
	return s, unknown, nil
}

// WriteSpec updates the spec of the cluster in dir. It keeps the user's comments, and keys that this release does not know.
func WriteSpec(dir string, s Spec) error {
	s.Sort()
	path := filepath.Join(dir, SpecFile)
	have, _ := os.ReadFile(path)
	data, err := stored.UpdateYAML(have, &s)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if bytes.Equal(have, data) {
		return nil
	}
	return atomicfile.Write(path, data, 0o644, !s.Temporary)
}
