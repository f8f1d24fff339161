package e2e

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/screens/topics"
	"kdrill/tui/testkit/uitest"
)

func TestTheTabRecordsOpensTheTopicThatWasWrittenLast(t *testing.T) {
	open := func(names ...string) (*topics.Screen, contract.Data) {
		d := contract.Data{Now: uitest.Now, Page: 20, Snapshot: new(admin.Snapshot)}
		for _, name := range names {
			d.Snapshot.Topics = append(d.Snapshot.Topics, &admin.Topic{Name: name})
		}
		s := topics.LastWritten()
		s.Update(d)
		s.Enter()
		return s, d
	}

	names := []string{"a", "b", "_schemas"}
	s, _ := open(names...)
	list := new(inspect.List)
	for i, name := range names {
		list.Rows = append(list.Rows,
			inspect.Row{Value: inspect.LastWrite{Topic: name, At: uitest.Now.Add(time.Duration(i-9) * time.Hour)}})
	}
	got := s.Update(contract.Inspected{Name: "last writes", List: list})
	if want := (contract.Redirect{Screen: contract.RecordsScreen, Arg: "b"}); len(got) != 1 || got[0] != want {
		t.Errorf("got %v, want %v", got, want)
	}

	for _, names := range [][]string{nil, {"_schemas"}} {
		s, d := open(names...)
		if screen := s.View(uitest.Frame(d, 120, 20)); !strings.Contains(screen, "Press n to create") {
			t.Errorf("with the topics %v:\n%s", names, screen)
		}
	}
}

func TestTheTabRecordsReturnsOnlyToTopicsThatStillExist(t *testing.T) {
	for topics, want := range map[string]bool{"orders,payments": true, "deleted,payments": false, "deleted": false} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			c.command("tail " + topics)
			c.keys("1", "5")
			if got := c.screen(); strings.Contains(got, "Records > "+strings.ReplaceAll(topics, ",", ", ")) != want {
				t.Errorf("after %s:\n%s", topics, got)
			}
		})
	}
}
