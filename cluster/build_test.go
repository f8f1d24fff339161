package cluster

import (
	"testing"
	"time"
)

func TestAtMostOneOfTwoBuildsIsOlder(t *testing.T) {
	var unknown time.Time
	early, late := time.Unix(1000, 0), time.Unix(2000, 0)
	for name, c := range map[string]struct {
		a, b  Build
		older bool
	}{
		"a release that recorded no build":   {Build{}, ThisBuild(), true},
		"a later copy":                       {Build{"a", unknown, early}, Build{"a", unknown, late}, false},
		"an earlier commit, installed later": {Build{"a", early, late}, Build{"b", late, early}, true},
		"changes after the same commit":      {Build{"a", early, early}, Build{"b", early, late}, true},
		"one without a commit":               {Build{"a", late, early}, Build{"b", unknown, late}, true},
		"equal times":                        {Build{"a", early, early}, Build{"b", early, early}, false},
	} {
		if forward, backward := c.a.OlderThan(c.b), c.b.OlderThan(c.a); forward != c.older || backward {
			t.Errorf("%s: the first is older: %t, the second: %t", name, forward, backward)
		}
	}
}
