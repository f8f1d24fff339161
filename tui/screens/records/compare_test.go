package records

import (
	"strings"
	"testing"
	"time"

	"kdrill/tui/widgets/ui"
)

func TestTheOlderOfTwoRecordsComesFirst(t *testing.T) {
	// The first record has the lower position, but the later time.
	for name, test := range map[string]struct {
		topic     string
		partition int32
		want      string
	}{
		"one partition":  {"a", 0, "- a/0 offset 0"},
		"two partitions": {"a", 1, "- a/1 offset 1"},
		"two topics":     {"b", 0, "- b/0 offset 1"},
	} {
		s := entered("a,b")
		b := newestOf(s, "one", "two")
		b.Records[0].Time = noon.Add(time.Hour)
		b.Records[1].Topic, b.Records[1].Partition, b.Records[1].Offset = test.topic, test.partition, 1
		s.Update(b)
		press(t, s, "ctrl+a")
		if got := requestOf(s, "=").(ui.Ask).Overlay.(*ui.Pager).Copy; !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got\n%swant %q first", name, got, test.want)
		}
	}
}
