package records

import (
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// Enter implements contract.Visited. It starts or continues the tail.
func (s *Screen) Enter() []ui.Request {
	away := s.hidden
	s.hidden = false
	if s.session.ReadsNewest() {
		return s.enterNewest()
	}

	// The user has switched to another screen before the first records came.
	wasLeftEarly := s.session.Filter == "" && len(s.session.Window.Records) == 0 && !s.session.Progress.Live
	switch {
	case wasLeftEarly && s.session.Group != "":
		return s.startAtCommit(s.session.Source)
	case wasLeftEarly, s.session.Window.To == nil && (!away || s.filter.restored != "" || s.session.Latest):
		return s.restart(s.session.Start)
	case s.list.follow && s.session.Stream == session.Still:
		return s.readNewer()
	}
	return nil
}

// Leave implements contract.Visited. It stops the tail, except during a search that the user has started.
func (s *Screen) Leave() []ui.Request {
	s.hidden = true
	if s.session.IsSearching() && s.filter.restored == "" {
		return s.session.Transactions.Stop()
	}
	return append(s.stop(), s.session.Transactions.Stop()...)
}

// restart reads the same source from another position.
func (s *Screen) restart(start records.Start) []ui.Request {
	return s.restartOn(s.session.Source, start)
}

// restartOn replaces the session by one with the typed filter and range.
func (s *Screen) restartOn(source session.Source, start records.Start) []ui.Request {
	if !slices.Equal(source.Partitions, s.session.Partitions) {
		s.strip = strip{allowed: s.strip.allowed}
		s.lanes.ForgetArrivals()
	}

	follow := start.Kind == records.StartLast || start.Kind == records.StartEnd
	source.Latest = source.Latest && !follow
	source.Scope.Since, source.Scope.Until = s.filter.parseRange(s.data.Local(s.data.Now))
	// Several topics, or a range of time, have no positions to start from. Their tail always delivers the newest matches.
	if source.ReadsNewest() && !source.Latest {
		start, follow = session.LastOnes(100), true
	}

	s.session = s.session.Next(source, start, s.filter.text)
	s.list.restart(follow)
	s.filter.correction = ""
	s.detail.Close()
	s.detail.Forget()
	s.focusList()
	return s.read(session.Newer, start)
}

func (s *Screen) readOlder() []ui.Request { return s.read(session.Older, s.session.Before()) }

func (s *Screen) readNewer() []ui.Request { return s.read(session.Newer, s.session.After()) }

func (s *Screen) read(stream session.Stream, start records.Start) []ui.Request {
	s.lanes.StopWatching(s.data.Now)
	return []ui.Request{s.session.Read(stream, start, s.filter.parsed, s.data.Snapshot, !s.list.follow)}
}

func (s *Screen) stop() []ui.Request {
	s.lanes.StopWatching(s.data.Now)
	return []ui.Request{s.session.Stop()}
}

// more reads further records if the selected one is near an end of the window.
func (s *Screen) more() []ui.Request {
	switch at := s.list.cursor(); {
	case s.session.Latest, s.list.onlyLost, s.session.ReadsNewest():
	case at < s.list.page && !s.session.Window.Begins && s.session.Stream != session.Older:
		return s.readOlder()
	case at >= len(s.list.rows)-s.list.page && s.session.Stream == session.Still:
		return s.readNewer()
	}
	return nil
}

// fillList reads further records when the tail has reached the end, if the list needs them.
func (s *Screen) fillList() []ui.Request {
	switch {
	case !s.list.follow:
		return s.more()
	case s.list.isShortOfRows(s.session):
		return s.restart(session.LastOnes(session.Pageful))
	}
	return nil
}

// onEnded starts the next stream, if one is needed.
func (s *Screen) onEnded(err error) []ui.Request {
	s.lanes.StopWatching(s.data.Now)
	was := s.session.Stream
	s.session.EndPage(err)
	switch {
	case err != nil, s.hidden:
		return nil
	case s.list.follow || was == session.Older:
		return s.readNewer()
	}
	return s.more()
}
