package atomicfile

import (
	"errors"
	"os"
	"testing"
)

func TestANewFolderWithTheSameNameIsNoticed(t *testing.T) {
	dir := t.TempDir()
	if replaced, err := IsReplacedDuring(dir, func() error { return os.WriteFile(dir+"/log", nil, 0o600) }); replaced || err != nil {
		t.Errorf("after a write: %t, %v", replaced, err)
	}
	recreate := func() error { return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)) }
	if replaced, err := IsReplacedDuring(dir, recreate); !replaced || err != nil {
		t.Errorf("after it was created again: %t, %v", replaced, err)
	}
}
