package records

import (
	"slices"

	"kdrill/admin/security"
)

// refusals are the refused logins that a reader has reported. The reader keeps running, but sends no further login, so
// without a report it would look like a topic without new records.
type refusals []*security.LoginError

// report passes err to tell if it is a new refusal.
func (reported *refusals) report(err error, tell func(string)) {
	failed := security.Failure(err)
	if failed == nil || !failed.Refused {
		return
	}
	if !slices.Contains(*reported, failed) {
		*reported = append(*reported, failed)
		tell(failed.Error() + ". " + security.HowToRetry)
	}
}
