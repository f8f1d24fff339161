package history

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kdrill/cluster/fault/recovery"
)

func TestAParagraphSaysWhatHappenedWhyAndWhatItCost(t *testing.T) {
	const timeout = " Session timeout 2 s; Apache's default is 18 s."
	for story, want := range map[string]string{
		"zookeeper-group": "broker-3 killed: writes stopped for 1.7 s on all 6 partitions (acks=all). " +
			"Group billing lost its coordinator, and committed again within 2.4 s." + timeout,
		"zookeeper-pause": "broker-1 paused: writer-1 could not write for 9.1 s. " +
			"Main cause: the client waited for a response of broker-1. " +
			"The cluster itself failed only for 1.9 s, on all 6 partitions; clients needed longer. " +
			"Failover truncated 5 records (lost if acks=1)." + timeout,
		"zookeeper-two": "broker-2 killed: writes stopped for 7.1 s on all 6 partitions (acks=all); below min ISR. " +
			"broker-1 was out of sync, too. The outage lasted until the fault was healed.",
		"kraft-quorum": "broker-1 killed: writes stopped for 9.3 s to 11.2 s on all 6 partitions (acks=all); " +
			"KRaft had no quorum, so nothing could fail over. The outage could not end before the quorum returned.",
		"zookeeper-stop": "broker-1 stopped: all 6 partitions stayed writable. A controlled shutdown moves the leaders first.",
		"zookeeper-consumer": "consumer-1 killed: group billing got no records from 3 partitions for 6.0 s. " +
			"Consumer's session timeout 6 s; Apache's default is 45 s.",
		"zookeeper-attachedpause": "broker-1 left the cluster: its effect on partitions was not observed. " +
			"Away for at least 8.0 s, in sync 2 ms later.",
	} {
		f := ByCommand(faultsIn(t, filepath.Join(released, story+".kdrill")))[0]
		if got, _, _ := strings.Cut(f.Paragraph(), "\n"); got != want {
			t.Errorf("%s:\n got %s\nwant %s", story, got, want)
		}
	}
}

func allReleased(t *testing.T) (all []Entry) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(released, "*.kdrill"))
	for _, path := range paths {
		all = append(all, ByCommand(faultsIn(t, path))...)
	}
	if len(all) < 30 {
		t.Fatalf("only %d faults", len(all))
	}
	return all
}

func TestNoParagraphExceedsItsWords(t *testing.T) {
	long := strings.Repeat("a very long name ", 30)
	var together []recovery.Fault
	for _, f := range allReleased(t) {
		wordy := f.result
		wordy.Names = append([]string{long}, wordy.Names...)
		together = append(together, f.result)
		for _, text := range []string{
			f.Paragraph(),
			recovery.Paragraph([]recovery.Fault{wordy}, recovery.Place{Cluster: long, Setup: wordy.Setup}),
			recovery.Paragraph(together, recovery.Place{Cluster: "shop"}),
		} {
			if n := len(strings.Fields(text)); n > recovery.MaxWords || !strings.Contains(text, f.result.Impact().Main.Long()) {
				t.Errorf("%d words about %s: %s", n, f.result.Line(), text)
			}
		}
	}
}

func TestAReportHasOneFigureForItsOutageAndCallsNoAbsenceARecovery(t *testing.T) {
	outage := regexp.MustCompile(`(?i)(?:writes stopped|cluster itself failed only|acks=all writes) (for [^o,]+?)(?:,| on|$)`)
	for _, f := range allReleased(t) {
		text := f.Report(nil, false).Document.Text(0)
		found := outage.FindAllStringSubmatch(text, -1)
		for _, figure := range found {
			if figure[1] != found[0][1] {
				t.Errorf("%q and %q:\n%s", found[0][0], figure[0], text)
			}
		}
		if strings.Contains(strings.ToLower(text), "recover") {
			t.Error(text)
		}
	}
}
