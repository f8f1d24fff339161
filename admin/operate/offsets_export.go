package operate

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
)

// ExportOffsets returns a file with the offsets that a reset would commit. Without a target, these are the committed ones. It changes
// nothing, so the groups may have members. omitted says why the file may lack offsets.
func ExportOffsets(ctx context.Context, c *kclient.Client, o ResetOffsets) (file string, omitted []listing.Omission, err error) {
	s, err := readMembers(ctx, c, o.interest())
	if err != nil {
		return "", nil, err
	}
	if _, err := placesIn(s, o.Only); err != nil { // a named topic may be mistyped, or hidden by access rules
		return "", nil, err
	}
	o.isExport = true

	var rows strings.Builder
	for _, group := range o.Groups {
		moves, err := o.exported(s, group)
		if err != nil {
			return "", nil, err
		}
		if harm := o.warnOfFuture(s, map[string][]move{group: moves}); harm.Text != "" { // the restore could no longer notice it
			return "", nil, errors.New(harm.Text + " " + harm.Detail + " To export the ends, use --to-latest")
		}
		for _, m := range moves {
			writeRow(&rows, group, m)
		}
		if len(moves) > 0 && o.isShare(s, group) {
			writeRow(&rows, sharePrefix+group, move{TopicPartition: moves[0].TopicPartition})
		}
	}

	if o.mayMissOffsets(s) {
		omitted = listing.OmittedOffsets(s)
		omitted[0].Reason += "; to export only some topics, name each one with --topic"
	}
	if rows.Len() == 0 {
		return "", omitted, errors.New("there are no committed offsets to export: kdrill group describe shows the offsets of a group")
	}
	return rows.String(), omitted, nil
}

// writeRow puts a name in quotes if it ends with a space, or would look like a comment. encoding/csv does neither.
func writeRow(rows *strings.Builder, group string, m move) {
	if m.to == noOffset {
		group, m.to = noOffsetPrefix+group, 0
	}
	if strings.ContainsAny(group, ",;\"\t\r\n") || isComment(group) || group != strings.TrimSpace(group) {
		group = `"` + strings.ReplaceAll(group, `"`, `""`) + `"`
	}
	fmt.Fprintf(rows, "%s,%s,%d,%d\n", group, m.Topic, m.Partition, m.to)
}

// exported also returns the partitions without an offset, in each topic in which the group has one.
func (o ResetOffsets) exported(s *admin.Snapshot, group string) (moves []move, err error) {
	if o.To.Option != "" {
		return o.targets(s, group)
	}
	g, err := known(s, group)
	if err != nil {
		return nil, err
	}

	for rows := range g.ByTopic {
		committed := map[int32]int64{}
		for _, p := range rows {
			if p.Counts() {
				committed[p.Partition] = p.Committed
			}
		}
		if t, exists := s.Topic(rows[0].Topic); exists && len(committed) > 0 {
			moves = append(moves, o.exportedIn(t, committed)...)
		}
	}
	return moves, nil
}

func (o ResetOffsets) exportedIn(t *admin.Topic, committed map[int32]int64) (moves []move) {
	for i := range t.Partitions {
		m := move{TopicPartition: admin.TopicPartition{Topic: t.Name, Partition: t.Partitions[i].ID}, to: noOffset}
		if offset, isCommitted := committed[m.Partition]; isCommitted {
			m.to = offset
		}
		if len(o.Only) == 0 || AnyHas(o.Only, m.TopicPartition) {
			moves = append(moves, m)
		}
	}
	return moves
}
