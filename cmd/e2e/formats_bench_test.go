package e2e

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// BenchmarkFormats writes, prints and filters the same 200,000 records as plain JSON, Avro and Protobuf, and restores a dump.
//
//	go test ./cmd/e2e -run '^$' -bench Formats -benchtime 3x
func BenchmarkFormats(b *testing.B) {
	c, dir := startLocal(b, "--schemas"), writeFormats(b)
	c.Run("schema", "register", "avro-value", filepath.Join(dir, "order.avsc"))
	c.Run("schema", "register", "protobuf-value", filepath.Join(dir, "order.proto"))

	elapsed, processor := map[string][]time.Duration{}, map[string][]time.Duration{}
	measure := func(name, args string) {
		command := exec.CommandContext(b.Context(), "sh", "-c", "kdrill "+args)
		command.Env, command.Dir = c.Env, dir
		begun := time.Now()
		if out, err := command.CombinedOutput(); err != nil {
			b.Fatalf("%s: %v: %s", args, err, out)
		}
		elapsed[name] = append(elapsed[name], time.Since(begun))
		processor[name] = append(processor[name], command.ProcessState.UserTime()+command.ProcessState.SystemTime())
	}

	for round := 0; b.Loop(); round++ {
		for format, flags := range map[string]string{"json": "", "avro": " --subject avro-value", "protobuf": " --subject protobuf-value"} {
			topic := fmt.Sprint(format, round)
			c.Run("topic", "create", topic, "--partitions", "6", "--replication-factor", "1")
			measure("write-"+format, "produce "+topic+flags+" <orders")
			measure("print-"+format, "tail "+topic+" --from-beginning --values | wc -l | grep -w 200000")
			measure("filter-"+format, "tail "+topic+` --from-beginning --filter '.customer == "c-7"' | wc -l | grep -w 200`)
		}
		measure("dump", fmt.Sprintf("tail json%d --from-beginning -o json >dump", round))
		measure("restore", fmt.Sprintf("produce json%d --input json <dump", round))
	}

	for name := range elapsed {
		b.ReportMetric(medianSeconds(elapsed[name]), name+"-s")
		b.ReportMetric(medianSeconds(processor[name]), name+"-cpu-s")
	}
	b.ReportMetric(0, "ns/op")
}

// writeFormats returns a folder with orders and their schemas.
func writeFormats(b *testing.B) (dir string) {
	var orders bytes.Buffer
	items, note := strings.Repeat(`,{"sku":"s1","n":2}`, 4)[1:], strings.Repeat("x", 360)
	for i := range 200_000 {
		fmt.Fprintf(&orders, `{"id":%d,"customer":"c-%d","items":[%s],"note":"%s"}`+"\n", i, i%1000, items, note)
	}

	dir = b.TempDir()
	for name, text := range map[string]string{
		"orders": orders.String(),
		"order.proto": `syntax = "proto3"; message Order { int32 id = 1; string customer = 2; repeated Item items = 3; string note = 4; }
			message Item { string sku = 1; int32 n = 2; }`,
		"order.avsc": `{"type":"record","name":"Order","fields":[{"name":"id","type":"int"},{"name":"customer","type":"string"},
			{"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
			{"name":"sku","type":"string"},{"name":"n","type":"int"}]}}},{"name":"note","type":"string"}]}`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	return dir
}
