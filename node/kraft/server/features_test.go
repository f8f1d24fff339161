package server

import (
	"path/filepath"
	"strings"
	"testing"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kraft/quorum"
	"kdrill/node/kraft/quorum/raft"
)

// A controller does not start with the folder of a newer release, whose records it would lose.
func TestFolderOfANewerRelease(t *testing.T) {
	c := format(t, 1)[0]
	first := record.Append(nil, &record.FeatureLevel{Name: image.MetadataVersion, Level: 99}, 0)
	self := raft.Voter{Key: raft.Key{ID: 100, Directory: [16]byte{1}}, MaxVersion: 1, Endpoints: []raft.Endpoint{{Listener: "CONTROLLER", Host: "127.0.0.1", Port: 1}}}
	if err := quorum.Format(filepath.Dir(c.config), raft.Voters{self}, func(yield func([]byte) bool) { yield(first) }); err != nil {
		t.Fatal(err)
	}
	const want = "controller 100: this release supports the levels 7 to 33 of metadata.version, but the cluster has level 99"
	if err := Run(t.Context(), c.config, c); err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want %s", err, want)
	}
}
