package kclient

import "testing"

func TestTheVersionIsToldInLettersThatKafkaAllows(t *testing.T) {
	for version, want := range map[string]string{
		"(devel)": "devel", "v1.2.3": "v1.2.3", "v0.0.0-20261217-3b01b2f+dirty": "v0.0.0-20261217-3b01b2f-dirty",
	} {
		if got := allowedVersion(version); got != want {
			t.Errorf("%s: %s", version, got)
		}
	}
}
