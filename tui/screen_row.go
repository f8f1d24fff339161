package tui

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/screens/manage"
	"kdrill/tui/widgets/ui"
)

// screenRow describes a screen. It needs a name, a constructor, and either a tab, or a parent and a title.
type screenRow struct {
	name    ui.ScreenName
	create  screenMaker
	tab     string        // the title of its tab
	parent  ui.ScreenName // the screen whose tab it shares
	title   string        // in the manual; the default is that of the tab
	example string        // a subject for the manual and for tests, if the screen needs one
	command screenCommand // empty if only keys open it
	guide   guide         // empty for a screen with few keys

	inHelp     string // its name where a search in the help of other screens finds its keys; empty leaves them out
	unrecorded string // why it cannot show the past, empty if it can
	// keepsAnswers marks a screen that stores answers of the cluster. It is created again for the past, and for the present.
	keepsAnswers bool
	// choosesSubject marks a row that applies only without a subject. The next row has the same name.
	choosesSubject bool
	hasTopicLayout bool          // each topic has a layout of its own
	layoutOf       ui.ScreenName // the screen whose layout it shares
	isList         bool          // of package manage
}

// screenMaker returns a new screen for a subject, such as the name of a topic. log has the user's actions so far.
type screenMaker func(subject string, log []contract.Done) contract.Screen

func withSubject[S contract.Screen](create func(string) S) screenMaker {
	return func(subject string, _ []contract.Done) contract.Screen { return create(subject) }
}

func withoutSubject[S contract.Screen](create func() S) screenMaker {
	return func(string, []contract.Done) contract.Screen { return create() }
}

// screenCommand opens a screen from the command line. By default, its argument is the subject of the screen.
type screenCommand struct {
	names string // separated by spaces; completion uses the first one
	does  string
	args  func(*contract.Data) []string // suggestions for the argument
	one   ui.ScreenName                 // the screen to open if there is an argument
	run   func(arg string) ui.Request   // replaces the default
}

// runCommand returns the request for the screen's command.
func (s *screenRow) runCommand(arg string) ui.Request {
	switch {
	case s.command.run != nil:
		return s.command.run(arg)
	case s.command.one != "" && arg != "":
		return ui.Open{Screen: s.command.one, Arg: arg}
	}
	return ui.Open{Screen: s.name, Arg: arg}
}

// listRows returns the rows of the lists for administration. A list with a subject is opened from another screen.
func listRows() (rows []screenRow) {
	for _, k := range manage.Kinds {
		row := screenRow{name: k.Name, parent: cmp.Or(k.Parent, contract.ManageScreen), title: k.Title, example: k.Example, isList: true}
		row.create = withSubject(func(subject string) *manage.Screen { return manage.New(k, subject) })
		if k.Example == "" {
			row.command = screenCommand{names: strings.TrimSpace(string(k.Name) + " " + k.Also), does: k.Does}
		}
		rows = append(rows, row)
	}
	return rows
}

// place is a screen and its subject.
type place struct {
	screen ui.ScreenName
	arg    string
}

// row returns the row of a place, nil if there is no such screen.
func (p place) row() *screenRow {
	for i := range screens {
		s := &screens[i]
		isChosen := s.choosesSubject && p.arg != ""
		if s.name == p.screen && !isChosen {
			return s
		}
	}
	return nil
}

// tab returns the screen whose tab a place belongs to.
func (p place) tab() ui.ScreenName { return cmp.Or(p.row().parent, p.screen) }

// tabs are the screens that have a tab.
var tabs []screenRow

// The last tab lists the others, so a plain initializer would depend on itself.
func init() {
	tabs = slices.DeleteFunc(slices.Clone(screens), func(s screenRow) bool { return s.tab == "" })
}

// tabKey returns the key of the tab at index i: 1 to 9, then 0.
func tabKey(i int) string { return strconv.Itoa((i + 1) % 10) }

// tabTitle returns the title of a tab. That of the ZooKeeper nodes depends on where the cluster keeps its metadata.
func (s *screenRow) tabTitle(cluster *admin.Snapshot) string {
	if s.name == contract.CoordinatorsScreen && cluster != nil && cluster.Mode == admin.ModeKRaft {
		return "KRaft"
	}
	return s.tab
}
