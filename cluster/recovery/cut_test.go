package recovery

import "testing"

func TestWhatAFollowerCutsOffIsReadFromItsLog(t *testing.T) {
	for line, want := range map[string]string{
		`time=2026-12-17T10:16:22.801Z level=INFO msg="follower diverged: its end is cut off" partition=orders/0 from=50 to=0 hw=0`:                        "orders/0: 50 records",
		`time=2026-12-17T10:16:22.801Z level=INFO msg="follower diverged: its end is cut off" partition=../x from=50 to=0 hw=0`:                            "",
		`[2026-12-17 10:16:22,801] INFO [UnifiedLog partition=my-orders-12, dir=/data] Truncating to offset 1000 (kafka.log.UnifiedLog)`:                   "my-orders/12: records from offset 1000 on",
		`[2026-12-17 10:16:22,801] INFO [UnifiedLog partition=orders-0, dir=/data] Truncating to 1000 has no effect as the largest offset in the log is 9`: "",
		`[2026-12-17 10:16:22,801] INFO [UnifiedLog partition=__cluster_metadata-0, dir=/data] Truncating to offset 1000 (kafka.log.UnifiedLog)`:           "",
	} {
		got := ""
		if e, ok := truncation("broker-1", line); ok {
			got = e.Subject + ": " + e.New
		}
		if got != want {
			t.Errorf("%s\ngives %q, want %q", line, got, want)
		}
	}
}
