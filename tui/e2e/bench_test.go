package e2e

import (
	"fmt"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// big is a cluster of 5,000 topics with six partitions each.
func big(at time.Time) *admin.Snapshot { return withTopics(at, 5000) }

func withTopics(at time.Time, count int) *admin.Snapshot {
	s := *uitest.Snapshot()
	s.At, s.TopicsAt = at, at
	s.Topics = make([]*admin.Topic, 0, count)
	for i := range count {
		s.Topics = append(s.Topics, uitest.Topic(fmt.Sprintf("topic-%05d", i), 6, 3, false))
	}
	s.Count()
	return &s
}

func bigConsole(screen string) *tui.Model {
	m := tui.New(tui.Config{Theme: themes.Dark})
	m.Update(tea.WindowSizeMsg{Width: 200, Height: 50})
	m.Update(tui.TickMsg(uitest.Now))
	m.Update(backend.StatusMsg(*uitest.Status()))
	m.GoTo(screens.Place{Screen: ui.ScreenName(screen)})
	m.Update(tui.SnapshotMsg{Snapshot: big(uitest.Now)})
	return m
}

// BenchmarkKeyToScreen is a key on the list of 5,000 topics until the new screen is drawn.
func BenchmarkKeyToScreen(b *testing.B) {
	m := bigConsole("topics")
	key := tea.KeyPressMsg{Code: 'j', Text: "j"}
	b.ReportAllocs()
	for b.Loop() {
		m.Update(key)
		m.Draw()
	}
}

// BenchmarkListAndTree compares the two views of 100,000 partitions. A key in the tree alternates between the branch and a topic.
func BenchmarkListAndTree(b *testing.B) {
	s := withGroups(withTopics(uitest.Now, 16_667))
	for view, keys := range map[string]string{"list": "", "tree": "v"} {
		open := func() *tui.Model {
			m := tui.New(tui.Config{Theme: themes.Dark})
			m.Update(tea.WindowSizeMsg{Width: 120, Height: 40})
			m.Update(tui.TickMsg(uitest.Now))
			m.GoTo(screens.Place{Screen: "topics"})
			for _, key := range keys {
				m.Update(tea.KeyPressMsg{Code: key, Text: string(key)})
			}
			m.Update(tui.SnapshotMsg{Snapshot: s})
			m.Draw()
			return m
		}

		b.Run(view+"/first-row", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				open()
			}
		})
		b.Run(view+"/keys", func(b *testing.B) {
			m := open()
			b.ReportAllocs()
			for b.Loop() {
				for _, key := range "jk" {
					m.Update(tea.KeyPressMsg{Code: key, Text: string(key)})
					m.Draw()
				}
			}
		})
	}
}

// BenchmarkFilterToScreen is a letter of a filter over 5,000 topics until the new screen is drawn.
func BenchmarkFilterToScreen(b *testing.B) {
	m := bigConsole("topics")
	m.Update(tea.KeyPressMsg{Code: '/', Text: "/"})
	for b.Loop() {
		m.Update(tea.KeyPressMsg{Code: '7', Text: "7"})
		m.Draw()
		m.Update(tea.KeyPressMsg{Code: tea.KeyBackspace})
	}
}

// BenchmarkSnapshotToScreen is a new snapshot of 30,000 partitions until the new screen is drawn.
func BenchmarkSnapshotToScreen(b *testing.B) {
	for _, screen := range []string{"overview", "nodes", "topics"} {
		b.Run(screen, func(b *testing.B) {
			m := bigConsole(screen)
			at := uitest.Now
			s := big(at)
			b.ReportAllocs()
			for b.Loop() {
				at = at.Add(time.Second)
				next := *s
				next.At, next.TopicsAt = at, at
				m.Update(tui.SnapshotMsg{Snapshot: &next})
				m.Draw()
			}
			b.StopTimer()
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			b.ReportMetric(float64(stats.HeapInuse)/1e6, "MB-heap")
			runtime.KeepAlive(m)
		})
	}
}

// withGroups adds 1,000 groups to a big cluster, and findings about a tenth of them.
func withGroups(s *admin.Snapshot) *admin.Snapshot {
	s.Groups = nil
	for i, t := range s.Topics[:1000] {
		g := admin.Group{ID: fmt.Sprintf("group-%04d", i), State: "Stable", At: s.At}
		for _, p := range t.Partitions {
			g.Partitions = append(g.Partitions, admin.GroupLag{Topic: t.Name, Partition: p.ID, Lag: int64(i), BehindMS: int64(100 * i)})
		}
		g.Sum()
		s.Groups = append(s.Groups, g)
		if i%10 == 0 {
			f := admin.Finding{
				Kind: admin.Behind, Subject: g.ID, Summary: "5 min behind", Evidence: []string{"Its delay grew."}, Since: s.At,
			}
			s.Judgement.Findings = append(s.Judgement.Findings, f)
		}
	}
	return s
}

// BenchmarkOverview measures the first screen with 30,000 partitions and 1,000 groups, in processor time.
func BenchmarkOverview(b *testing.B) {
	s := withGroups(big(uitest.Now))
	open := func() *tui.Model {
		m := tui.New(tui.Config{Theme: themes.Dark})
		m.Update(tea.WindowSizeMsg{Width: 200, Height: 50})
		m.Update(tui.TickMsg(uitest.Now))
		m.Update(tui.SnapshotMsg{Snapshot: s})
		return m
	}
	measure := func(name string, step func(*tui.Model) *tui.Model) {
		b.Run(name, func(b *testing.B) {
			m := open()
			begun := processorTime()
			for b.Loop() {
				step(m).Draw()
			}
			b.ReportMetric(float64((processorTime()-begun).Microseconds())/float64(b.N), "cpu-µs/op")
		})
	}
	measure("first-row", func(*tui.Model) *tui.Model { return open() })
	measure("key", func(m *tui.Model) *tui.Model {
		m.Update(tea.KeyPressMsg{Code: 'j', Text: "j"})
		m.Update(tea.KeyPressMsg{Code: 'k', Text: "k"})
		return m
	})
	measure("switch", func(m *tui.Model) *tui.Model {
		m.Update(tea.KeyPressMsg{Code: '2', Text: "2"})
		m.Draw()
		m.Update(tea.KeyPressMsg{Code: '1', Text: "1"})
		return m
	})
	measure("snapshot", func(m *tui.Model) *tui.Model {
		next := *s
		next.Groups = slices.Clone(s.Groups)
		m.Update(tui.SnapshotMsg{Snapshot: &next})
		return m
	})
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkView is drawing every screen as it is.
func BenchmarkView(b *testing.B) {
	for _, p := range everyScreen {
		b.Run(string(p.Screen), func(b *testing.B) {
			m := bigConsole(string(p.Screen))
			m.GoTo(p)
			b.ReportAllocs()
			for b.Loop() {
				m.Draw()
			}
		})
	}
}

// BenchmarkFilterKinds is the last key of a filter over 100,000 partitions until the new screen is drawn.
func BenchmarkFilterKinds(b *testing.B) {
	s := withTopics(uitest.Now, 16_667)
	for _, place := range []screens.Place{{Screen: "partitions"}, {Screen: "replicas", Arg: "broker-1"}, {Screen: "topics"}} {
		for _, filter := range []string{"topic-0", "size>0", "topic-0 size>0"} {
			b.Run(string(place.Screen)+"/"+filter, func(b *testing.B) {
				m := tui.New(tui.Config{Theme: themes.Dark})
				m.Update(tea.WindowSizeMsg{Width: 120, Height: 40})
				m.Update(tui.TickMsg(uitest.Now))
				m.GoTo(place)
				m.Update(tui.SnapshotMsg{Snapshot: s})
				for _, key := range "/" + filter {
					m.Update(tea.KeyPressMsg{Code: key, Text: string(key)})
				}

				for b.Loop() {
					for _, key := range []tea.KeyPressMsg{{Code: '1', Text: "1"}, {Code: tea.KeyBackspace}} {
						m.Update(key)
						m.Draw()
					}
				}
			})
		}
	}
}
