package cluster

import (
	"testing"

	"kdrill/admin"
)

func TestALineIsSkippedOnlyIfItPlainlyHasAnotherKind(t *testing.T) {
	for line, want := range map[string]bool{`{"kind":"fault"}`: true, `{"kind":"isr"}`: false, `{"kind": "fault"}`: true} {
		if got := EventLine(line).MayBe(admin.KindExit, admin.KindFault); got != want {
			t.Errorf("%s: got %t", line, got)
		}
	}
}
