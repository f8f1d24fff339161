package observe

import (
	"testing"

	"kdrill/admin"
)

// Each of these applications may be a risk until its rhythm is known.
func TestOddApplicationsAreNeverUrgent(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]func(*day){
		"commits every five minutes": func(d *day) {
			d.write(10)
			d.commitEvery(300)
		},
		"commits by size, with a quiet partition": func(d *day) {
			d.end = [3]int64{int64(4 * d.second), int64(d.second / 6), int64(4 * d.second)}
			for i, end := range d.end {
				d.committed[i] = end / 20 * 20
			}
		},
		"commits the last offset of a topic that falls silent": func(d *day) {
			end := int64(2 * min(d.second, 100))
			d.end = [3]int64{end, end, end}
			d.committed = [3]int64{end - 1, end - 1, end - 1}
		},
		"was abandoned": func(d *day) {
			d.members = nil
			d.write(10)
		},
		"commits without members": func(d *day) {
			d.members = nil
			d.write(10)
			d.commitEvery(60)
		},
		"runs for ten seconds every four minutes": func(d *day) {
			d.write(10)
			d.members = nil
			if d.second%240 < 10 {
				d.members = []string{"job:1"}
				d.commitEvery(2)
			}
		},
		"falls behind a large batch": func(d *day) {
			d.end = [3]int64{int64(40 * min(d.second, 200)), 0, 0}
			d.committed[0] = min(d.end[0], int64(15*d.second))
		},
	} {
		d := newDay()
		d.play(700, func(d *day) {
			step(d)
			for i := 0; d.last != nil && i < len(d.last.Judgement.Findings); i++ {
				f := &d.last.Judgement.Findings[i]
				if f.Kind.OfGroup() && (f.Urgent || f.Remedy != "") {
					t.Fatalf("%s, after %d s: %+v", name, d.second, f)
				}
			}
		})
	}
}

func TestAnOutageIsNoRhythmAndOffersNoSkip(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.play(100, healthy)
	for outage := range 2 {
		d.play(90, func(d *day) { d.write(10) })
		if f := d.finding(t, admin.Stuck, "billing"); f.Urgent || !f.Stopped {
			t.Errorf("outage %d, while it may be a long job: %+v", outage, f)
		}
		d.play(230, func(d *day) { d.write(10) })
		if f := d.finding(t, admin.Stuck, "billing"); !f.Urgent || f.Remedy != "" {
			t.Errorf("outage %d: %+v", outage, f)
		}
		d.play(15, healthy)
	}
}

func TestAGroupThatStartsAfterItsRecordsWereDeletedHasLostThem(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.members = nil
	d.play(1, func(d *day) { d.write(5) })
	d.play(30, func(d *day) { d.start = d.end })
	if f := d.finding(t, admin.Losing, "billing"); f.Urgent {
		t.Errorf("the group may be abandoned, but: %+v", f)
	}
	d.play(60, func(d *day) { d.members = []string{"app:1"} })
	if f := d.finding(t, admin.Losing, "billing"); !f.Urgent {
		t.Errorf("with a member: %+v", f)
	}
}
