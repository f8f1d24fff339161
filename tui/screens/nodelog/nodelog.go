// Package nodelog shows the log of one node and follows it.
//
// While the screen is open, the root model reads the file of the log and sends its lines in batches.
//
// Like all screens, it runs on the root model's goroutine.
package nodelog

import (
	"fmt"
	"slices"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Screen is the log of one node.
type Screen struct {
	node string
	data contract.Data
	look contract.Node // the node's state
	log  ui.LogView
	err  error
}

var _ interface {
	contract.Screen
	contract.Filterable
	contract.Selector
	contract.Visited
} = (*Screen)(nil)

// New returns the screen for a node.
func New(node string) *Screen { return &Screen{node: node, log: ui.NewLogView()} }

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request {
	s.log = ui.NewLogView()
	s.err = nil
	return []ui.Request{contract.ReadLog{Node: s.node}}
}

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request { return []ui.Request{contract.Unread{Node: s.node}} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.log.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.log.SetFilter(text) }

// Selection returns the path of the log.
func (s *Screen) Selection() string {
	n, _ := s.data.Node(s.node)
	return n.Log
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data = msg
		s.log.SetPage(msg.Page)
		for _, n := range contract.Nodes(msg) {
			if n.Name == s.node {
				s.look = n
			}
		}
	case contract.Selection:
		if !msg.At.IsZero() {
			s.log.GoTo(msg.At)
			return []ui.Request{contract.ReadLog{Node: s.node, IsLong: true}}
		}
	case contract.LogLines:
		if msg.Node == s.node {
			s.err = msg.Err
			s.log.Append(msg.Lines...)
		}
	}
	return nil
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	views := verbs.BrokerViewKeys(&s.data, s.node, contract.LogScreen)
	return slices.Concat(s.log.Keys(s.node+".log"), verbs.FaultKeys(s.data, s.node, "", ""), views)
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Nodes > ").Strong(s.node)
	shown, all := s.log.Counts()
	if s.log.Filter() != "" {
		left = left.Add(themes.Accent, "(/"+s.log.Filter()+")").Dim(fmt.Sprintf("[%s/%s]", human.Count(int64(shown)), human.Count(int64(all))))
	}
	right = ui.Line{}.Add(s.look.Look, s.look.State)
	if !s.log.Follow {
		right = right.Add(themes.Warn, "  paused")
	}
	return verbs.WithBrokerViews(f, s.node, contract.LogScreen, left, right)
}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if s.err != nil {
		return ui.Note(f.Area(), themes.Bad, human.Sentence("Could not read the log: "+s.err.Error()))
	}
	return s.log.View(f.Area())
}
