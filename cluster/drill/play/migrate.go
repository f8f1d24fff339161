package play

import (
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/stored"
)

var runMigrations = []stored.Migration[Run]{
	{To: 12, Apply: (*Run).hideSecrets},
	{To: 12, Apply: (*Run).migrateTimelines},
	{To: 12, Apply: (*Run).markUserPrograms},
	{To: 12, Apply: (*Run).tellStories},
}

func (r *Run) hideSecrets() {
	for i := range r.Findings {
		r.Findings[i].HideSecrets()
	}
}

func (r *Run) migrateTimelines() {
	for _, c := range r.Cases {
		for i := range c.Timeline {
			stored.Migrate(r.Format, (*cluster.Event)(&c.Timeline[i]), cluster.EventMigrations...)
		}
	}
}

// markUserPrograms marks the programs of a case without clients of kdrill, which are all the user's.
func (r *Run) markUserPrograms() {
	for _, c := range r.Cases {
		if c.Measured == nil {
			continue
		}
		for i := range c.Programs {
			c.Programs[i].User = c.Programs[i].User || c.NoWriter && c.NoGroup
		}
	}
}

// tellStories gives each case of a run the records that its timeline shows, unless it has some.
func (r *Run) tellStories() {
	for i := range r.Cases {
		c := &r.Cases[i]
		if !c.Story.IsZero() {
			continue
		}

		c.Story = recovery.Between(recovery.FromEvents(c.Timeline), time.Time{}, time.Time{})
		left := c.Answers // a case may repeat a fault
		for n := range c.Story.Records {
			record := &c.Story.Records[n]
			if at := slices.IndexFunc(left, func(a Answer) bool { return a.Fault == record.What() }); at >= 0 {
				record.Saved, left = left[at].Text, left[at+1:]
			}
		}
	}
}
