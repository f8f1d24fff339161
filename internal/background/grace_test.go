package background

import "testing"

func TestTheProgramEndsOnlyAfterAStepThatMustNotBeCutShort(t *testing.T) {
	t.Cleanup(unfinished.Unlock)
	done := DelayExit()
	isDone := false

	AwaitSteps(func() {
		go func() {
			isDone = true
			done()
		}()
	})

	if !isDone {
		t.Error("the program ends in the middle of the step")
	}
}
