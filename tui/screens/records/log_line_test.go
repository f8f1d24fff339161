package records

import "testing"

func TestOnlyALogLineThatLacksRoomIsShortened(t *testing.T) {
	const line = `2026-05-04 13:00:00,007 INFO [Gate handler 9 on 80] org.rail.Gate$Door: opened the northern gate`
	s := after("a", found(line)).play(t)
	expectTexts(t, "narrow", see(s, 80, 20), "~INFO opened")
	expectTexts(t, "wide", see(s, 150, 20), line)
	press(t, s, "V")
	expectTexts(t, "raw", see(s, 80, 20), "2026-05-04 13:00:00,007", "!~INFO")
}
