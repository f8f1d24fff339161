package listing

import (
	"testing"

	"kdrill/admin"
)

func TestMutesMatch(t *testing.T) {
	for _, c := range []struct {
		pattern, subject string
		want             bool
	}{
		{"stuck:billing", "billing", true},
		{"stuck:billing", "billing-2", false},
		{"behind:*", "billing", false},
		{"*:billing", "billing", true},
		{"stuck:test-*", "test-", true},
		{"stuck:test-*", "my-test-1", false},
		{"stuck:orders*", "orders/3", true},
		{"stuck:*-dlq-*-eu", "a-dlq-b-dlq-c-eu", true},
		{"stuck:a*a", "a", false},
		{"stuck:[a]?:x", "[a]?:x", true},
		{"stuck:[a]?", "ab", false},
		{`stuck:a\*`, "ab", false},
		{`stuck:a\**`, "a*b", true},
	} {
		if got := (Mutes{c.pattern}).Match(&admin.Finding{Kind: admin.Stuck, Subject: c.subject}) != ""; got != c.want {
			t.Errorf("%s mutes %s: %v", c.pattern, c.subject, got)
		}
	}
}

func FuzzAFindingsPatternMutesOnlyItself(f *testing.F) {
	f.Add("*", "billing")
	f.Add(`a\*`, "a*")
	f.Add(`a\`, "a")
	f.Fuzz(func(t *testing.T, subject, other string) {
		own := admin.Finding{Kind: admin.Stuck, Subject: subject}
		mutes := Mutes{Pattern(own)}
		if mutes.Match(&own) == "" || other != subject && mutes.Match(&admin.Finding{Kind: admin.Stuck, Subject: other}) != "" {
			t.Errorf("%q is the wrong pattern for %q beside %q", mutes[0], subject, other)
		}
	})
}

func TestAPatternMutesAnAliasOnlyIfItSpellsItsWord(t *testing.T) {
	throttled := &admin.Finding{Kind: admin.Throttled, Subject: "orders", Alias: "throttled:broker-12"}
	fragile := &admin.Finding{Kind: admin.Fragile, Subject: "orders", Alias: "fragile:cluster"}
	for pattern, want := range map[string]*admin.Finding{
		"throttled:broker-*": throttled, "throttled:broker-12": throttled, "*:broker-1*": throttled, "throttled:broker-1": nil,
		"fragile:cluster": fragile, "*:cluster": fragile, "fragile:c*": nil,
	} {
		for _, f := range []*admin.Finding{throttled, fragile} {
			if isMuted := (Mutes{pattern}).Match(f) != ""; isMuted != (f == want) {
				t.Errorf("%s mutes %s: %v", pattern, f.Key(), isMuted)
			}
		}
	}
}

func TestAFindingIsAlsoMutedByItsAliasAndByTheCauseThatItRepeats(t *testing.T) {
	aliased := admin.Finding{Kind: admin.Stuck, Subject: "billing", Alias: "fragile:coordinator-1"}
	caused := admin.Finding{Kind: admin.Stuck, Subject: "billing", CausedBy: "offline:orders"}
	repeating := caused
	repeating.RepeatsCause = true
	for name, c := range map[string]struct {
		finding             admin.Finding
		pattern             string
		isMuted, isOtherKey bool
	}{
		"its alias":            {aliased, "fragile:coordinator-1", true, true},
		"a pattern for it":     {aliased, "fragile:coordinator-*", true, false},
		"another kind":         {aliased, "unread:coordinator-*", false, false},
		"a repeated cause":     {repeating, "offline:orders", true, true},
		"only a consequence":   {caused, "offline:orders", false, false},
		"no pattern":           {caused, "", false, false},
		"no alias, no subject": {caused, "*:", false, false},
	} {
		isMuted, isOtherKey := Mutes{c.pattern}.Match(&c.finding) != "", HasOtherKey(&c.finding, c.pattern)
		if isMuted != c.isMuted || isOtherKey != c.isOtherKey {
			t.Errorf("%s: it is muted: %t, by another key: %t, want %t and %t", name, isMuted, isOtherKey, c.isMuted, c.isOtherKey)
		}
	}
}

func TestOmissionsCanBeMuted(t *testing.T) {
	if err := CheckMutedKind(Omission{Subject: Configs}.Key()); err != nil {
		t.Error(err)
	}
}
