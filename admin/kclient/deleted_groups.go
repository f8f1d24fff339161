package kclient

import (
	"context"
	"maps"
	"time"
)

// deletionNotes has the groups that this user's kdrill has deleted or reset, so that their lost offsets cause no finding.
type deletionNotes struct {
	Groups map[string]time.Time `json:"groups,omitempty"`
	// Resets has the times at which offsets were reset or deleted, by group, the oldest first.
	Resets map[string][]time.Time `json:"resets,omitempty"`
}

// deletionsKept is as long as a stored reading, which may still have the group.
const deletionsKept = 8 * 24 * time.Hour

// NoteDeletedGroups remembers that kdrill has deleted groups. If that fails, their deletion is reported like any other.
func (c *Client) NoteDeletedGroups(ctx context.Context, names ...string) {
	if len(names) == 0 {
		return
	}
	v, err := c.view(ctx)
	if err != nil {
		return
	}
	_ = v.deletions.Update(func(notes *deletionNotes) {
		maps.DeleteFunc(notes.Groups, func(_ string, at time.Time) bool { return time.Since(at) > deletionsKept })
		if notes.Groups == nil {
			notes.Groups = map[string]time.Time{}
		}
		for _, name := range names {
			notes.Groups[name] = time.Now()
		}
	})
}

// DeletedGroups returns when kdrill has deleted groups, by name. It sends no request.
func (c *Client) DeletedGroups() map[string]time.Time {
	v := c.cluster.Load()
	if v == nil {
		return nil
	}
	return v.deletions.Load().Groups
}

// NoteReset remembers that kdrill is about to reset or delete offsets of groups. It precedes the request, because an observer may
// see the result at once. If it fails, the change is reported like any other.
func (c *Client) NoteReset(ctx context.Context, groups ...string) {
	const maxResets = 20
	v, err := c.view(ctx)
	if err != nil {
		return
	}
	_ = v.deletions.Update(func(notes *deletionNotes) {
		maps.DeleteFunc(notes.Resets, func(_ string, all []time.Time) bool {
			return len(all) == 0 || time.Since(all[len(all)-1]) > deletionsKept
		})
		if notes.Resets == nil {
			notes.Resets = map[string][]time.Time{}
		}
		for _, group := range groups {
			earlier := notes.Resets[group]
			notes.Resets[group] = append(earlier[max(0, len(earlier)+1-maxResets):], time.Now())
		}
	})
}

// ResetTimes returns when kdrill has reset or deleted offsets of a group. It sends no request.
func (c *Client) ResetTimes(group string) []time.Time {
	v := c.cluster.Load()
	if v == nil {
		return nil
	}
	return v.deletions.Load().Resets[group]
}
