package cmd

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"kdrill/node/testkit/need"
)

// BenchmarkSearch searches a million records of 500 bytes for a text, by a field and in an array, with kdrill and with kcat and grep or
// jq. kcat gets large queues and short fetches, without which it takes several times as long.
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
		fmt.Fprintf(&lines, `{"id":%d,"customer":"c-%d","items":[%s{"sku":"gift-%[2]d"}],`, i, i%1000, items)
		fmt.Fprintf(&lines, `"amount":%d,"memo":"order number %[1]d of the day, paid by card"}`+"\n", i%1000)
	}
	produce := exec.CommandContext(b.Context(), "kdrill", "produce", "orders")
	produce.Env, produce.Stdin = c.Env, &lines
	if out, err := produce.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	const tail = "exec kdrill tail orders --from-beginning --values --filter "
	const tuning = " -X queued.min.messages=2000000 -X queued.max.messages.kbytes=1000000 -X fetch.wait.max.ms=10"
	pipe := kcat + tuning + " -C -q -e -o beginning -t orders -b " + c.Status().Bootstrap[0] + " | "
	for name, line := range map[string]string{
		"text/kdrill":    tail + "'number 999 of'",
		"text/kcat-grep": pipe + "grep 'number 999 of'",
		"field/kdrill":   tail + `'.customer == "c-999"'`,
		"field/kcat-jq":  pipe + jq + ` -c 'select(.customer == "c-999")'`,
		"number/kdrill":  tail + "'.amount > 998'",
		"array/kdrill":   tail + `'.items[].sku == "gift-999"'`,
		"array/kcat-jq":  pipe + jq + ` -c 'select(.items[].sku == "gift-999")'`,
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
