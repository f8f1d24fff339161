package predict

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheWordsForALag(t *testing.T) {
	const minute = time.Minute
	// The group reads 10 records a second, and 1,000 have been waiting for a minute.
	for name, test := range map[string]struct {
		change func(*Outlook)
		want   string // with "!" if the lag will not disappear on its own
	}{
		"no change":                 {func(*Outlook) {}, "steady"},
		"noise upwards":             {func(o *Outlook) { o.Change = 0.3 }, "steady"},
		"noise downwards":           {func(o *Outlook) { o.Change, o.Turn = -0.3, 9 }, "steady"},
		"more writes":               {func(o *Outlook) { o.Change = 5 }, "rising!"},
		"fewer writes":              {func(o *Outlook) { o.Change = -4 }, "falling, done in 4 min 10 s"},
		"it has only just turned":   {func(o *Outlook) { o.Change, o.Turn = -4, 9 }, "falling"},
		"more may be unread":        {func(o *Outlook) { o.Change, o.IsPartial = -4, true }, "falling"},
		"records without a trend":   {func(o *Outlook) { o.Change, o.Untracked = -4, 50 }, "falling"},
		"deleted records":           {func(o *Outlook) { o.Change, o.Missed = -4, 70 }, "70 missed!"},
		"no first commit":           {func(o *Outlook) { o.Uncommitted = true }, "no first commit"},
		"that, when overdue":        {func(o *Outlook) { o.Uncommitted, o.IsOverdue = true, true }, "no first commit!"},
		"overdue, but calm figures": {func(o *Outlook) { o.IsOverdue = true }, "overdue!"},
		"overdue and rising":        {func(o *Outlook) { o.IsOverdue, o.Change = true, 5 }, "rising!"},
		"an unknown lag":            {func(o *Outlook) { o.Lag = -1 }, "?"},
		"no trend yet":              {func(o *Outlook) { o.Over = 0 }, "?"},

		"all read":               {func(o *Outlook) { o.Lag = 0 }, "keeps up"},
		"all read, no writes":    {func(o *Outlook) { o.Lag, o.PerSecond = 0, 0 }, "-"},
		"all read, rare commits": {func(o *Outlook) { o.Lag, o.CommitWait = 0, minute }, "commits rarely"},
		"only the newest":        {func(o *Outlook) { o.Least, o.Delay = 5, time.Second }, "keeps up"},
		"a missed commit": {func(o *Outlook) {
			o.Least, o.Delay, o.Longest, o.Still = 5, time.Second, time.Second,
				10*time.Second
		}, "no commit for 10 s"},
		"a last commit that was read late": {func(o *Outlook) {
			o.Least, o.Delay, o.Longest, o.Still = 0, 9*time.Second, time.Second, 3*time.Second
		}, "no commit for 3 s"},
		"a prompt group stops": {func(o *Outlook) {
			o.Least, o.Delay, o.Span, o.Still = 0, 9*time.Second, minute, 9*time.Second
		}, "no commit for 9 s"},
		"it works through a batch": {func(o *Outlook) {
			o.Least, o.Delay, o.Longest, o.Still = 0, 9*time.Second, time.Second, time.Second
		}, "keeps up"},
		"few, but old":              {func(o *Outlook) { o.Least = 5 }, "steady"},
		"new, but many":             {func(o *Outlook) { o.Delay = time.Second }, "steady"},
		"many in another partition": {func(o *Outlook) { o.Least, o.Delay, o.Untracked = 5, time.Second, 900 }, "steady"},

		"few, with rare commits":   {func(o *Outlook) { o.Least, o.Change, o.CommitWait = 5, 5, minute }, "commits rarely"},
		"as many as in one commit": {func(o *Outlook) { o.CommitWait = 2 * minute }, "commits rarely"},
		"more than in one commit":  {func(o *Outlook) { o.CommitWait = minute }, "steady"},
		"rare commits, no rate":    {func(o *Outlook) { o.CommitWait, o.PerSecond = minute, -1 }, "commits rarely"},
		"no rate":                  {func(o *Outlook) { o.PerSecond = -1 }, "steady"},
		"a standstill":             {func(o *Outlook) { o.Still = minute }, "no commit for 1 min"},
		"an overdue one":           {func(o *Outlook) { o.Still, o.IsOverdue = minute, true }, "no commit for 1 min!"},
		"its usual pause":          {func(o *Outlook) { o.Still, o.Longest = minute, minute }, "commits rarely"},
		"rising between commits":   {func(o *Outlook) { o.Still, o.CommitWait, o.Change = minute, minute, 5 }, "rising!"},

		"a short transaction":         {func(o *Outlook) { o.Blocked = true }, "steady"},
		"a long transaction":          {func(o *Outlook) { o.Blocked, o.Still = true, minute }, "open transaction!"},
		"one that began before":       {func(o *Outlook) { o.IsBlocked = true }, "open transaction!"},
		"one partition after another": {func(o *Outlook) { o.IsPartial, o.Lag, o.Change = true, 0, -10 }, "falling"},
		"that, behind a transaction":  {func(o *Outlook) { o.IsPartial, o.Change, o.IsBlocked = true, -10, true }, "open transaction!"},
		"that, until it stopped":      {func(o *Outlook) { o.IsPartial, o.Change, o.Still = true, -10, minute }, "no commit for 1 min"},
		"a part that is not read":     {func(o *Outlook) { o.IsPartial, o.PerSecond = true, 0 }, "steady"},
		"a part that grows":           {func(o *Outlook) { o.IsPartial, o.Change = true, 5 }, "rising!"},
		"the whole backlog is read":   {func(o *Outlook) { o.Change = -10 }, "falling, done in 1 min 40 s"},
	} {
		o := Outlook{Trend: admin.Trend{Over: minute, Least: 1000}, Lag: 1000, PerSecond: 10, Delay: minute}
		test.change(&o)
		got, isWorse := o.Words()
		if isWorse {
			got += "!"
		}
		if got != test.want || o.KeepsUp() != (got == "keeps up" || got == "-") {
			t.Errorf("%s: got %q and keeps up: %v, want %q", name, got, o.KeepsUp(), test.want)
		}
	}
}

func TestOneBlockedPartitionBlocksItsGroup(t *testing.T) {
	waiting := admin.GroupLag{Lag: 5, BehindMS: 60_000}
	blocked := waiting
	blocked.Trend.Blocked = true
	recent, givenUp := blocked, blocked
	recent.BehindMS, givenUp.GivenUp = 1000, true
	for name, test := range map[string]struct {
		first     admin.GroupLag
		isBlocked bool
	}{"for a minute": {blocked, true}, "for a second": {recent, false}, "in a topic that it has given up": {givenUp, false}} {
		g := &admin.Group{Lag: 10, Partitions: []admin.GroupLag{test.first, waiting}}
		if word, _ := OutlookOfGroup(g).Word(); (word == BlockedLag) != test.isBlocked {
			t.Errorf("%s: got %q", name, word)
		}
	}
}
