package operate

import (
	"strings"
	"testing"

	"kdrill/admin/records"
)

func TestAnOutlineUsesTheKeyFlagOnlyIfItCanCarryTheKey(t *testing.T) {
	for key, want := range map[string]bool{"k1": true, `a:b\c`: true, "": false, "a\nb": false, "a\x00": false, "\xff": false} {
		line := Outline{Produce{Topic: "orders", Record: records.Record{Key: []byte(key), Value: []byte("paid")}}}.Line().String()
		if usesFlag := strings.Contains(line, "--input whole --key "); usesFlag != want || strings.Contains(line, "--input json") == want {
			t.Errorf("key %q: got %s", key, line)
		}
	}
}

func TestAnOutlineShowsOnlyAValueThatTheShellLeavesUnchanged(t *testing.T) {
	for value, want := range map[string]bool{"paid_42": true, "-n": false, "a;b": false, "100%d": false, strings.Repeat("x", 17): false} {
		line := Outline{Produce{Topic: "orders", Record: records.Record{Value: []byte(value)}}}.Line().String()
		if strings.Contains(line, value) != want {
			t.Errorf("value %q: got %s", value, line)
		}
	}
}
