package table

import (
	"cmp"
	"testing"
)

func TestALongLogLineKeepsItsLevelAndMessage(t *testing.T) {
	for line, want := range map[string]string{
		`web-1  | {"level":"warn","ts":17.5,"msg":"disk is slow"}`:                        "~warn disk is slow",
		`2026-05-04 13:00:00,007 - WARN  [Peer[myid=2]:Leader@12] - lost [3] - again`:     "~WARN lost [3] - again",
		`zk | 2026-05-04 13:00:00,007 [myid:1] - INFO  [main:Server@9] - bound to a port`: "~INFO bound to a port",

		`2026-05-04 13:00:00,007 INFO [Gate handler 9 on 80] org.rail.Gate$Door: opened: north`:     "~INFO opened: north",
		`gate.log.1.2026-05-04_14:00:00 2026-05-04 13:00:00.007 71 WARNING rail.gate [req-1 -] jam`: "~WARNING jam",
		`2026-05-04T13:00:00.007Z  INFO 71 --- [  main] o.r.Gate     : opened`:                      "~INFO opened",
		`13:00:00.007 [main] ERROR org.rail.Gate - jammed`:                                          "~ERROR jammed",
		`[2026-05-04 13:00:00,007] WARN [Gate id=1] jammed (a.Gate)`:                                "~WARN [Gate id=1] jammed (a.Gate)",
		`2026-05-04 13:00:00 ERROR gate.conf is missing`:                                            "~ERROR gate.conf is missing",

		`{"at":"2026-05-04 13:00:00 INFO opened"}`:    "",
		`2026-05-04 13:00:00 ann asks for INFO today`: "",
		`web | {"id":7}`: "",
		`{"msg":"hi"}`:   "",
		`tea | 7 | paid`: "",
	} {
		if got := shortenLogLine(line); got != cmp.Or(want, line) {
			t.Errorf("%s becomes %s", line, got)
		}
	}
}
