package reassign

// Listener gets the news of a run. Each function may be nil.
type Listener struct {
	Warn     func(sentences string) // for scripts, which do not see the plan
	Notify   func(sentences string) // when the plan waits, continues, grows or gets another throttle
	Progress func(line string)      // every second; an empty line ends it
	Report   func(Progress)         // replaces Progress while replicas move
}

func (l Listener) warn(text string) { l.send(l.Warn, text) }

func (l Listener) send(to func(string), text string) {
	if to != nil && text != "" {
		l.show("")
		to(text)
	}
}

func (l Listener) show(line string) {
	if l.Progress != nil {
		l.Progress(line)
	}
}

func (l Listener) showProgress(p Progress) {
	if l.Report != nil {
		l.Report(p)
	} else {
		l.show(p.String())
	}
}
