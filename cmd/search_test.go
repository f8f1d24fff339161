package cmd

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"kdrill/node/testkit/need"
)

// BenchmarkSearch searches a million records of 500 bytes for a text and by a field, with kdrill and with kcat and grep or jq.
//
//	go test ./cmd -run '^$' -bench Search -benchtime 3x
func BenchmarkSearch(b *testing.B) {
	kcat := need.Program(b, "kcat", "kcat")
	jq := need.Program(b, "jq", "jq")
	c := startLocal(b)
	c.Run("topic", "create", "orders", "--partitions", "3", "--replication-factor", "1")
	items := strings.Repeat(`{"sku":"tea-0042","count":2,"name":"green tea in a large tin"},`, 6)
	var lines bytes.Buffer
	for i := range 1_000_000 {
		fmt.Fprintf(&lines, `{"id":%d,"customer":{"name":"Ada","city":"Oslo"},"items":[%s{}],`, i, items)
		fmt.Fprintf(&lines, `"amount":%d,"memo":"order number %[1]d of the day, paid by card"}`+"\n", i%1000)
	}
	produce := exec.CommandContext(b.Context(), "kdrill", "produce", "orders")
	produce.Env, produce.Stdin = c.Env, &lines
	if out, err := produce.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	const tail = "exec kdrill tail orders --from-beginning --values --filter "
	pipe := kcat + " -C -q -e -o beginning -t orders -b " + c.Status().Bootstrap[0] + " | "
	for name, line := range map[string]string{
		"text/kdrill":    tail + "'number 999 of'",
		"text/kcat-grep": pipe + "grep 'number 999 of'",
		"field/kdrill":   tail + "'.amount > 998'",
		"field/kcat-jq":  pipe + jq + " -c 'select(.amount > 998)'",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				search := exec.CommandContext(b.Context(), "sh", "-c", line)
				search.Env = c.Env
				out, err := search.Output()
				if err != nil || strings.Count(string(out), "\n") != 1000 || strings.Count(string(out), `"amount":999,`) != 1000 {
					b.Fatalf("%v: %s", err, out)
				}
			}
			b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s/search")
			b.ReportMetric(0, "ns/op")
		})
	}
}
