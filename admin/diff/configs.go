package diff

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/phrases"
)

// diffConfigs adds the changes that were observed after prev.
func diffConfigs(prev, next *admin.Snapshot, add func(admin.Event)) {
	for _, c := range next.ConfigChanges {
		if c.At.Before(prev.At) || slices.Contains(prev.ConfigChanges, c) {
			continue
		}
		before, after := phrases.ChangedValues(c)
		add(admin.Event{At: c.At, Subject: c.Name, Detail: admin.Noted{Kind: admin.KindConfig, Old: before, New: after, Note: c.Config}})
	}
}
