package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The console starts the proxy, shows an application that uses it, and causes a fault for this application only.
func TestConsoleHurtsOneApplication(t *testing.T) {
	t.Parallel()
	c := startLocal(t)
	c.Run("topic", "create", "orders", "--partitions", "1", "--replication-factor", "3")
	s := c.openTerminalConsole("--command", "clients")
	s.waitFor("Press n to start a proxy")
	s.press("n")
	s.waitFor("Starts a process")
	s.press("\r")
	s.waitFor("No application has used the proxy yet")
	status := c.Status()
	proxy, _ := status.Proxy()

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for _, id := range []string{"billing", "shop"} {
		client, err := kgo.NewClient(kgo.SeedBrokers(proxy.Address), kgo.ClientID(id), kgo.DefaultProduceTopic("orders"))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		go func() {
			for tick := time.NewTicker(50 * time.Millisecond); ctx.Err() == nil; <-tick.C {
				client.Produce(ctx, kgo.StringRecord("x"), nil)
			}
		}()
	}
	row := func(client, now string) func() bool {
		return func() bool {
			for line := range strings.Lines(s.String()) {
				if strings.Contains(line, client+" ") && strings.Contains(line, "writes orders") && strings.Contains(line, now) {
					return true
				}
			}
			return false
		}
	}
	eventually(t, "both applications write", func() bool { return row("billing", " ok")() && row("shop", " ok")() })

	s.press("/billing\r")
	s.waitFor("[1 of 2]")
	s.press("xall\r")
	s.waitFor("kdrill fail brokers --client billing")
	s.answer("Cause it")
	s.waitFor("1 fault active")
	eventually(t, "the application waits", row("billing", "cannot write"))
	s.press("\x1b")
	eventually(t, "the other application does not wait", row("shop", " ok"))
	s.press("u")
	eventually(t, "the application writes again", row("billing", " ok"))
	s.press("/billing\r\r")
	s.waitFor("Clients > billing")
	s.waitFor("could not write orders/0 for")
}
