package stage

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/cluster"
)

// KeepLogs copies the logs and timelines of the clusters in a state directory to a folder that outlasts the test, and names it.
func KeepLogs(t testing.TB, state string) (folder string) {
	t.Helper()
	folder, err := os.MkdirTemp("", "kdrill-failed-test-")
	if err == nil {
		err = fs.WalkDir(os.DirFS(state), ".", func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && entry.Name() == "data": // Kafka's segments end in .log, too
				return fs.SkipDir
			case !entry.Type().IsRegular() || !isLog(entry.Name()):
				return nil
			}
			return copyFile(filepath.Join(folder, path), filepath.Join(state, path))
		})
	}
	if err != nil {
		t.Logf("not all logs were kept: %v", err)
	}
	if os.Remove(folder) == nil { // it is empty
		return ""
	}
	t.Logf("the logs of the nodes are in %s", folder)
	return folder
}

func isLog(name string) bool {
	return strings.Contains(name, ".log") || strings.HasSuffix(name, ".out") || strings.HasPrefix(name, cluster.TimelineFile)
}

func copyFile(to, from string) error {
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(to), 0o700)
	}
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o600)
}
