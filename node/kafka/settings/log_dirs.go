package settings

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/internal/human"
	"kdrill/internal/properties"
)

const (
	// DiskSize is the size of each log directory, such as 500MB. Apache does not have this property.
	DiskSize = "kdrill.disk.size"
	// CordonedDirs lists the log directories that get no new replicas, or is * for all (KIP-1066). It exists only without ZooKeeper.
	CordonedDirs = "cordoned.log.dirs"
)

// DiskBytes returns the size of each log directory, or 0 if only its file system limits it.
func (v Values) DiskBytes() int64 {
	bytes, _ := human.ParseBytes(v.Text(DiskSize)) // the value was checked, or is empty
	return bytes
}

// CheckDiskSize returns an error if a text is no value for [DiskSize].
func CheckDiskSize(text string) error {
	const least = 1_000_000
	if bytes, err := human.ParseBytes(text); err != nil || bytes < least {
		return fmt.Errorf("%q is not a size of at least 1MB, such as 500MB or 2GB", text)
	}
	return nil
}

// Cordoned returns the paths of the cordoned log directories.
func (v Values) Cordoned() []string {
	if !v.Has(rolesKey) {
		return nil
	}
	if paths := properties.List(v.Text(CordonedDirs)); !slices.Equal(paths, []string{"*"}) {
		return paths
	}
	return v.logDirs()
}

func (v Values) logDirs() []string {
	return properties.List(cmp.Or(v.Text("log.dirs"), v.Text("log.dir")))
}

func (v Values) cordonsOwnDirs() bool {
	return !slices.ContainsFunc(v.Cordoned(), func(path string) bool { return !slices.Contains(v.logDirs(), path) })
}
