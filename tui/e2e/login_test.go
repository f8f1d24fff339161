package e2e

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/shared/wording"
)

func TestOnlyAKeyRepeatsARefusedLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		retries := 0
		c := open(t, func(cfg *tui.Config) { cfg.RetryLogins = func() { retries++ } })
		refused := &admin.Snapshot{At: time.Now(), Problem: "kafka:9092 rejects the login of carol", LoginRefused: true}
		c.send(tui.SnapshotMsg{Snapshot: refused})
		for _, tab := range []string{"3", "4"} {
			c.keys(tab)
			c.pass(time.Minute)
			c.sees("login refused: r tries again", "rejects the login of carol", "Further attempts")
		}
		if retries != 0 || strings.Contains(wording.Trouble(refused), "keeps trying") {
			t.Errorf("%d retries without a key:\n%s", retries, c.screen())
		}
		c.keys("r")
		if retries != 1 {
			t.Errorf("%d retries after r", retries)
		}
	})
}
