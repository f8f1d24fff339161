package ui

import (
	"strconv"
	"strings"

	"kdrill/internal/plain"
)

// Zones finds what is under the mouse. After a click, the console draws the screen once more, with marks around everything that can
// be clicked. So no widget needs to know its position.
type Zones struct{ actions []func() []Request }

// A mark is the number of a zone between two zoneMarks, or nothing for its end. [Clean] removes that character from all text.
const zoneMark = "\x01"

// Clickable returns drawn lines, with marks if the area is drawn for a click.
func (a Area) Clickable(drawn string, act func() []Request) string {
	if a.Zones == nil {
		return drawn
	}
	begin := zoneMark + strconv.Itoa(len(a.Zones.actions)) + zoneMark
	const end = zoneMark + zoneMark
	a.Zones.actions = append(a.Zones.actions, act)
	return begin + strings.ReplaceAll(drawn, "\n", end+"\n"+begin) + end
}

// Click calls the actions of the zones around a cell of a screen, the outermost first.
func (z *Zones) Click(screen string, x, y int) (requests []Request) {
	lines := strings.Split(screen, "\n")
	if y < 0 || y >= len(lines) {
		return nil
	}
	var open []int
	for i, piece := range strings.Split(lines[y], zoneMark) {
		if isText := i%2 == 0; isText {
			if x -= plain.Width(piece); x < 0 {
				break
			}
		} else if zone, err := strconv.Atoi(piece); err == nil {
			open = append(open, zone)
		} else if len(open) > 0 {
			open = open[:len(open)-1]
		}
	}
	for _, zone := range open {
		requests = append(requests, z.actions[zone]()...)
	}
	return requests
}
