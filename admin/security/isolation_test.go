package security

import "testing"

func TestTheIsolationLevelIsRead(t *testing.T) {
	for text, committed := range map[string]bool{"": false, "isolation.level=read_uncommitted": false, "isolation.level = read_committed": true} {
		if s, err := new(Commands).parse("client.properties", []byte(text)); err != nil || s.Committed != committed || len(s.Ignored) > 0 {
			t.Errorf("%q: %+v, %v", text, s, err)
		}
	}
	if s, err := new(Commands).parse("client.properties", []byte("isolation.level=serializable")); err != nil || s.Committed || len(s.Warnings) != 1 {
		t.Errorf("serializable: %+v, %v", s, err)
	}
}
