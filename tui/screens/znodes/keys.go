package znodes

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/shell"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// Keys implements contract.Screen. The keys act on the selected znode.
func (s *Screen) Keys() []ui.Key {
	e := s.selected()
	none, noWrite, noDelete := "", s.data.Access.NoWrites, s.data.Access.NoWrites
	if e == nil {
		none = "no znode is selected"
		if strings.HasSuffix(s.table.Selection(), moreMark) {
			none = "this row stands for more znodes: press enter to read them"
		}
	}
	if noWrite == "" {
		noWrite, noDelete = none, none
	}
	if e != nil && noDelete == "" {
		noDelete = znodes.Protected(e.Path)
	}
	noNew := noWrite
	if e != nil && noNew == "" && e.Stat.Ephemeral() {
		noNew = "an ephemeral znode has no children"
	}
	noEdit := noDelete
	if noEdit == "" {
		noEdit = s.data.Advice(notOneLine(e))
	}
	hint := "follow"
	if s.follow != "" {
		hint = "stop following"
	}
	keys := []ui.Key{
		{Keys: "enter", Does: "open or close the znode", Hint: "open", Act: s.toggle},
		{Keys: "right", Does: "open the znode", Task: ui.Navigating, Act: func() []ui.Request { return s.setOpen(true) }},
		{Keys: "left", Does: "close the znode, or go to its parent", Task: ui.Navigating, Act: s.outward},
		{Does: "read more children", Not: s.notMore(), Act: s.more},
		{Keys: "d", Does: "show details of the znode", Hint: "details", Not: none, Act: s.describe},
		{Keys: "V", Does: "show data as JSON, text or hex, now " + string(s.format), Hint: "format", Act: s.nextFormat},
		{Keys: "f", Does: "follow changes below the znode, or stop", Hint: hint, Not: none, Act: s.toggleFollow},
		{
			Keys: "n", Does: "create a znode below this one", Label: "create a child", Task: ui.Changing, Hint: "new", Not: noNew,
			Act: s.askCreate,
		},
		{Keys: "e", Does: "edit the data", Task: ui.Changing, Hint: "edit", Not: noEdit, Act: s.askSet},
		{
			Keys: "D", Does: "delete the znode and all znodes below it",
			Label: "delete it with its children", Task: ui.Changing, Hint: "delete", Not: noDelete, Act: s.askDelete,
		},
	}
	keys = append(keys, verbs.ZooKeeperKeys(s.data, contract.ZnodesScreen)...)
	keys = s.table.With(keys)
	for i := range keys { // the selected znode is read in detail
		if act := keys[i].Act; keys[i].Task == ui.Navigating && act != nil {
			keys[i].Act = func() []ui.Request {
				s.start = "" // the user has moved the cursor
				was := s.table.Sorted()
				requests := act()
				if s.table.Sorted() != was {
					s.fill()
				}
				return append(requests, s.browse()...)
			}
		}
	}
	return keys
}

func (s *Screen) toggle() []ui.Request {
	if strings.HasSuffix(s.table.Selection(), moreMark) {
		return s.more()
	}
	return s.setOpen(s.open[s.table.Selection()] == 0)
}

// setOpen opens or closes the selected znode.
func (s *Screen) setOpen(open bool) []ui.Request {
	at := s.table.Selection()
	e := s.selected()
	switch {
	case e == nil:
		return nil
	case !open:
		for known := range s.open {
			if known == at || strings.HasPrefix(known, at+"/") {
				delete(s.open, known)
			}
		}
	case e.Total > 0 && s.open[at] == 0:
		s.open[at] = page
	}
	s.fill()
	return s.browse()
}

// outward closes the selected znode, or moves to its parent if it is closed.
func (s *Screen) outward() []ui.Request {
	at := strings.TrimSuffix(s.table.Selection(), moreMark)
	if s.open[at] > 0 && at == s.table.Selection() && at != "/" {
		return s.setOpen(false)
	}
	if at == s.table.Selection() {
		at = path.Dir(at)
	}
	s.table.Select(at)
	return nil
}

// crowded returns the open znode with unread children: the selected one or its parent.
func (s *Screen) crowded() string {
	at := strings.TrimSuffix(s.table.Selection(), moreMark)
	for _, open := range []string{at, path.Dir(at)} {
		if s.view == nil {
			break
		}
		if e := s.view.Entries[open]; e != nil && s.open[open] > 0 && e.Total > s.open[open] {
			return open
		}
	}
	return ""
}

func (s *Screen) notMore() string {
	if s.crowded() == "" {
		return "all children are read"
	}
	return ""
}

func (s *Screen) more() []ui.Request {
	s.open[s.crowded()] += page
	return s.browse()
}

func (s *Screen) nextFormat() []ui.Request {
	next := map[znodes.Format]znodes.Format{znodes.Auto: znodes.JSON, znodes.JSON: znodes.Text, znodes.Text: znodes.Hex, znodes.Hex: znodes.Auto}
	s.format = next[s.format]
	return []ui.Request{ui.Toast{Text: "Data is shown as " + string(s.format) + "."}}
}

func (s *Screen) toggleFollow() []ui.Request {
	if s.follow != "" {
		s.follow = ""
	} else {
		s.follow = s.table.Selection()
	}
	return s.browse()
}

// notOneLine returns why the data cannot be edited in a form.
func notOneLine(e *znodes.Entry) string {
	if e == nil {
		return ""
	}
	_, as := znodes.Show(e.Data, znodes.Auto)
	switch {
	case as == znodes.Hex:
		return "its data is not text: use " + shell.Command("kdrill znode set", e.Path).Add("--file FILE").String()
	case !e.Whole || len(e.Data) > 1000 || strings.ContainsAny(string(e.Data), "\n\r\t"):
		return "its data does not fit into one short line: use " + shell.Command("kdrill znode set", e.Path).Add("--file FILE").String()
	}
	return ""
}

// askSet opens a form for new data, which leads to a question.
func (s *Screen) askSet() []ui.Request {
	e, d := s.selected(), s.data
	set := func(v form.Values) operate.SetZnode {
		return operate.SetZnode{Path: e.Path, Data: []byte(v.Raw("data")), Version: e.Stat.Version}
	}
	dialog := form.New(form.Form{
		Title: "Data of " + e.Path, Verb: "continue",
		Fields: []form.Field{{Name: "data", Value: string(e.Data)}},
		Line:   func(v form.Values) string { return d.Line(set(v)) },
	})
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		if v.Raw("data") == string(e.Data) {
			return nil, fmt.Errorf("the znode already has this data")
		}
		return []ui.Request{contract.Preview{Title: "Replace the data of " + e.Path, Verb: "Replace", Of: set(v), Form: dialog}}, nil
	}
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

// askCreate opens a form for a new znode, which leads to a question.
func (s *Screen) askCreate() []ui.Request {
	e, d := s.selected(), s.data
	create := func(v form.Values) operate.CreateZnode {
		return operate.CreateZnode{Path: path.Join(e.Path, cmp.Or(v.Raw("name"), "NAME")), Data: []byte(v.Raw("data"))}
	}
	dialog := form.New(form.Form{
		Title: "Create a znode below " + e.Path, Verb: "continue",
		Fields: []form.Field{{Name: "name", Check: func(v string) error {
			if v == "" || strings.Contains(v, "/") {
				return fmt.Errorf("one name, without /")
			}
			return znodes.Check("/" + v)
		}}, {Name: "data"}},
		Line: func(v form.Values) string { return d.Line(create(v)) },
	})
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		made := create(v)
		return []ui.Request{contract.Preview{Title: "Create " + made.Path, Verb: "Create", Of: made, Form: dialog}}, nil
	}
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

// askDelete asks before it deletes a znode and all znodes below it. The user must type its path.
func (s *Screen) askDelete() []ui.Request {
	e := s.selected()
	o := operate.DeleteZnode{Path: e.Path, Version: e.Stat.Version, Recursive: e.Total > 0}
	if o.Recursive {
		o.Version = znodes.AnyVersion
	}
	return []ui.Request{contract.Preview{Title: "Delete " + e.Path, Verb: "Delete", Of: o, Type: e.Path}}
}
