// Package znodes browses the znodes of ZooKeeper as a tree, with the selected znode next to it or below it.
//
// The screen requests the znodes that it shows. It gets a new view of them whenever one changes, and highlights the changes.
//
// Like all screens, it runs on the root model's goroutine.
package znodes

import (
	"maps"
	"path"
	"reflect"

	"kdrill/admin/interests"
	"kdrill/admin/operate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// page is how many children of a znode are read at a time.
const page = 500

// Screen shows znodes.
type Screen struct {
	data   contract.Data
	table  ui.Table
	fields tabular.Fields[znodes.Entry]
	open   map[string]int // the number of visible children of each open znode
	start  string         // a path to select when it has been read
	pin    string         // a path that has a row even if its parent has too many children
	follow string
	format znodes.Format
	view   *znodes.View
	err    error
	asked  znodes.Spec // the last request
	onShow bool
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Rawer
	contract.Visited
} = (*Screen)(nil)

// New returns the screen with the tree open down to a path, by default to the cluster's znodes.
func New(at string) *Screen {
	s := &Screen{format: znodes.Auto, start: at, pin: at, open: map[string]int{"/": page}}
	s.fields = s.newFields()
	s.table = ui.NewTable(s.fields.Columns()...)
	s.reveal(at)
	return s
}

// reveal opens all parents of a path.
func (s *Screen) reveal(at string) {
	for at != "" && at != "/" {
		at = path.Dir(at)
		if s.open[at] == 0 {
			s.open[at] = page
		}
	}
}

// Interest implements contract.Interested. It needs the sessions to name the owners of ephemeral znodes.
func (s *Screen) Interest() interests.Interest { return interests.Interest{Sessions: true} }

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request {
	s.onShow = true
	return s.browse()
}

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request {
	s.onShow, s.asked = false, znodes.Spec{}
	return []ui.Request{contract.Unbrowse{}}
}

// browse requests the visible znodes if they have changed.
func (s *Screen) browse() []ui.Request {
	spec := znodes.Spec{Open: maps.Clone(s.open), Detail: s.table.Selection(), Follow: s.follow}
	if s.start != "" {
		spec.Detail = s.start
	}
	if !s.onShow || reflect.DeepEqual(spec, s.asked) {
		return nil
	}
	s.asked = spec
	return []ui.Request{contract.Browse{Spec: spec}}
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable. Filtered rows show their whole path.
func (s *Screen) SetFilter(text string) {
	s.table.SetFilter(text)
	s.fill()
}

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if e := s.selected(); e != nil {
		return e.Node
	}
	return nil
}

func (s *Screen) selected() *znodes.Entry {
	if s.view == nil {
		return nil
	}
	return s.view.Entries[s.table.Selection()]
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data = msg
		s.fill()
	case contract.Znodes:
		s.take(msg)
		return s.browse()
	case contract.Done:
		if c, ok := msg.Action.(operate.CreateZnode); ok && msg.Err == nil && !c.Sequential {
			s.reveal(c.Path)
			s.start, s.pin = c.Path, c.Path
			return s.browse()
		}
	}
	return nil
}

func (s *Screen) take(msg contract.Znodes) {
	if msg.Err != nil {
		s.err = msg.Err
		return
	}
	first := s.view == nil
	s.err, s.view = nil, msg.View
	if first && s.start == "" && s.view.Chroot != "" {
		s.start = s.view.Chroot
		s.reveal(s.start)
		s.open[s.start] = page
	}
	s.fill()
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = s.table.Heading("Znodes")
	if s.view == nil {
		return left, nil
	}
	if s.follow != "" {
		left = left.Add(themes.Accent, "  following "+s.follow)
		count := human.Count(int64(s.view.Followed)) + " znodes"
		if !s.view.FollowedAll {
			count = "only the first " + count
		}
		left = left.Dim(" (" + count + ")")
	}
	switch {
	case !s.view.Online:
		age := human.Old(f.Now.Sub(s.view.At))
		right = right.Add(themes.Warn, "no ZooKeeper node answers, "+age)
	case !f.Narrow():
		right = right.Dim("through " + wording.CoordinatorName(f.Data, s.view.Server))
	}
	return left, right
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch none := contract.NoZooKeeper(f.Data); {
	case none != "":
		return panes.Notice(f, s, themes.Dim, none)
	case s.view == nil && s.err != nil:
		return panes.Notice(f, s, themes.Bad, human.Sentence("Could not read the znodes: "+s.err.Error()))
	case s.view == nil || len(s.view.Entries) == 0:
		return panes.Notice(f, s, themes.Dim, "Reading the znodes. They appear as soon as a ZooKeeper node answers.")
	}
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height * 2 / 5}.Draw(f)
}
