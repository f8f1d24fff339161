package contexts

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
)

// Layout is how the user has arranged a screen of the console.
type Layout struct {
	Filter  string   `json:"filter,omitempty"`  // of records, as the user typed it
	Columns []string `json:"columns,omitempty"` // jq expressions for parts of the records
	Sort    []string `json:"sort,omitempty"`    // the order of each table on the screen, empty for its original order
	Muted   []string `json:"muted,omitempty"`   // the keys of findings; see [Layouts.Muted]
	History []string `json:"history,omitempty"` // earlier filters of records, the oldest first
}

// Equal reports whether two layouts are the same.
func (l Layout) Equal(other Layout) bool {
	return l.Filter == other.Filter && slices.Equal(l.Columns, other.Columns) && slices.Equal(l.Sort, other.Sort) && slices.Equal(l.Muted, other.Muted) &&
		slices.Equal(l.History, other.History)
}

// empty reports whether the screen looks as if the user had changed nothing.
func (l Layout) empty() bool {
	return l.Filter == "" && len(l.Columns) == 0 && len(l.Muted)+len(l.History) == 0 && !slices.ContainsFunc(l.Sort, func(order string) bool { return order != "" })
}

// Place identifies the screen of a layout.
type Place struct {
	Cluster string `json:"cluster"`
	Topic   string `json:"topic,omitempty"` // empty if all subjects share the layout
	Screen  string `json:"screen"`
}

// placed is a layout with its screen.
type placed struct {
	Place
	Layout
}

// Layouts has the layouts of all screens. It shares them with other consoles through a file. The methods may be called from any
// goroutine.
type Layouts struct {
	dir string

	mu      sync.Mutex
	all     []placed // the last changed ones at the end
	changed map[Place]bool
	off     bool // the file must not be written
}

// LayoutsPath returns the path of the layouts in the folder of the configuration.
func LayoutsPath(dir string) string { return filepath.Join(dir, layoutsName) }

const (
	layoutsName = "layouts.json"
	// mostLayouts is the greatest size of the file in bytes. Older layouts are removed.
	mostLayouts = 128 << 10
)

var errDamaged = errors.New("the file is damaged")

// LoadLayouts reads the layouts in dir. If this is impossible, it returns the reason, and layouts that last as long as the console. Only a
// damaged file is replaced later.
func LoadLayouts(dir string) (*Layouts, error) {
	all, err := readLayouts(LayoutsPath(dir))
	l := &Layouts{dir: dir, all: all, changed: map[Place]bool{}, off: err != nil && !errors.Is(err, errDamaged)}
	if err != nil {
		err = fmt.Errorf("%s: %w", LayoutsPath(dir), err)
	}
	return l, err
}

func readLayouts(path string) ([]placed, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a named pipe must not block the console
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, 2*mostLayouts))
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	if err := checkFormat(data); err != nil {
		return nil, err
	}
	var file struct {
		Format  int
		Layouts []placed
	}
	if json.Unmarshal(data, &file) != nil || file.Format == 0 {
		return nil, errDamaged
	}
	return file.Layouts, nil
}

// Of returns the layout of a screen.
func (l *Layouts) Of(p Place) Layout {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.all, func(one placed) bool { return one.Place == p }); i >= 0 {
		return l.all[i].Layout
	}
	return Layout{}
}

// Set changes the layout of a screen. [Layouts.Save] writes it to the file.
func (l *Layouts) Set(p Place, layout Layout) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = put(l.all, placed{p, layout})
	l.changed[p] = true
}

// Muted returns the keys of the findings that the user has muted for a cluster.
func (l *Layouts) Muted(cluster string) []string { return l.Of(mutes(cluster)).Muted }

// Mute mutes a finding of a cluster or unmutes it, and writes the file.
func (l *Layouts) Mute(cluster, key string, muted bool) error {
	if now, err := readLayouts(LayoutsPath(l.dir)); err == nil { // another console may have muted other findings
		if i := slices.IndexFunc(now, func(one placed) bool { return one.Place == mutes(cluster) }); i >= 0 {
			l.Set(mutes(cluster), now[i].Layout)
		}
	}
	keys := slices.DeleteFunc(slices.Clone(l.Muted(cluster)), func(other string) bool { return other == key })
	if muted {
		keys = append(keys, key)
	}
	l.Set(mutes(cluster), Layout{Muted: keys})
	return l.Save()
}

func mutes(cluster string) Place { return Place{Cluster: cluster, Screen: "findings"} }

// put replaces a layout, and moves it to the end.
func put(all []placed, one placed) []placed {
	return append(slices.DeleteFunc(all, func(other placed) bool { return other.Place == one.Place }), one)
}

// Save writes the changed layouts, and takes over the changes of other consoles. After an error, it does nothing.
func (l *Layouts) Save() error {
	unlock, err := lockFolder(l.dir)
	if err == nil {
		defer unlock()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.off || len(l.changed) == 0 {
		return nil
	}
	if err == nil {
		err = l.merge()
	}
	if l.off = err != nil; l.off {
		return fmt.Errorf("filters, columns and sort orders cannot be remembered: %w", err)
	}
	clear(l.changed)
	return nil
}

// merge adds the changed layouts to those in the file.
func (l *Layouts) merge() error {
	all, err := readLayouts(LayoutsPath(l.dir))
	if err != nil && !errors.Is(err, errDamaged) {
		return err
	}
	for _, one := range l.all {
		if l.changed[one.Place] {
			all = put(all, one)
		}
	}
	l.all = slices.DeleteFunc(all, func(one placed) bool { return one.empty() })
	return writeLayouts(l.dir, l.all)
}

// writeLayouts replaces the file. It leaves out the oldest layouts if there are too many.
func writeLayouts(dir string, all []placed) error {
	for {
		data, err := json.MarshalIndent(map[string]any{"format": format, "layouts": all}, "", " ")
		if err != nil {
			return err
		}
		if len(data) <= mostLayouts {
			return (&File{dir: dir}).write(layoutsName, append(data, '\n'))
		}
		all = all[len(all)/10+1:]
	}
}

// ForgetLayouts removes the layouts of a cluster.
func ForgetLayouts(dir, cluster string) error {
	if _, err := os.Stat(LayoutsPath(dir)); err != nil { // nothing is remembered
		return nil
	}
	unlock, err := lockFolder(dir)
	if err != nil {
		return err
	}
	defer unlock()
	all, err := readLayouts(LayoutsPath(dir))
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(all), func(one placed) bool { return one.Cluster == cluster })
	switch len(others) {
	case len(all):
		return nil
	case 0:
		return os.Remove(LayoutsPath(dir))
	}
	return writeLayouts(dir, others)
}

// lockFolder waits until no other process writes layouts. The folder is locked, because the file is replaced.
func lockFolder(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	err = syscall.EINTR
	for errors.Is(err, syscall.EINTR) {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
	}
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return func() { f.Close() }, nil
}
