package check

import (
	"testing"

	"kdrill/cluster/drill/script"
)

func TestRefusedConnectionEndsOnlyAStartWithoutAFixedPort(t *testing.T) {
	t.Parallel()
	log, err := openProgramLog(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer log.file.Close()
	if _, err := log.file.WriteString("127.0.0.1:9093/bootstrap: Connect to ipv4#127.0.0.1:9093 failed: Connection refused\n"); err != nil {
		t.Fatal(err)
	}
	for port, want := range map[int]bool{0: true, 9092: false} {
		start := firstStart{state: &state{subject: &script.Subject{Port: port}}, program: &program{log: log}}
		if got := start.cannotFindKdrill(); got != want {
			t.Errorf("with the port %d: got %t, want %t", port, got, want)
		}
	}
}
