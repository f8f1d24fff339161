package atomicfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheNewContentRemains(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "state")
	for _, content := range []string{"the first and longer one", "second"} {
		if err := Write(path, []byte(content), 0o600, true); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != content {
			t.Errorf("%q, %v", got, err)
		}
	}
	if err := os.MkdirAll(filepath.Join(folder, "taken", "full"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := Write(filepath.Join(folder, "taken"), nil, 0o600, false); err == nil {
		t.Error("a folder was replaced")
	}
	if left, _ := os.ReadDir(folder); len(left) != 2 {
		t.Errorf("a draft is left: %v", left)
	}
}
