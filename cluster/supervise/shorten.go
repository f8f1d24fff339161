package supervise

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// retention decides how much of a timeline is kept.
type retention struct {
	age   time.Duration // older events are removed
	least int64         // bytes that are kept regardless of their age
	most  int64         // bytes that are kept at most
}

// usualRetention covers the recording, whose oldest file begins up to 25 hours ago. A quiet cluster keeps its faults much longer.
var usualRetention = retention{age: 25 * time.Hour, least: 4 << 20, most: 32 << 20}

// excessShare limits the work: a timeline is copied only to remove this share of it, and checked only after it has grown by that.
const excessShare = 8

// mostCarried is the number of events that stay of a fault which is still open when its events are removed.
const mostCarried = 1000

// cut is the place at which a timeline is shortened.
type cut struct {
	offset int64     // of the first line that stays
	number int       // of that line
	at     time.Time // of the last line before it
}

// findCut returns the first line that must stay in a timeline of the given size.
func (r retention) findCut(path string, size int64, now time.Time) (cut, error) {
	lines := cluster.NewTimelineReader(path, 0)
	defer lines.Close()
	var c cut
	for {
		line, err := lines.NextLine()
		if errors.Is(err, io.EOF) {
			return c, nil
		}
		if err != nil {
			return cut{}, err
		}
		at := line.Time()
		isRecent := at.After(now.Add(-r.age))
		fits := size-c.offset <= r.most
		if size-lines.Offset() < r.least || isRecent && fits {
			return c, nil
		}
		c = cut{offset: lines.Offset(), number: lines.Number(), at: at}
	}
}

// shorten removes old events if there are enough of them. The file is replaced at once, and readers continue in the new one. After an
// error, the timeline is unchanged.
func (t *timeline) shorten(now time.Time) error {
	t.checkedSize = t.size
	if t.size <= t.retention.least {
		return nil
	}
	c, err := t.retention.findCut(t.path, t.size, now)
	if err != nil || c.offset < t.size/excessShare {
		return err
	}
	beginning, err := summarize(t.path, c)
	if err != nil {
		return err
	}
	draft, err := os.OpenFile(t.path+".tmp", os.O_CREATE|os.O_TRUNC|os.O_APPEND|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	size, err := io.Copy(draft, io.MultiReader(bytes.NewReader(beginning), io.NewSectionReader(t.file, c.offset, t.size-c.offset)))
	if err == nil {
		err = os.Rename(draft.Name(), t.path)
	}
	if err != nil {
		return errors.Join(err, draft.Close(), os.Remove(draft.Name()))
	}
	replaced := t.file
	t.file = draft
	t.size = size
	t.checkedSize = size
	return replaced.Close()
}

// summarize returns the lines that replace those before a cut: a head, and the first events of the faults that are open there.
func summarize(path string, c cut) ([]byte, error) {
	faults, carried, err := readOpenFaults(path, c.offset)
	if err != nil {
		return nil, err
	}
	notice := admin.Event{At: c.at, Subject: admin.EventsMissed, Detail: admin.ReachChanged{Text: "older ones were removed"}}
	head := cluster.TimelineHead{EventJSON: notice.JSON(), Number: c.number - 1, Faults: faults}
	var rest bytes.Buffer
	if len(carried) > 0 {
		head.At = carried[0].line.Time()
		head.Number -= len(carried) + 1
		for _, one := range carried {
			rest.Write(one.line)
		}
		// Reports of these faults then know that they are incomplete.
		notice.Detail = admin.ReachChanged{Text: "some were removed because of their age"}
		if err := json.NewEncoder(&rest).Encode(notice); err != nil {
			return nil, err
		}
	}
	first, err := json.Marshal(head)
	return slices.Concat(first, []byte("\n"), rest.Bytes()), err
}

type numberedLine struct {
	number int
	line   cluster.EventLine
}

// readOpenFaults returns the number of faults before an offset, and the first lines of those that are open there.
func readOpenFaults(path string, until int64) (faults int, carried []numberedLine, err error) {
	lines := cluster.NewTimelineReader(path, 0)
	defer lines.Close()
	var state faultState
	byFault := map[string][]numberedLine{}
	hasRoom := false // lines are parsed only while a fault collects them
	for lines.Offset() < until {
		line, err := lines.NextLine()
		if err != nil {
			return 0, nil, err
		}
		if !hasRoom && !line.MayBe(faultKinds...) {
			continue
		}
		e, err := line.Event()
		if err != nil {
			return 0, nil, err
		}
		state.track(e)
		if len(byFault[e.Fault]) < mostCarried {
			byFault[e.Fault] = append(byFault[e.Fault], numberedLine{lines.Number(), slices.Clone(line)})
		}
		maps.DeleteFunc(byFault, func(id string, _ []numberedLine) bool { return !state.isOpen(id) })
		hasRoom = slices.ContainsFunc(state.faults, func(f openFault) bool { return len(byFault[f.Fault]) < mostCarried })
	}
	carried = slices.Concat(slices.Collect(maps.Values(byFault))...)
	slices.SortFunc(carried, func(a, b numberedLine) int { return a.number - b.number })
	return max(state.count, lines.Head().Faults), carried, nil
}
