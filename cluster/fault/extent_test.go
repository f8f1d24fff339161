package fault

import (
	"strings"
	"testing"

	"kdrill/cluster"
)

func TestASlowLinkNeedsADelay(t *testing.T) {
	_, _, err := Of(cluster.Slow).Read([]string{"broker-1", "0s"})
	if err == nil || !strings.Contains(err.Error(), "the delay is missing") {
		t.Errorf("got %v", err)
	}
}
