package topic

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/diff"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/cmd/cli"
	"kdrill/internal/sleep"
)

// addLastWrites returns why some are unknown. The filter reports these topics.
func addLastWrites(ctx context.Context, a *cli.App, client *kclient.Client, rows []*columns.Topic) (why []listing.Omission) {
	list, err := inspect.LastWrites{Growth: a.RecordedGrowth(ctx)}.Read(ctx, client)
	if err != nil {
		list = &inspect.List{Notes: []string{"the last writes are unknown: " + kclient.Reason(err)}}
	}
	for _, found := range list.Rows {
		byName := func(row *columns.Topic, name string) int { return admin.ByName(row.Topic, name) }
		if i, isListed := slices.BinarySearchFunc(rows, found.ID, byName); isListed {
			rows[i].Use.NoteWrite(found.Value.(inspect.LastWrite).At, time.Now())
		}
	}
	for _, note := range list.Notes {
		why = append(why, listing.Omission{Subject: listing.Offsets, Reason: note, IsMinor: true})
	}
	return why
}

// watchTime is the least time between two readings of the ends. A writer with one record a second cannot hide in it.
const watchTime = 2 * time.Second

// watchEnds finds the topics that are being filled with old records, as in a restore. Kafka does not report when a record arrived, so
// only a second reading shows them. It reads just the topics that the filter would treat differently if they were written now.
func (l *topicList) watchEnds(ctx context.Context, c *kclient.Client, first *admin.Snapshot, rows []*columns.Topic) []listing.Omission {
	var watched []*columns.Topic
	var names []string
	for _, row := range rows {
		written := *row
		written.Use.NoteWrite(first.At, first.At)
		if row.Use.HasRecords && l.Match(&written) != l.Match(row) {
			watched, names = append(watched, row), append(names, row.Name)
		}
	}
	if len(watched) == 0 {
		return nil
	}

	_ = sleep.For(ctx, time.Until(first.At.Add(watchTime))) // after an interrupt, the reading fails
	second, err := observe.Once(ctx, c, interests.Interest{Only: names, Optional: names, Offsets: names})
	if err != nil {
		for _, row := range watched {
			row.Use.IsWriteKnown = false
		}
		return listing.Minor(listing.Omission{Subject: listing.Offsets, Reason: "the last writes are unknown: " + kclient.Reason(err)})
	}

	growth := diff.Growth{}
	growth.Note(first, second, second.At)
	for _, row := range watched {
		switch now, exists := second.Topic(row.Name); {
		case growth.Has(row.Name):
			row.Use.NoteWrite(second.At, second.At)
		case !exists || now.Totals().Records < 0 || row.Totals().Records < 0:
			row.Use.IsWriteKnown = false
		}
	}
	return nil
}
