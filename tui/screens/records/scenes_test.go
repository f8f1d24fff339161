package records

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// entered returns a screen that has requested its first records.
func entered(name string) *Screen {
	s := New(name)
	s.Update(contract.Data{Now: noon, Page: 20, Location: time.UTC})
	s.Enter()
	return s
}

// step is something that the user or a tail does.
type step func(*testing.T, *Screen)

// story is the name of a screen, and what happens after the user has opened it.
type story struct {
	name  string
	steps []step
}

func after(name string, steps ...step) story { return story{name, steps} }

func (story story) play(t *testing.T) *Screen {
	s := entered(story.name)
	for _, step := range story.steps {
		step(t, s)
	}
	return s
}

// deliver sends the values as the newest records. change may be nil.
func deliver(change func(*contract.Batch), values ...string) step {
	return func(_ *testing.T, s *Screen) {
		b := newestOf(s, values...)
		b.To = records.Place{0: int64(len(values))}
		for i := range b.Records {
			if s.session.Topic != "" {
				b.Records[i].Topic, b.Records[i].Offset = s.session.Topic, int64(i)
			}
		}
		if change != nil {
			change(&b)
		}
		s.Update(b)
	}
}

func found(values ...string) step { return deliver(nil, values...) }

// foundSoFar is a search that has read half of the records, and one of two topics.
func foundSoFar(values ...string) step {
	return deliver(func(b *contract.Batch) {
		b.Live, b.Searched, b.Of, b.Topics, b.TopicsRead = false, 50, 100, 2, 1
	}, values...)
}

// foundNewest leaves older records unread.
func foundNewest(values ...string) step {
	return deliver(func(b *contract.Batch) { b.Begins = false }, values...)
}

// foundOne delivers a record after a change.
func foundOne(change func(*records.Record)) step {
	return deliver(func(b *contract.Batch) { change(&b.Records[0]) }, "one")
}

func pressed(key string) step { return func(t *testing.T, s *Screen) { press(t, s, key) } }
func typed(text string) step  { return func(_ *testing.T, s *Screen) { s.SetFilter(text) } }
func sent(msg any) step       { return func(_ *testing.T, s *Screen) { s.Update(msg) } }

func searchedFor(text string) step { return func(_ *testing.T, s *Screen) { s.searchFor(text) } }

func searchedBetween(since, until string) step {
	return func(t *testing.T, s *Screen) {
		if err := s.SetRange(since, until); err != nil {
			t.Fatal(err)
		}
		s.Search()
	}
}

func leaves(_ *testing.T, s *Screen)   { s.Leave() }
func tailEnds(_ *testing.T, s *Screen) { s.Update(contract.Batch{Name: s.session.Name, Ended: true}) }

func tailFails(_ *testing.T, s *Screen) {
	s.Update(contract.Batch{Name: s.session.Name, Ended: true, Err: errors.New("no leader")})
}

// describeRequests names the requests. A tail that continues somewhere has its offsets.
func describeRequests(requests []ui.Request) string {
	var all []string
	for _, request := range requests {
		tail, isTail := request.(contract.Tail)
		_, name, _ := strings.Cut(fmt.Sprintf("%T", request), ".")
		if isTail && tail.Spec.Start.Kind == records.StartPlace {
			name += fmt.Sprint(" ", map[int32]int64(tail.Spec.Start.Place))
		}
		all = append(all, strings.ToLower(name))
	}
	return strings.Join(all, ", ")
}

// expectTexts checks that a screen has some texts, and none of those after a "!".
func expectTexts(t *testing.T, name, screen string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if part, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(screen, part) == isUnwanted {
			t.Errorf("%s: want %q in\n%s", name, text, screen)
		}
	}
}
