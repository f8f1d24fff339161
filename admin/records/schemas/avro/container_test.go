package avro

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

var syncMarker = []byte(strings.Repeat("s", SyncBytes))

// containerOf returns an uncompressed file of texts, with a block for each.
func containerOf(texts ...string) []byte {
	file := append([]byte(ContainerMagic+"\x02\x16avro.schema\x10\"string\"\x00"), syncMarker...)
	for _, text := range texts {
		file = append(appendAvroBytes(append(file, 2), appendAvroBytes(nil, []byte(text))), syncMarker...)
	}
	return file
}

func TestDamagedAndHugeContainersAreRefused(t *testing.T) {
	half := strings.Repeat("x", MostUnpacked/2)
	wrongMarker := containerOf("a")
	wrongMarker[len(wrongMarker)-1]++
	for want, file := range map[error][]byte{nil: containerOf("a", "b"), errDamaged: wrongMarker, errUnpacked: containerOf(half, half)} {
		c, err := new(ContainerSchemas).CodecOf(file)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := c.Decode(file); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	if _, err := ReadUnpacked(bytes.NewReader(make([]byte, MostUnpacked+1))); !errors.Is(err, errUnpacked) {
		t.Errorf("a decompressor: got %v, want %v", err, errUnpacked)
	}
}

func TestContainersAreTheSameOnlyWithTheSameObjects(t *testing.T) {
	file := containerOf("a")
	c, err := new(ContainerSchemas).CodecOf(file)
	if err != nil {
		t.Fatal(err)
	}
	cut := append(slices.Clone(containerOf()), 2)
	if !c.Same(file, containerOf("a")) || c.Same(file, containerOf("b")) || c.Same(containerOf(), cut) {
		t.Error("want only the first pair to be the same")
	}
}
