package wording

import (
	"testing"

	"kdrill/admin"
	"kdrill/themes"
)

func TestOnlyACutOfCommittedRecordsLooksLikeALoss(t *testing.T) {
	t.Parallel()
	for isCommitted, want := range map[bool]themes.Role{true: themes.Bad, false: themes.Warn} {
		if got := Describe(admin.Event{Detail: admin.LogTruncated{Records: 5, IsCommitted: isCommitted}}).Look; got != want {
			t.Errorf("committed is %t: %v, want %v", isCommitted, got, want)
		}
	}
}
