package recording

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// withStory returns the folder of a cluster with the story f1.
func withStory(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := SaveFailure(dir, "f1", []byte("first")); err != nil {
		t.Fatal(err)
	}
	return dir
}

func expectStories(t *testing.T, r *Recording, want string) {
	t.Helper()
	defer r.Close()
	if got, err := r.Failures(); err != nil || fmt.Sprintf("%.20s", got) != want {
		t.Errorf("got %.20s, want %s: %v", got, want, err)
	}
}

func TestOtherFilesBesideTheStoriesAreIgnored(t *testing.T) {
	dir := withStory(t)
	if err := os.WriteFile(filepath.Join(dir, storiesFolder, "notes.txt"), []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	expectStories(t, Of(dir), "[first]")
}

func TestAnExportedRecordingHasItsStories(t *testing.T) {
	dir := withStory(t)
	w := NewWriter(filepath.Join(dir, Folder))
	defer w.Close()
	live := Of(dir)
	defer live.Close()
	var exported bytes.Buffer
	path := filepath.Join(t.TempDir(), "exported")
	if err := errors.Join(w.Add(simulate(1, 1, 1, 1).moment()), live.Export(&exported)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, exported.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	expectStories(t, r, "[first]")
}

func TestANewStoryRemovesThoseBeyondTheLimit(t *testing.T) {
	dir := withStory(t)
	if err := os.Truncate(filepath.Join(dir, storiesFolder, "f1.json"), maxStoryBytes+1); err != nil {
		t.Fatal(err)
	}
	if err := SaveFailure(dir, "f2", []byte("second")); err != nil {
		t.Fatal(err)
	}
	expectStories(t, Of(dir), "[second]")
}

func TestAnUnreadableStoryDoesNotHideTheOthers(t *testing.T) {
	dir := withStory(t)
	if err := os.Mkdir(filepath.Join(dir, storiesFolder, "f2.json"), 0o700); err != nil {
		t.Fatal(err)
	}
	if got, err := Of(dir).Failures(); len(got) != 1 || err == nil {
		t.Errorf("got %s, %v", got, err)
	}
}
