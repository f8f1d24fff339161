package main

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"time"
)

// user takes random steps in one console after the other.
type user struct {
	*day
	random            *rand.Rand
	looking, changing deck
	c                 *console
}

func (d *day) useConsole() {
	u := &user{day: d, random: d.random("user"), looking: deck{all: lookingRoutes}, changing: deck{all: changingRoutes}}
	for d.pause(between(u.random, 50*time.Millisecond, 600*time.Millisecond)) {
		d.keyboard.Lock()
		u.step()
		d.keyboard.Unlock()
	}
}

func (u *user) step() {
	u.c = u.console.Load()
	switch chance := u.random.IntN(200); {
	case u.c.hasEnded():
		u.pause(time.Second)
		u.c = u.openConsole(u.chooseFlags()...)
	case chance < 2 && u.has(reopen):
		u.leave(u.c)
	case chance < 12 && u.has(sizes):
		u.changeSize()
	case chance < 35 && u.has(clicks):
		u.click()
	case chance < 55 && u.has(pastes):
		u.paste()
	case chance < 90 && u.has(keys):
		u.follow(&u.looking, 150*time.Millisecond)
	case chance < 140 && u.mayChange():
		u.change()
	case u.has(keys):
		u.look()
	}
	u.awaitAnswer(u.c)
}

func (u *user) mayChange() bool { return u.has(changes) && !u.isCalm.Load() }

func (u *user) chooseFlags() []string {
	screen := "--command=" + u.fillIn(u.random, pick(u.random, lookingRoutes...).command)
	return pick(u.random, nil, []string{screen}, []string{"--theme=plain", "--glyphs=ascii"}, []string{"--refresh=200ms", screen})
}

// question matches the buttons of a dialog that may change something.
var question = regexp.MustCompile(`Cancel|Leave it running|\bStay\b`)

// press presses keys. A user who only looks confirms nothing. If that fails, the truth learns of the change from the debug log.
func (u *user) press(names ...string) {
	u.journal.add("user", "presses %s", strings.Join(names, " "))
	for _, name := range names {
		if name == "enter" && !u.mayChange() {
			u.awaitAnswer(u.c)
			u.pause(50 * time.Millisecond) // for the frame
			if question.MatchString(u.c.screen.String()) {
				name = "esc"
			}
		}
		u.c.send(encodeKey(name))
	}
}

// look presses a few keys. Half of them move the cursor or are on the screen, since most others do nothing there.
func (u *user) look() {
	var names []string
	for range 1 + u.random.IntN(5) {
		names = append(names, pick(u.random,
			pick(u.random, lookingKeys...), pick(u.random, lookingKeys...), u.chooseHint(lookingKeys),
			pick(u.random, "down", "down", "up", "right", "enter", "esc"),
		))
	}
	u.press(names...)
}

// chooseHint returns one of some keys, if possible one that the footer offers.
func (u *user) chooseHint(allowed []string) string {
	screen := strings.TrimRight(u.c.screen.String(), "\n ")
	footer := " " + screen[strings.LastIndexByte(screen, '\n')+1:]
	first := u.random.IntN(len(allowed))
	for i := range allowed {
		if name := allowed[(first+i)%len(allowed)]; strings.Contains(footer, " "+name+" ") {
			return name
		}
	}
	return allowed[first]
}

// armingTime exceeds the time in which a new question ignores keys.
const armingTime = 500 * time.Millisecond

// change begins a change, and mostly tries to complete it.
func (u *user) change() {
	switch u.random.IntN(6) {
	case 0, 1:
		u.follow(&u.changing, armingTime)
		return
	case 2:
		group := pick(u.random, "right ", "right right ") // Change or Break
		u.press(strings.Fields("x " + group + strings.Repeat("down ", u.random.IntN(8)) + "enter")...)
	case 3:
		u.press(pick(u.random, changingKeys...))
	default:
		u.press(u.chooseHint(changingKeys))
	}
	for range u.random.IntN(4) {
		u.awaitAnswer(u.c)
		u.pause(armingTime)
		if u.random.IntN(3) == 0 {
			u.pasteText(pick(u.random, texts...))
		}
		u.press(pick(u.random, []string{"y", "enter"}, []string{"enter"}, []string{"ctrl+s"}, []string{"tab"})...)
	}
}

// follow follows the next route, with a pause before each key.
func (u *user) follow(routes *deck, pause time.Duration) {
	command, keys := routes.deal(u.random)
	command = u.fillIn(u.random, command)
	u.journal.add("user", "enters :%s", command)
	u.c.enterCommand(command)
	u.pause(pause) // for the rows
	for _, key := range keys {
		u.awaitAnswer(u.c)
		u.pause(pause)
		if text, isPasted := strings.CutPrefix(key, "'"); isPasted {
			u.pasteText(text)
		} else {
			u.press(key)
		}
	}
}

// enterCommand closes all dialogs, and enters a command. It pastes the text, which so never acts as keys.
func (c *console) enterCommand(line string) {
	c.send(strings.Repeat(encodeKey("esc"), 4) + ":" + encodePaste(line) + encodeKey("enter"))
}

// paste pastes a text, mostly into a filter or a search.
func (u *user) paste() {
	u.press(pick(u.random, "/", "/", "*", "J", "%", "?"))
	u.pasteText(pick(u.random, texts...))
	u.press(pick(u.random, "enter", "enter", "esc", "backspace"))
}

func (u *user) pasteText(text string) {
	text = u.fillIn(u.random, text)
	u.journal.add("user", "pastes %.60q", text)
	u.c.send(encodePaste(text))
}

func (u *user) click() {
	button := pick(u.random, leftButton, leftButton, wheelUp, wheelDown)
	col := 1 + u.random.IntN(u.c.cols)
	row := 1 + u.random.IntN(pick(u.random, u.c.rows, min(u.c.rows, 10)))
	times := 1 + u.random.IntN(2)
	u.journal.add("user", "presses button %d of the mouse at %d,%d, %d times", button, col, row, times)
	u.c.send(strings.Repeat(encodeMouse(button, col, row), times))
}

func (u *user) changeSize() {
	size := pick(u.random, pick(u.random, terminalSizes...), [2]int{40 + u.random.IntN(160), 10 + u.random.IntN(50)})
	u.journal.add("user", "resizes the terminal to %dx%d", size[0], size[1])
	u.c.resize(size[0], size[1])
	if size[0] < 40 { // the console ignores keys until it has room
		u.pause(300 * time.Millisecond)
		u.c.resize(usualCols, usualRows)
	}
}

// showFindings shows all findings of the present for a moment, in which [day.watchClaims] reads them.
func (d *day) showFindings() {
	d.keyboard.Lock()
	defer d.keyboard.Unlock()
	c := d.console.Load()
	if c == nil {
		return
	}
	c.resize(usualCols, usualRows)
	d.awaitRepaint(c)
	d.awaitAnswer(c)
	c.enterCommand("overview")
	c.send(strings.Repeat(encodeKey("esc"), 3))
	d.awaitAnswer(c)
	d.pause(time.Second)
	if header, _, _ := strings.Cut(c.screen.String(), "\n"); strings.Contains(header, " frozen ") {
		c.send("z")
	}
	c.send("A")
	d.awaitAnswer(c)
	d.pause(2 * time.Second)
	screen := c.screen.String()
	header, _, _ := strings.Cut(screen, "\n")
	d.journal.add("console", "shows %q and %v", strings.Join(strings.Fields(header), " "), readClaims(screen, d.shownName()))
	c.send(encodeKey("esc"))
}
