package checkpoint

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
)

func written(t *testing.T, records ...[]byte) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := Write(&file, 7, time.UnixMilli(5), []record.Control{&record.KRaftVersion{KRaftVersion: 1}}, slices.Values(records)); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestWriteAndRead(t *testing.T) {
	large := bytes.Repeat([]byte{1}, batchSize) // fills a batch
	var got []Batch
	for b, err := range Read(written(t, large, []byte("b"), []byte("c"))) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, b)
	}
	at := time.UnixMilli(5)
	want := []Batch{
		{Offset: 0, Epoch: 7, Time: at, Control: []record.Control{&record.SnapshotHeader{LastContainedLogTimestamp: 5}, &record.KRaftVersion{KRaftVersion: 1}}},
		{Offset: 2, Epoch: 7, Time: at, Records: [][]byte{large}},
		{Offset: 3, Epoch: 7, Time: at, Records: [][]byte{[]byte("b"), []byte("c")}},
		{Offset: 5, Epoch: 7, Time: at, Control: []record.Control{&record.SnapshotFooter{}}},
	}
	if diff := cmp.Diff(want, got, cmp.Comparer(bytes.Equal)); diff != "" {
		t.Error(diff)
	}
}

// TestDamaged cuts a snapshot at each byte, and changes each byte.
func TestDamaged(t *testing.T) {
	file := written(t, []byte("orders"))
	read := func(file []byte) (err error) {
		for _, err = range Read(file) {
		}
		return err
	}
	first, err := log.Frame(file).Batches[0], error(nil)
	for n := range file {
		if err = read(file[:n]); err == nil {
			t.Errorf("the first %d bytes are accepted", n)
		}
	}
	if err := read(file[len(first):]); err == nil {
		t.Error("a snapshot without its header is accepted")
	}
	if err := read(nil); !errors.Is(err, ErrIncomplete) {
		t.Errorf("an empty file: %v", err)
	}
	for i := 21; i < len(first); i++ { // the CRC does not cover the offset and the epoch
		damaged := bytes.Clone(file)
		damaged[i] ^= 4
		if err := read(damaged); err == nil {
			t.Errorf("a changed byte %d is accepted", i)
		}
	}
}
