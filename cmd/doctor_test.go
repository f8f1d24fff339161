package cmd

import (
	"strings"
	"testing"
)

func TestTheDoctorExaminesANamedClusterAfterItsFiles(t *testing.T) {
	c := newComputer(t)
	server := c.file + ".server"
	c.write(server, "broker.id=1\nlog.dirs=/var/lib/kafka\nzookeeper.connect=localhost:2181")
	onlyFiles := errorOf(t, "doctor "+server)

	// Each flag is wrong, so that the examination ends before it connects.
	for flags, want := range map[string]string{
		"--cluster absent":                        "absent",
		"--context absent":                        "absent",
		"--bootstrap-server kafka:port":           "kafka:port",
		"--targets " + c.file + ".missing":        ".missing",
		"--command-config " + c.file + ".missing": ".missing",
	} {
		if got := errorOf(t, "doctor "+server+" "+flags); got == onlyFiles || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want an error about %s", flags, got, want)
		}
	}
}
