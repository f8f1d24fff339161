package play

import (
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/stored"
)

var runMigrations = []stored.Migration[Run]{
	{To: 12, Apply: (*Run).hideSecrets},
	{To: 12, Apply: (*Run).migrateTimelines},
	{To: 12, Apply: (*Run).markUserPrograms},
	{To: 13, Apply: (*Run).migrateStories},
}

func (r *Run) hideSecrets() {
	for i := range r.Findings {
		r.Findings[i].HideSecrets()
	}
}

func (r *Run) migrateTimelines() {
	for _, c := range r.Cases {
		for i := range c.Timeline {
			stored.Migrate(r.Format, &c.Timeline[i], cluster.EventMigrations...)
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

func (r *Run) migrateStories() {
	for i := range r.Cases {
		c := &r.Cases[i]
		c.Failure, c.Story = recovery.FromStory(c.Story), nil
	}
}
