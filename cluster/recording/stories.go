package recording

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"kdrill/internal/atomicfile"
)

// The records of faults outlast the moments, like the timeline. Package recovery defines their contents.

const (
	storiesFolder = "faults" // in the folder of a cluster
	maxStoryBytes = 32 << 20 // in all its files
)

// SaveFailure stores or replaces the records of some faults in the folder of a cluster. id is that of the first one.
func SaveFailure(dir, id string, contents []byte) error {
	folder := filepath.Join(dir, storiesFolder)
	path := filepath.Join(folder, filepath.Base(id)+".json")
	if _, err := os.Stat(path); err != nil { // a new one
		if err := errors.Join(os.MkdirAll(folder, 0o700), pruneStories(folder)); err != nil {
			return err
		}
	}
	return atomicfile.Write(path, contents, 0o600, false)
}

// storyFiles returns the files of a folder, the newest first.
func storyFiles(folder string) (all []fs.FileInfo, err error) {
	entries, err := os.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if info, gone := e.Info(); gone == nil && filepath.Ext(e.Name()) == ".json" {
			all = append(all, info)
		}
	}
	slices.SortFunc(all, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	return all, err
}

func pruneStories(folder string) error {
	files, err := storyFiles(folder)
	var total int64
	for _, f := range files {
		if total += f.Size(); total > maxStoryBytes {
			err = errors.Join(err, os.Remove(filepath.Join(folder, f.Name())))
		}
	}
	return err
}

// Failures returns what [SaveFailure] has stored, in any order.
func (r *Recording) Failures() ([][]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stories()
}

func (r *Recording) stories() (all [][]byte, err error) {
	if r.dir == "" {
		return r.files[0].stories, nil
	}

	folder := filepath.Join(r.dir, storiesFolder)
	files, err := storyFiles(folder)
	for _, f := range files {
		contents, failed := os.ReadFile(filepath.Join(folder, f.Name()))
		if failed == nil {
			all = append(all, contents)
		} else if !errors.Is(failed, fs.ErrNotExist) { // it may just have been pruned
			err = errors.Join(err, failed)
		}
	}
	return all, err
}

func (r *Recording) exportStories(to io.Writer) error {
	all, err := r.stories()
	for _, contents := range all {
		if err == nil {
			_, err = to.Write(appendBlock(nil, story, r.moments[0].at, contents))
		}
	}
	return err
}
