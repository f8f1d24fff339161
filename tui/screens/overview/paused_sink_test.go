package overview

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

func TestTheGroupOfAPausedSinkIsCountedApart(t *testing.T) {
	d := seen(func(s *admin.Snapshot) {
		s.Groups = []admin.Group{running("connect-archive", 900)}
		s.Survey.Connect.Connectors = []connectstate.Connector{{Name: "archive", IsSink: true, State: "PAUSED", Group: "connect-archive"}}
	})
	s := New()
	if s.Update(d); s.readers != (groupCounts{paused: 1}) {
		t.Errorf("got %+v", s.readers)
	}
}
