package manage

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/optional"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// readAgain is how often most open lists are read.
const readAgain = 5 * time.Second

// readMoreAgain is how often [Kind.More] is read while the cursor stays on its row.
const readMoreAgain = 15 * time.Second

// Screen shows one list.
type Screen struct {
	kind  Kind
	arg   string
	data  contract.Data
	table ui.Table
	list  *inspect.List // nil until it was read
	rows  map[string]*inspect.Row
	err   error     // why the last reading failed; the list stays
	asked time.Time // when the list was last requested, zero if it must be requested now
	at    time.Time // when the list was read

	related map[string]map[string]bool // the result of [Kind.Related] for each word of the filter, nil until it is needed

	more      contract.Inspected // its name is set when it is requested
	moreAsked time.Time
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Filterable
	contract.Interested
	contract.Refreshable
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Rawer
	contract.Visited
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen of a kind.
func New(kind Kind, arg string) *Screen {
	s := &Screen{kind: kind, arg: arg, table: ui.NewTable()}
	s.table.Empty, s.table.Marks = ui.Keyed(kind.Empty), kind.Marks
	if kind.Related != nil {
		s.table.Related = s.isRelated
	}
	return s
}

func (s *Screen) isRelated(id, word string) bool {
	if s.related == nil {
		s.related = map[string]map[string]bool{}
	}
	if _, isKnown := s.related[word]; !isKnown {
		s.related[word] = s.kind.Related(s.list, s.data, word)
	}
	return s.related[word][id]
}

func (s *Screen) name() string { return string(s.kind.Name) + " " + s.arg }

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool { return s.table.Unmark() }

// Chosen implements contract.Chooser.
func (s *Screen) Chosen() []string { return s.table.Chosen() }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if row := s.selected(); row != nil {
		return row.Value
	}
	return nil
}

func (s *Screen) selected() *inspect.Row { return s.rows[s.table.Selection()] }

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request {
	return s.Refresh()
}

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request { return nil }

// every returns the time between two readings. After an error, it is short, so that the list returns soon.
func (s *Screen) every() time.Duration {
	if s.err != nil {
		return readAgain
	}
	return cmp.Or(s.kind.Every, readAgain)
}

// Refresh implements contract.Refreshable.
func (s *Screen) Refresh() []ui.Request {
	s.asked, s.moreAsked = time.Time{}, time.Time{}
	return s.read()
}

// read requests the list if it was not requested recently.
func (s *Screen) read() []ui.Request {
	if !s.asked.IsZero() && s.data.Now.Sub(s.asked) < max(s.every(), s.data.Interval) {
		return nil
	}
	s.asked = s.data.Now
	page := s.kind.Page(s.arg)
	if s.kind.Joined != nil && s.data.Snapshot != nil {
		page = s.kind.Joined(s.data.Snapshot)
	}
	return []ui.Request{contract.Inspect{Name: s.name(), Page: page}}
}

func (s *Screen) moreName() string { return s.name() + " more " + s.table.Selection() }

// readMore requests the further list about the selected row. It follows the data, so scrolling causes no request for each row.
func (s *Screen) readMore() []ui.Request {
	isFresh := s.more.Name == s.moreName() && s.data.Now.Sub(s.moreAsked) < max(readMoreAgain, s.data.Interval)
	if s.kind.More == nil || s.selected() == nil || isFresh {
		return nil
	}
	if s.more.Name != s.moreName() {
		s.more = contract.Inspected{Name: s.moreName()}
	}
	s.moreAsked = s.data.Now
	return []ui.Request{contract.Inspect{Name: s.more.Name, Page: s.kind.More(s.table.Selection())}}
}

// Interest implements contract.Interested.
func (s *Screen) Interest() interests.Interest { return s.kind.Interest }

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(string) bool { return s.list == nil && s.err == nil }

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data = msg
		return append(s.read(), s.readMore()...)
	case contract.Done:
		return s.Refresh()
	case contract.Selection:
		if msg.Connector != "" { // a filter could hide it, and keys would act on marked rows
			s.table.SetFilter("")
			s.table.Unmark()
			s.table.Expect(msg.Connector)
		}
	case contract.Inspected:
		if msg.Name == s.more.Name {
			s.more = msg
		}
		if msg.Name != s.name() {
			return nil
		}
		if s.err = msg.Err; msg.Err == nil {
			s.take(msg.List)
		}
	}
	return nil
}

// take shows a new list.
func (s *Screen) take(l *inspect.List) {
	if s.list == nil {
		s.table.SetColumns(l.Columns)
	}
	s.list, s.at = l, s.data.Now
	s.related = nil
	s.rows = make(map[string]*inspect.Row, len(l.Rows))
	rows := make([]ui.Row, len(l.Rows))
	for i := range l.Rows {
		r := &l.Rows[i]
		s.rows[r.ID] = r
		rows[i] = ui.Row{ID: r.ID, Cells: r.Cells}
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

func (s *Screen) selection() Selection {
	sel := Selection{Data: s.data, Arg: s.arg, List: s.list, Row: s.selected()}
	for _, id := range s.table.Chosen() {
		if r := s.rows[id]; r != nil {
			sel.All = append(sel.All, r)
		}
	}
	if sel.Row == nil {
		sel.None = "the list is empty"
	}
	if s.more.Name == s.moreName() {
		sel.More = s.more
	}
	return sel
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	var keys []ui.Key
	if s.kind.Keys != nil {
		keys = s.kind.Keys(s.selection())
	}
	if why := s.whyAbsent(); why != "" {
		for i := range keys {
			keys[i].Not = why
		}
	}
	if row := s.selected(); row != nil && row.Text != "" && s.kind.Detail == nil {
		keys = append([]ui.Key{{
			Keys: "enter", Does: "read the whole text", Hint: "read",
			Act: func() []ui.Request { return []ui.Request{ui.Ask{Overlay: document(s.heading(row), row.Text)}} },
		}}, keys...)
	}
	return s.table.With(append(keys, verbs.BrokerViewKeys(&s.data, s.broker(), s.kind.Name)...))
}

// broker returns the broker of which the list is a view, or "".
func (s *Screen) broker() string {
	if s.kind.Name != contract.BrokerScreen || admin.ParseBroker(s.arg) < 0 {
		return ""
	}
	return s.arg
}

// whyAbsent returns why this cluster has no such list, empty if it may have one.
func (s *Screen) whyAbsent() string {
	if off, isOff := errors.AsType[*optional.OffError](s.err); isOff {
		return off.Why
	}
	if unset, isUnset := errors.AsType[optional.UnsetError](s.err); isUnset {
		return unset.Error()
	}
	return ""
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left, right = s.title(f)
	if s.broker() == "" {
		return left, right
	}
	return verbs.WithBrokerViews(f, s.broker(), s.kind.Name, append(ui.Line{}.Dim("Nodes > "), left...), right)
}

func (s *Screen) title(f contract.Frame) (left, right ui.Line) {
	if s.list == nil { // the number of rows is unknown
		return ui.Styled(themes.Strong, s.titleIn(f, 0)), nil
	}
	if s.list.Remark != "" && s.err == nil {
		right = ui.Styled(themes.Dim, s.list.Remark)
	}
	if age := f.Stale(s.at); age > 2*s.every() {
		right = ui.Styled(themes.Warn, human.Old(age))
	}
	return s.table.Heading(s.titleIn(f, right.Width())), right
}

// titleIn returns the kind and the subject of the list. It leaves room for the count and a note.
func (s *Screen) titleIn(f contract.Frame, note int) string {
	if s.arg == "" || s.broker() != "" {
		return cmp.Or(s.broker(), s.kind.Title)
	}
	const around = len("+- > [1,000]  -+")
	return s.kind.Title + " > " + f.Names.Short(s.arg, max(f.Width-around-len(s.kind.Title)-note, f.Width/2))
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	off, isOff := errors.AsType[*optional.OffError](s.err)
	unset, isUnset := errors.AsType[optional.UnsetError](s.err)
	switch {
	case isOff:
		return panes.Fill(f, panes.MainPane(f, s), func(p *panes.Sheet) { explain(p, off) })
	case isUnset:
		return panes.Notice(f, s, themes.Dim, human.Sentence(unset.Error()))
	case s.list == nil && s.err != nil:
		return panes.Notice(f, s, themes.Bad, wording.ReadTrouble(s.err))
	case s.list == nil:
		return panes.Notice(f, s, themes.Dim, "Reading.")
	}
	notes := s.list.Notes
	if s.err != nil {
		notes = append([]string{human.Sentence("Could not read this again: " + s.err.Error())}, notes...)
	}
	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height / 3}
	for _, note := range notes {
		list.Above = append(list.Above, ui.Wrap(themes.Warn, note, f.Width-ui.Border-2*ui.Indent)...)
	}
	list.Above = list.Above[:min(len(list.Above), f.Height/3)]
	return list.Draw(f)
}

// explain says why the cluster has no such list, and how to try it.
func explain(p *panes.Sheet, off *optional.OffError) {
	p.Gap()
	p.Note(themes.Text, off.Why+".")
	p.Gap()
	p.Note(themes.Dim, "To try it on a local cluster:")
	p.Note(themes.Key, off.Try.String())
}

// detail shows the cut cells, the facts and the text of the selected row.
func (s *Screen) detail(d *panes.Detail) {
	row := s.selected()
	if row == nil {
		return
	}
	if s.kind.Detail != nil {
		s.kind.Detail(d, s.selection())
		return
	}
	var facts []inspect.Fact
	for _, cell := range d.Cut {
		facts = append(facts, inspect.Fact{Name: cell[0], Value: cell[1]})
	}
	facts = append(facts, row.Facts...)
	if len(facts) > 0 {
		d.Text(ui.Titled(s.heading(row)), panes.MediumPane, func(p *panes.Sheet) { addFacts(p, facts) })
	}
	if row.Text != "" {
		pane := ui.Titled("Text")
		pane.Footer = ui.Hint("enter", "shows all")
		d.Text(pane, panes.MediumPane, func(p *panes.Sheet) { addText(p, row.Text) })
	}
}

func addFacts(p *panes.Sheet, facts []inspect.Fact) {
	widest := 0
	for _, fact := range facts {
		widest = max(widest, ui.Width(fact.Name))
	}
	for _, fact := range facts {
		if fact.Name == "" {
			p.Note(fact.Role, fact.Value)
		} else {
			p.Fact(ui.Fit(fact.Name, min(widest, p.Width/2), false), fact.Value, fact.Role)
		}
	}
}

func addText(p *panes.Sheet, whole string) {
	for text := range strings.SplitSeq(whole, "\n") {
		if p.Left() == 0 {
			break
		}
		p.Lines(ui.Line{}.Gap(2).Text(ui.Cut(text, p.Width-4, false)))
	}
}

// heading returns the name of a row. A number alone would not say what it is.
func (s *Screen) heading(row *inspect.Row) string {
	if first := s.list.Columns[0]; first.Kind == tabular.Figure {
		return first.Title + " " + row.Cells[0].Text
	}
	return row.Cells[0].Text
}

func document(title, whole string) *ui.Pager {
	return &ui.Pager{Title: title, Copy: whole, Lines: func(width int) (lines []ui.Line) {
		for text := range strings.SplitSeq(whole, "\n") {
			lines = append(lines, ui.Styled(themes.Text, ui.Cut(text, width, false)))
		}
		return lines
	}}
}
