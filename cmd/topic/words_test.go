package topic

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/cmd/cli"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/topics"
)

// The command and the console show a topic in the same words.
func TestTopicsHaveSameWordsInConsole(t *testing.T) {
	led := admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, End: 1_234_567, Size: 20_200_000}
	unread := led
	unread.End, unread.Size = -1, -1
	all := []*admin.Topic{
		{Name: "orders", MinISR: 1, Partitions: []admin.Partition{led, led}},
		{Name: "unread", Partitions: []admin.Partition{led, unread}},
		{Name: "empty", MinISR: 2, Partitions: []admin.Partition{{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}}},
	}
	var printed bytes.Buffer
	list := newTopicList()
	if err := list.Print(&cli.Streams{Out: &printed}, list.rowsOf(&admin.Snapshot{Topics: all}, cli.Patterns{}), nil); err != nil {
		t.Fatal(err)
	}
	screen := topics.New()
	data := contract.Data{Snapshot: &admin.Snapshot{Topics: all}}
	screen.Update(data)
	drawn := ansi.Strip(screen.View(contract.Frame{Data: data, Theme: themes.New(themes.Plain), Width: 130, Height: 10}))
	for _, topic := range all {
		shell, console := cells(t, printed.String(), topic.Name), cells(t, drawn, topic.Name)
		for _, value := range shell[:6] { // name, partitions, replicas, min ISR, records, size
			if i := slices.Index(console, value); i >= 0 {
				console = console[i+1:]
				continue
			}
			t.Errorf("%s: the command prints %q, the console %q", topic.Name, shell[:6], cells(t, drawn, topic.Name))
			break
		}
	}
}

// cells returns the values of the row that starts with name.
func cells(t *testing.T, table, name string) []string {
	t.Helper()
	for line := range strings.Lines(table) {
		line = strings.Trim(line, "┃> \n")
		if strings.HasPrefix(line, name) {
			return regexp.MustCompile(` {2,}`).Split(line, -1)
		}
	}
	t.Fatalf("no row %s in\n%s", name, table)
	return nil
}
