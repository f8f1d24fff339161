package contexts

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"kdrill/internal/stored"
)

// LayoutsPath returns the path of the layouts in the folder of the configuration.
func LayoutsPath(dir string) string { return filepath.Join(dir, layoutsName) }

const (
	layoutsName = "layouts.json"
	// mostLayouts is the greatest size of the file in bytes. Older layouts are removed.
	mostLayouts = 128 << 10
)

var errDamaged = errors.New("the file is damaged")

// layoutsFile is the content of layouts.json.
type layoutsFile struct {
	Format  int      `json:"format"`
	Layouts []placed `json:"layouts"`
}

// placed is a layout with its screen.
type placed struct {
	Place
	Layout
}

func readLayouts(dir string) (layoutsFile, error) {
	f, err := os.OpenFile(LayoutsPath(dir), os.O_RDONLY|syscall.O_NONBLOCK, 0) // a named pipe must not block the console
	if errors.Is(err, fs.ErrNotExist) {
		return layoutsFile{}, checkLink(LayoutsPath(dir))
	}
	if err != nil {
		return layoutsFile{}, errors.Unwrap(err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, 2*mostLayouts))
	if err != nil {
		return layoutsFile{}, errors.Unwrap(err)
	}
	var file layoutsFile
	switch err := stored.DecodeJSON(data, &file, layoutsMigrations...); {
	case stored.IsNewer(err):
		return layoutsFile{}, err
	case err != nil || file.Format == 0:
		return layoutsFile{}, errDamaged
	}
	return file, nil
}

// write replaces the file. It leaves out the oldest layouts if there are too many.
func (f layoutsFile) write(dir string) error {
	f.Format = stored.Format
	for {
		data, err := json.MarshalIndent(f, "", " ")
		if err != nil {
			return err
		}
		if len(data) < mostLayouts || len(f.Layouts) == 0 {
			return (&File{dir: dir}).write(layoutsName, append(data, '\n'))
		}
		fewer := withoutOldest(f.Layouts)
		if len(fewer) == len(f.Layouts) {
			return errors.New("there are too many mutes: unmute some, or join them with *, such as unread:test-*")
		}
		f.Layouts = fewer
	}
}

// withoutOldest leaves out a tenth of the layouts. Mutes stay, because alerts depend on them.
func withoutOldest(all []placed) []placed {
	surplus := len(all)/10 + 1
	var kept []placed
	for _, one := range all {
		if surplus > 0 && len(one.Muted) == 0 {
			surplus--
			continue
		}
		kept = append(kept, one)
	}
	return kept
}
