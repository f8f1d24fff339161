package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// noteUnread records why data could not be read, or that it was read. Older data stays, with its age.
func (w *world) noteUnread(what string, err error) {
	if what == minISRs {
		w.areConfigsSkipped = err != nil && !kclient.Refused(err)
	}
	delete(w.unread, what)
	if err != nil {
		w.unread[what] = kclient.Plain(err)
	}
}

// noteThrottle records that values are older than usual, because a quota delays the requests.
func (w *world) noteThrottle(delay time.Duration) {
	var err error
	if delay > 0 {
		err = fmt.Errorf("kdrill is throttled: a quota for request_percentage delays its requests by up to %s", human.Seconds(delay))
	}
	w.noteUnread(newestValues, err)
}

// newestValues is the name of the values that a throttled client lacks in [admin.Snapshot.Unread].
const newestValues = "newest values"

// readRights determines whether topics and groups may be hidden from the user, and reports that.
func readRights(ctx context.Context, c *kclient.Client, post func(func(*world))) (isRestricted bool) {
	guess := c.Hidden(ctx)
	hidden, hiddenBy := c.CheckHidden(ctx, guess)
	post(func(w *world) {
		w.Hidden, w.hiddenBy = hidden, hiddenBy
		var err error
		if len(w.Topics) == 0 && slices.Contains(hidden, admin.HiddenGroups) {
			err = kclient.ErrNoTopicShown
		}
		w.noteUnread(admin.UnreadTopics, err)
	})
	return len(guess)+len(hidden) > 0
}

// forgetUnread drops the errors of data that is not always requested, and reports whether there were any.
func (w *world) forgetUnread() bool {
	before := len(w.unread)
	maps.DeleteFunc(w.unread, func(what, _ string) bool {
		return what != admin.UnreadController && what != whereMetadataIs && what != minISRs && what != admin.UnreadTopics
	})
	return len(w.unread) < before
}
