package plan

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/themes"
)

func TestEmptyReplicasStopLeavingWhenThePlanIsDone(t *testing.T) {
	var retired broker
	retired.Before.Replicas = 10
	bars := newScale([]broker{retired})
	for _, isDone := range []bool{false, true} {
		bars.isDone = isDone
		if bar := fmt.Sprint(bars.draw(retired, 10)); strings.Contains(bar, themes.Stopped) == isDone {
			t.Errorf("done %v: %s", isDone, bar)
		}
	}
}
