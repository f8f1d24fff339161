package feed

import (
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/failure"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/recording"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Recording has the earlier moments of the cluster.
type Recording interface {
	// Look returns the last moment at or before a time, or a later or an earlier one if steps is not 0. The error says what to do if
	// there is none.
	Look(at time.Time, steps int) (recording.Past, error)
	recovery.Archive
}

// recorded is a [moment] of the recording.
type recorded struct {
	recording.Past
	isReplay bool // there is no present to return to
}

// showRecorded replaces the data of the screens with those of a recorded moment.
func (f *Feed) showRecorded(past recording.Past, then failure.Failure, isReplay bool) {
	f.holdAt(&recorded{Past: past, isReplay: isReplay})
	d := f.hold.newest
	d.Page, d.Columns = f.data.Page, f.data.Columns
	d.Snapshot, d.Names = past.Snapshot, nil
	d.Status, d.Events, d.Now = past.Status, past.Events, past.At()
	d.IsPast = true
	judge(&d, d.Snapshot, fault.MissingIn(d.Snapshot, d.Status))
	d.Failures = nil
	addFailure(&d, then)
	d.Apps, d.Rates = apps.View{}, map[string][]float64{}
	d.RateTimes = nil
	new(meters).addRates(&d, d.Snapshot)
	why := notNow
	if isReplay {
		why = "this is a recording"
	}
	d.Access = contract.Access{NoFaults: why, NoWrites: why}
	f.data = d
	f.FollowFault()
}

// line shows the moment within the recording, and the recorded faults.
func (p *recorded) line(f *Feed, width int) ui.Line {
	d := &f.data
	word, back := "PAST", "go live"
	if p.isReplay {
		word, back = "RECORDED", ""
	}
	line := ui.Line{}.Gap(1).Add(themes.Warn, word+" ").Strong(d.Moment(p.At()))
	if !p.isReplay {
		line = line.Dim("  " + human.Age(max(0, f.now.Sub(p.At()))) + " ago")
	}
	if p.Damage != "" {
		line = line.Gap(2).Add(themes.Warn, "damaged")
	}
	keys := ui.Line{}.Gap(2).Add(themes.Key, ui.KeyFor("< >")).Dim(" move")
	if back != "" {
		keys = keys.Gap(2).Add(themes.Key, "esc").Dim(" " + back)
	}
	from, to := d.Local(p.From).Format("15:04"), d.Local(p.To).Format("15:04")
	room := width - line.Width() - keys.Width() - len(from) - len(to) - 6
	if room < 10 {
		return append(line, keys...)
	}
	line = line.Gap(2).Dim(from).Gap(1)
	line = append(line, p.bar(room)...)
	return append(line.Gap(1).Dim(to), keys...)
}

// bar draws the time of the recording with its gaps, its faults and the moment.
func (p *recorded) bar(width int) ui.Line {
	cells := ui.NewLane(width, ui.Span{Role: themes.Faint, Text: themes.Works})
	paint := func(from, to time.Time, look ui.Span) {
		cells.Paint(ui.CellOf(from, p.From, p.To, width), ui.CellOf(to, p.From, p.To, width)+1, look)
	}
	for _, gap := range p.Gaps {
		paint(gap.From, gap.To, ui.Span{Role: themes.Dim, Text: "?"})
	}
	for _, at := range p.Faults {
		paint(at, at, ui.Span{Role: themes.Bad, Text: themes.Out})
	}
	paint(p.At(), p.At(), ui.Span{Role: themes.Accent, Text: themes.Pointer})
	return cells.Line()
}
