// Package dialogs has the stack of open overlays. The larger dialogs of the console are packages below it.
package dialogs

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// armAfter is how long a dialog that opens by itself takes no answer, because the user may be typing for the screen below.
const armAfter = 400 * time.Millisecond

// Stack are the open overlays. The top one gets the keys.
type Stack struct {
	stack  []dialog // the top one last
	opened int      // how many have been opened, for their ids
	// isRequested is true while the console handles a key or a click. A dialog that opens then takes the next keys at once.
	isRequested bool

	sent   map[string]*form.Form // by the command line of their action, which has no result yet
	failed map[string]*form.Form // by subject; their action failed while the user did something else
}

// New returns an empty stack.
func New() *Stack {
	return &Stack{sent: map[string]*form.Form{}, failed: map[string]*form.Form{}}
}

type dialog struct {
	id          int
	isRequested bool
	ui.Overlay
}

// Expect sets whether the user expects the next dialog. One that is not expected takes no answer for a moment.
func (d *Stack) Expect(isRequested bool) { d.isRequested = isRequested }

// All returns the open overlays, the top one last.
func (d *Stack) All() (all []ui.Overlay) {
	for _, open := range d.stack {
		all = append(all, open.Overlay)
	}
	return all
}

// Push opens an overlay on top.
func (d *Stack) Push(o ui.Overlay) tea.Cmd {
	d.opened++
	id := d.opened
	d.stack = append(d.stack, dialog{id, d.isRequested, o})

	question, canWait := o.(ui.Updater)
	if d.isRequested || !canWait {
		return nil
	}
	question.Update(ui.Disarmed{})
	return ui.After(armAfter, ui.Armed{ID: id})
}

// Top returns the overlay that gets the keys, nil if none is open.
func (d *Stack) Top() ui.Overlay {
	if len(d.stack) == 0 {
		return nil
	}
	return d.stack[len(d.stack)-1].Overlay
}

// Press sends a key to the top overlay.
func (d *Stack) Press(k tea.KeyPressMsg) []ui.Request {
	top := d.stack[len(d.stack)-1]
	done, requests := top.Press(k)
	if done {
		d.stack = slices.DeleteFunc(d.stack, func(other dialog) bool { return other.id == top.id })
		d.keepForm(top.Overlay, requests)
	}
	return requests
}

// CloseTop closes the top overlay, and reports whether one was open.
func (d *Stack) CloseTop() bool {
	if len(d.stack) == 0 {
		return false
	}
	d.stack = d.stack[:len(d.stack)-1]
	return true
}

// Remove closes an overlay and reports whether it was open. If the user has requested it, that holds for its successor, too.
func (d *Stack) Remove(o ui.Overlay) bool {
	i := slices.IndexFunc(d.stack, func(other dialog) bool { return other.Overlay == o })
	if i < 0 {
		return false
	}
	d.isRequested = d.stack[i].isRequested
	d.stack = slices.Delete(d.stack, i, i+1)
	return true
}

// Paste sends text from the clipboard to the top overlay.
func (d *Stack) Paste(msg tea.PasteMsg) []ui.Request {
	switch top := d.Top().(type) {
	case *form.Form:
		return top.Paste(msg.Content)
	case ui.Updater:
		top.Update(msg)
	}
	return nil
}

// Answer sends the answer to a request to the open forms.
func (d *Stack) Answer(msg tea.Msg) (requests []ui.Request) {
	for _, open := range d.stack {
		if f, isForm := open.Overlay.(*form.Form); isForm {
			requests = append(requests, f.Answer(msg)...)
		}
	}
	return requests
}

// Arm lets a dialog that has opened by itself take answers.
func (d *Stack) Arm(msg ui.Armed) {
	for _, open := range d.stack {
		if u, ok := open.Overlay.(ui.Updater); ok && open.id == msg.ID {
			u.Update(msg)
		}
	}
}

// keepForm remembers the form of an action: the overlay that has closed, or the one that led to it.
func (d *Stack) keepForm(closed ui.Overlay, requests []ui.Request) {
	closedForm, ok := closed.(*form.Form)
	if c, asked := closed.(*ui.Confirm); asked {
		before, _ := c.First.(ui.Ask)
		closedForm, ok = before.Overlay.(*form.Form)
	}
	for _, r := range requests {
		if a, is := r.(contract.Action); ok && is {
			d.sent[contract.Unwrap(a).Line().String()] = closedForm
		}
	}
}

// FormOf returns the form of an action, nil if it had none.
func (d *Stack) FormOf(a contract.Action) *form.Form { return d.sent[a.Line().String()] }

// TakeForm returns the form of an action that has ended, nil if it had none.
func (d *Stack) TakeForm(a contract.Action) *form.Form {
	line := a.Line().String()
	sent := d.sent[line]
	delete(d.sent, line)
	return sent
}

// RepeatingForm returns the open form that shows the results of its submissions, or nil.
func (d *Stack) RepeatingForm() *form.Form {
	for _, open := range d.stack {
		if f, isForm := open.Overlay.(*form.Form); isForm && f.HasRepeated() {
			return f
		}
	}
	return nil
}

// SetAside keeps the form of a failed action until the user opens one with its subject, and reports whether it did.
func (d *Stack) SetAside(f *form.Form, a contract.Action) bool {
	switch a.(type) {
	case cluster.Order, operate.Mover: // forms for different nodes or partitions may have the same title
		return false
	}
	d.failed[f.Subject()] = f
	return true
}

// Restore returns the failed form that replaces a new one, once. It returns other overlays unchanged.
func (d *Stack) Restore(o ui.Overlay) ui.Overlay {
	f, isForm := o.(*form.Form)
	if !isForm || f.WasTried() || d.failed[f.Subject()] == nil {
		return o
	}
	failed := d.failed[f.Subject()]
	delete(d.failed, f.Subject())
	return failed
}

// Cover draws the overlays over a screen. The rest of the screen becomes grey.
func (d *Stack) Cover(screen string, f contract.Frame) string {
	if len(d.stack) == 0 {
		return screen
	}
	lines := strings.Split(screen, "\n")
	dimmed := false
	for _, open := range d.stack {
		box := open.Box(f.Area())
		if box.Bottom {
			coverBottom(lines, box, f)
			continue
		}
		if box.Low && len(box.Keys) > 0 { // they stand once
			lines[len(lines)-1] = ui.Line{}.Render(f.Theme, f.Width)
		}
		if !dimmed && !box.Low {
			dim(lines, box, f.Theme)
			dimmed = true
		}
		coverMiddle(lines, box, f)
	}
	return strings.Join(lines, "\n")
}

// dim makes the screen behind a box grey. The status line and the footer belong to a box without hints of its own.
func dim(lines []string, box ui.Box, theme themes.Theme) {
	if box.Drawn != nil {
		lines = lines[:len(lines)-2]
	} else if len(box.Keys) == 0 {
		lines = lines[:len(lines)-1]
	}
	for i, line := range lines {
		lines[i] = theme.Paint(themes.Faint, ansi.Strip(line))
	}
}

// Centre returns the first cell of a drawn box in the middle of a screen.
func Centre(rows []string, width, height int) (x, y int) {
	return max(0, (width-plain.Width(rows[0]))/2), max(0, (height-len(rows))/2)
}

func coverBottom(lines []string, box ui.Box, f contract.Frame) {
	n := min(len(box.Lines), len(lines))
	for i, l := range box.Lines[:n] {
		lines[len(lines)-n+i] = l.Render(f.Theme.Panel(), f.Width)
	}
}

// minBeside is the least width in which the screen stays visible beside a box. Less would only show fragments of words.
const minBeside = 24

func coverMiddle(lines []string, box ui.Box, f contract.Frame) {
	rows := box.Render(f.Theme, f.Width, f.Height)
	if len(rows) == 0 {
		return
	}
	// An edge of the box may cut a wide character in half: spaces fill the other half.
	fill := func(cells int) string { return f.Theme.Paint(themes.Faint, ui.Spaces(cells)) }
	width := plain.Width(rows[0])
	x, y := Centre(rows, f.Width, len(lines))
	if box.Low {
		y = max(0, len(lines)-len(rows)-1)
	} else if x < minBeside {
		const header, footer = 2, 2
		eraseSliver(lines, header, y, f)
		eraseSliver(lines, y+len(rows), len(lines)-footer, f)
	}
	for i, row := range rows {
		if y+i >= len(lines) {
			return
		}
		var left, right string
		if x >= minBeside {
			left, right = plain.Slice(lines[y+i], 0, x), plain.Slice(lines[y+i], x+width, f.Width)
		}
		lines[y+i] = left + fill(x-plain.Width(left)) + row + fill(f.Width-x-width-plain.Width(right)) + right
	}
}

// eraseSliver erases the lines of the screen above or below a box, if they are too few to show a row in its frame.
func eraseSliver(lines []string, from, to int, f contract.Frame) {
	const maxSliver = 2
	for i := from; i < to && to-from <= maxSliver; i++ {
		lines[i] = ui.Line{}.Render(f.Theme, f.Width)
	}
}

// CursorOf returns the cell of the text cursor in an overlay.
func CursorOf(o ui.Overlay, a ui.Area) (x, y int, exists bool) {
	box := o.Box(a)
	if open, isForm := o.(*form.Form); isForm {
		left, top := Centre(box.Drawn, a.Width, a.Height)
		x, y, exists = open.Cursor(a)
		return left + x, top + y, exists
	}
	for i, line := range box.Lines {
		if x, exists := line.Cursor(); exists && box.Bottom {
			return x, max(a.Height-len(box.Lines), 0) + i, true
		}
	}
	return 0, 0, false
}
