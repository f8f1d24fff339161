package atomicfile

import "os"

// IsReplacedDuring reports whether a path leads to another directory after ask than before.
func IsReplacedDuring(path string, ask func() error) (bool, error) {
	var before os.FileInfo
	if dir, err := os.Open(path); err == nil { // while it is open, no new directory gets its inode
		defer func() { _ = dir.Close() }()
		before, _ = dir.Stat()
	}
	if err := ask(); err != nil {
		return false, err
	}
	after, err := os.Stat(path)
	return err == nil && !os.SameFile(before, after), nil
}
