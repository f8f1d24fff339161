package contexts

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"kdrill/internal/atomicfile"
)

// Layout is how the user has arranged a screen of the console.
type Layout struct {
	Filter  string   `json:"filter,omitempty"`  // as the user typed it
	Columns []string `json:"columns,omitempty"` // jq expressions for parts of the records
	Sort    []string `json:"sort,omitempty"`    // the order of each table on the screen, empty for its original order
	Muted   []string `json:"muted,omitempty"`   // the keys of findings; see [Layouts.Muted]
	View    string   `json:"view,omitempty"`    // empty for the screen's first view
	// History has earlier filters of records, the oldest first.
	History []string `json:"history,omitempty"`
}

// Equal reports whether two layouts are the same.
func (l Layout) Equal(other Layout) bool {
	return l.Filter == other.Filter && slices.Equal(l.Columns, other.Columns) && slices.Equal(l.Sort, other.Sort) && slices.Equal(l.Muted, other.Muted) &&
		slices.Equal(l.History, other.History) && l.View == other.View
}

// empty reports whether the screen looks as if the user had changed nothing.
func (l Layout) empty() bool {
	isSorted := slices.ContainsFunc(l.Sort, func(order string) bool { return order != "" })
	return l.Filter == "" && l.View == "" && len(l.Columns)+len(l.Muted)+len(l.History) == 0 && !isSorted
}

// Place identifies the screen of a layout.
type Place struct {
	Cluster string `json:"cluster"`
	Topic   string `json:"topic,omitempty"` // empty if all subjects share the layout
	Screen  string `json:"screen"`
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

// LoadLayouts reads the layouts in dir. If this is impossible, it returns the reason, and layouts that last as long as the console. Only a
// damaged file is replaced later.
func LoadLayouts(dir string) (*Layouts, error) {
	file, err := readLayouts(dir)
	l := &Layouts{dir: dir, all: file.Layouts, changed: map[Place]bool{}, off: err != nil && !errors.Is(err, errDamaged)}
	if err != nil {
		err = fmt.Errorf("%s: %w", LayoutsPath(dir), err)
	}
	return l, err
}

// Of returns the layout of a screen.
func (l *Layouts) Of(p Place) Layout {
	l.mu.Lock()
	defer l.mu.Unlock()
	return layoutAt(l.all, p)
}

func layoutAt(all []placed, p Place) Layout {
	if i := slices.IndexFunc(all, func(one placed) bool { return one.Place == p }); i >= 0 {
		return all[i].Layout
	}
	return Layout{}
}

// Set changes the layout of a screen. [Layouts.Save] writes it to the file.
func (l *Layouts) Set(p Place, layout Layout) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = put(l.all, placed{Place: p, Layout: layout})
	l.changed[p] = true
}

// Muted returns the keys of the findings that the user has muted for a cluster.
func (l *Layouts) Muted(cluster string) []string { return l.Of(mutes(cluster)).Muted }

// Mute mutes a finding of a cluster or unmutes it, and writes the file.
func (l *Layouts) Mute(cluster, key string, muted bool) error {
	unlock, err := atomicfile.LockFolder(l.dir)
	if err != nil {
		return err
	}
	defer unlock()
	file, err := readLayouts(l.dir)
	if err != nil && !errors.Is(err, errDamaged) {
		return fmt.Errorf("%s: %w", LayoutsPath(l.dir), err)
	}
	entry := placed{Place: mutes(cluster)}
	entry.Muted = slices.DeleteFunc(layoutAt(file.Layouts, entry.Place).Muted, func(other string) bool { return other == key })
	if muted {
		entry.Muted = append(entry.Muted, key)
	}
	file.Layouts = slices.DeleteFunc(put(file.Layouts, entry), placed.empty)
	if err := file.write(l.dir); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = put(l.all, entry)
	return nil
}

func mutes(cluster string) Place { return Place{Cluster: cluster, Screen: "findings"} }

// put replaces a layout, and moves it to the end.
func put(all []placed, one placed) []placed {
	if i := slices.IndexFunc(all, func(other placed) bool { return other.Place == one.Place }); i >= 0 {
		all = slices.Delete(all, i, i+1)
	}
	return append(all, one)
}

// Save writes the changed layouts, and takes over the changes of other consoles. After an error, it does nothing.
func (l *Layouts) Save() error {
	unlock, err := atomicfile.LockFolder(l.dir)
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
	file, err := readLayouts(l.dir)
	if err != nil && !errors.Is(err, errDamaged) {
		return err
	}
	for _, one := range l.all {
		if l.changed[one.Place] {
			file.Layouts = put(file.Layouts, one)
		}
	}
	file.Layouts = slices.DeleteFunc(file.Layouts, placed.empty)
	l.all = file.Layouts
	return file.write(l.dir)
}

// ForgetLayouts removes the layouts of a cluster.
func ForgetLayouts(dir, cluster string) error {
	if _, err := os.Stat(LayoutsPath(dir)); err != nil { // nothing is remembered
		return nil
	}
	unlock, err := atomicfile.LockFolder(dir)
	if err != nil {
		return err
	}
	defer unlock()
	file, err := readLayouts(dir)
	if err != nil {
		return err
	}
	before := len(file.Layouts)
	file.Layouts = slices.DeleteFunc(file.Layouts, func(one placed) bool { return one.Cluster == cluster })
	switch {
	case len(file.Layouts) == before:
		return nil
	case len(file.Layouts) == 0:
		return os.Remove(LayoutsPath(dir))
	}
	return file.write(dir)
}
