package wording

import (
	"testing"

	"kdrill/admin"
	"kdrill/themes"
)

func TestOnlyACutOfCommittedRecordsLooksLikeALoss(t *testing.T) {
	t.Parallel()
	for note, want := range map[string]themes.Role{
		"they include committed records, so writes with acks=all may be lost":  themes.Bad,
		"it wrote them as leader, and had not acknowledged them with acks=all": themes.Warn,
	} {
		if got := Describe(admin.Event{Detail: admin.LogTruncated{Why: note}}).Look; got != want {
			t.Errorf("%s: %v, want %v", note, got, want)
		}
	}
}
