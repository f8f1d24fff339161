package topics

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// seeker finds the topic for the tab Records if the user has selected none.
type seeker struct {
	isEnabled bool
	isActive  bool      // the screen is open, and the user does not have to choose
	since     time.Time // when there first were topics
}

// maxSeeking is how long the user waits for a broker that does not report its last writes.
const maxSeeking = 2 * time.Second

// LastWritten returns the screen that opens the records of the topic that was written last. If that is unknown, it is [Pick].
func LastWritten() *Screen {
	s := Pick()
	s.seeker.isEnabled = true
	return s
}

func (s *Screen) isInfrastructure(t *admin.Topic) bool {
	return t.Internal || operate.IsInfrastructure(s.data.Snapshot, t.Name)
}

// seekerNotice returns the text that replaces the list, or "".
func (s *Screen) seekerNotice() string {
	switch {
	case !s.seeker.isActive || s.data.IsPast:
		return ""
	case !s.seeker.since.IsZero():
		return "Looking for the topic that was written last."
	case s.data.Snapshot != nil && slices.ContainsFunc(s.data.Snapshot.Topics, s.isInfrastructure):
		return ui.Keyed("There are only internal topics, which {3} lists. Press {n} to create your first one.")
	}
	return ""
}

func (s *Screen) openLastWritten() []ui.Request {
	if !s.seeker.isActive || s.data.Snapshot == nil || s.data.IsPast {
		return nil
	}
	topics := slices.DeleteFunc(slices.Clone(s.data.Snapshot.Topics), s.isInfrastructure)
	if len(topics) == 0 {
		return nil
	}
	if s.seeker.since.IsZero() {
		s.seeker.since = s.data.Now
	}
	isPending := s.showsUsage() && s.usage.written == nil
	if len(topics) > 1 && isPending && s.data.Now.Sub(s.seeker.since) < maxSeeking {
		return nil
	}

	s.seeker.isActive = false
	last := slices.MaxFunc(topics, func(a, b *admin.Topic) int {
		return cmp.Or(s.usage.written[a.Name].Compare(s.usage.written[b.Name]), cmp.Compare(a.PerSecond, b.PerSecond))
	})
	isKnown := !s.usage.written[last.Name].IsZero() || last.PerSecond > 0
	if !isKnown && len(topics) > 1 {
		return nil
	}
	return []ui.Request{contract.Redirect{Screen: contract.RecordsScreen, Arg: last.Name}}
}

// IsLoading implements contract.Loader. The keys are for the records that are about to open.
func (s *Screen) IsLoading(string) bool { return s.seeker.isActive && !s.seeker.since.IsZero() }
