package record

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
	"kdrill/node/testkit/apache"
)

var update = flag.Bool("update", false, "write the recordings in testdata again, with the nodes of Apache Kafka")

const (
	recordedLog      = "testdata/00000000000000000000.log.gz"
	recordedSnapshot = "testdata/*.checkpoint.gz" // the name has its end offset and epoch
)

// TestRecord makes a cluster write a record of almost every type, and copies its log and its newest snapshot.
func TestRecord(t *testing.T) {
	if !*update {
		t.Skip("only with -update")
	}
	c := apache.Start(t, 2, "metadata.log.max.record.bytes.between.snapshots=2000", "metadata.max.idle.interval.ms=5000")
	admin := c.Admin()
	for _, s := range apache.Steps() {
		if err := s.Do(t.Context(), admin); err != nil {
			t.Errorf("%s: %v", s.Name, err)
		}
	}
	c.Stop(2, syscall.SIGKILL)
	c.AwaitBrokers(1)
	c.Run(2)
	c.AwaitBrokers(2)
	c.Stop(2, syscall.SIGTERM)
	unregister := kmsg.NewPtrUnregisterBrokerRequest()
	unregister.BrokerID = 2
	if answer, err := unregister.RequestWith(t.Context(), admin.Raw); err != nil || answer.ErrorCode != 0 {
		t.Error("unregister broker 2:", err, answer)
	}
	c.Stop(1, syscall.SIGTERM)
	folder := filepath.Join(c.Dir, "1", "__cluster_metadata-0")
	snapshots, _ := filepath.Glob(filepath.Join(folder, "*.checkpoint"))
	newest := slices.Max(snapshots)
	old, _ := filepath.Glob(recordedSnapshot)
	for _, name := range old {
		_ = os.Remove(name)
	}
	keep(t, filepath.Join(folder, "00000000000000000000.log"), recordedLog)
	keep(t, newest, filepath.Join("testdata", filepath.Base(newest)+".gz"))
}

func keep(t *testing.T, from, to string) {
	t.Helper()
	content, err := os.ReadFile(from)
	var packed bytes.Buffer
	out := gzip.NewWriter(&packed)
	_, _ = out.Write(content)
	if err = errors.Join(err, out.Close(), os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, packed.Bytes(), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// TestApachesRecords decodes and encodes everything that a cluster of Apache Kafka 4.4 wrote.
func TestApachesRecords(t *testing.T) {
	types := map[int16]int{}
	snapshots, _ := filepath.Glob(recordedSnapshot)
	for _, file := range append(snapshots, recordedLog) {
		for _, b := range recorded(t, file) {
			for r, err := range b.Records() {
				if err != nil {
					t.Fatal(err)
				}
				var again []byte
				if b.Control() {
					c, err := DecodeControl(r.Key, r.Value)
					if err != nil {
						t.Fatalf("%s: %v in %x", file, err, r.Value)
					}
					if key := ControlKey(c); !bytes.Equal(key, r.Key) {
						t.Errorf("%s: key %x, recorded %x", file, key, r.Key)
					}
					again = AppendControl(nil, c, int16(binary.BigEndian.Uint16(r.Value)))
					types[-c.ControlType()]++
				} else {
					one, err := Decode(r.Value)
					if err != nil {
						t.Fatalf("%s: %v in %x", file, err, r.Value)
					}
					_, version, _, _ := Split(r.Value)
					again = Append(nil, one, version)
					types[one.Type()]++
					if want := Version(one, 33); want != version {
						t.Errorf("%s: %T has version %d, Version returns %d", file, one, version, want)
					}
				}
				if !bytes.Equal(again, r.Value) {
					t.Errorf("%s: recorded %x, encoded %x", file, r.Value, again)
				}
			}
		}
	}
	for kind := range records() {
		if types[kind] == 0 && !slices.Contains(notRecorded, kind) {
			t.Errorf("the recordings lack type %d", kind)
		}
	}
}

// notRecorded contains the types that a new cluster never writes, and those of tokens, lost controllers and aborts.
var notRecorded = []int16{7, 8, 10, 21, 25, 26, 29}

// recorded returns the batches of a recorded file.
func recorded(t *testing.T, file string) (all []log.Batch) {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	unpacked, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	for b, err := range log.Batches(content) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, b)
	}
	return all
}
