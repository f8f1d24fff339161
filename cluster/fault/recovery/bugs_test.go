package recovery

import (
	"testing"

	"kdrill/cluster/recording"
	"kdrill/internal/background"
)

func TestAPanicEndsTheOpenFaultAndTheNextOneIsMeasured(t *testing.T) {
	t.Setenv(background.ModeVariable, "contain")
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	s := newStage(t, t.TempDir()).play("0 kill broker-1; 1.5 end")
	s.tracker.analyse(func() { panic("in a source") })
	s.play("3 start broker-1; 10 kill broker-2; 13 start broker-2")

	expect(t, s.failures(), `
		f1 broker-1 killed: writes stopped for at least 1.4 s on all 3 partitions (a bug in kdrill stopped the measurement)
		f2 broker-2 killed: writes stopped for 2.0 s on all 3 partitions (over at 14.6)`)
	if latest := recording.Latest(s.dir); latest == nil || latest.At.Before(after(13)) {
		t.Errorf("the recording ends with %+v", latest)
	}
}
