package supervise

import (
	"errors"
	"testing"

	"kdrill/cluster"
)

func TestNoRateChangesWhileTheClusterGoesDown(t *testing.T) {
	s := &Supervisor{closing: &closing{}}
	writer := &member{Node: cluster.Node{Name: "writer-1", Role: cluster.Measuring}}
	if err := s.setRate(writer, cluster.Request{Rate: 10}); !errors.Is(err, cluster.ErrClosing) {
		t.Error(err)
	}
}
