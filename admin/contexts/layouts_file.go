package contexts

import (
	"bytes"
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

	rest     stored.Rest
	previous stored.Previous
}

// placed is a layout with its screen.
type placed struct {
	Place
	Layout

	rest stored.Rest
}

func (p placed) isUnused() bool { return p.empty() && len(p.rest) == 0 }

// plainPlaced has the fields of placed without its methods for JSON.
type plainPlaced placed

func (p *placed) UnmarshalJSON(data []byte) (err error) {
	p.rest, err = stored.DecodeJSON(data, (*plainPlaced)(p))
	return err
}

func (p placed) MarshalJSON() ([]byte, error) { return stored.EncodeJSON(plainPlaced(p), p.rest) }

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
	if err := checkFormat(data, stored.Newest); err != nil {
		return layoutsFile{}, err
	}
	var file layoutsFile
	file.rest, err = stored.DecodeJSON(data, &file)
	if err != nil || file.Format == 0 {
		return layoutsFile{}, errDamaged
	}
	file.previous = stored.Previous{Declared: file.Format, Needed: stored.NeededFormat(file), UnknownKeys: len(file.rest) > 0}
	for _, one := range file.Layouts {
		file.previous.UnknownKeys = file.previous.UnknownKeys || len(one.rest) > 0
	}
	return file, nil
}

// write replaces the file. It leaves out the oldest layouts if there are too many.
func (f layoutsFile) write(dir string) error {
	for {
		f.Format = f.previous.FormatFor(f)
		data, err := stored.EncodeJSON(f, f.rest)
		if err != nil {
			return err
		}
		var indented bytes.Buffer
		if err := json.Indent(&indented, append(data, '\n'), "", " "); err != nil {
			return err
		}
		if indented.Len() <= mostLayouts || len(f.Layouts) == 0 {
			return (&File{dir: dir}).write(layoutsName, indented.Bytes())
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
