package operate

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/userfile"
)

// SavedOffsets has offsets by group. Their files are those of Apache's kafka-consumer-groups (CsvUtils): a row is GROUP,TOPIC,PARTITION,
// OFFSET. If the command names a single group, that tool writes rows without the group, and reads both forms.
type SavedOffsets map[string]map[admin.TopicPartition]int64

// ParseOffsets reads a file, also as a spreadsheet saves it. groups are those of the command line.
func ParseOffsets(name string, data []byte, groups []string) (SavedOffsets, error) {
	text, err := userfile.Decode(name, data)
	if err != nil {
		return nil, err
	}
	rows := csv.NewReader(bytes.NewReader(text))
	rows.FieldsPerRecord = -1
	if !bytes.Contains(text, []byte(",")) {
		rows.Comma = ';'
	}

	saved := SavedOffsets{}
	for {
		row, err := rows.Read()
		switch {
		case errors.Is(err, io.EOF) && len(saved) == 0:
			return nil, fmt.Errorf("%s has no offsets: write rows such as orders,0,1200", name)
		case errors.Is(err, io.EOF):
			return saved, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", name, err)
		case strings.TrimSpace(strings.Join(row, "")) == "":
			continue
		}
		if err := saved.add(row, groups); err != nil {
			line, _ := rows.FieldPos(0)
			return nil, fmt.Errorf("%s:%d: %w", name, line, err)
		}
	}
}

func (saved SavedOffsets) add(row, groups []string) error {
	const form = "write TOPIC,PARTITION,OFFSET or GROUP,TOPIC,PARTITION,OFFSET, such as orders,0,1200"
	switch {
	case len(row) == 3 && len(groups) != 1:
		return errors.New("the row names no group: name exactly one group, without a pattern")
	case len(row) == 3:
		row = slices.Insert(row, 0, groups[0])
	case len(row) != 4:
		return errors.New(form)
	}
	group, topic, number := row[0], strings.TrimSpace(row[1]), strings.TrimSpace(row[2])
	if isHeader := strings.EqualFold(number, "partition"); isHeader && len(saved) == 0 {
		return nil
	}
	partition, err := strconv.ParseUint(number, 10, 31)
	offset, wrong := strconv.ParseUint(strings.TrimSpace(row[3]), 10, 63)
	if err != nil || wrong != nil || topic == "" {
		return errors.New(form)
	}

	at := admin.TopicPartition{Topic: topic, Partition: int32(partition)}
	if earlier, isRepeated := saved[group][at]; isRepeated && earlier != int64(offset) {
		return fmt.Errorf("an earlier row has another offset for %s: keep one of them", at)
	}
	if saved[group] == nil {
		saved[group] = map[admin.TopicPartition]int64{}
	}
	saved[group][at] = int64(offset)
	return nil
}

// Target returns the position that restores the offsets. file is their source.
func (saved SavedOffsets) Target(file string) Target {
	return Target{Option: FromFile, Value: file, saved: saved}
}

// Has reports whether the file has offsets of a group.
func (saved SavedOffsets) Has(group string) bool { return saved[group] != nil }

// Groups returns the groups with offsets in some places. Without places, it returns all.
func (saved SavedOffsets) Groups(in []Place) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(saved)), func(group string) bool {
		isWanted := func(at admin.TopicPartition) bool { return AnyHas(in, at) }
		return len(in) > 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(saved[group])), isWanted)
	})
}

// ExportOffsets returns the rows of a file with the offsets that a reset would commit. Without a target, these are the committed ones.
// It changes nothing, so the groups may have members.
func ExportOffsets(ctx context.Context, c *kclient.Client, o ResetOffsets) (rows [][]string, err error) {
	s, err := readMembers(ctx, c, o.Interest())
	if err != nil {
		return nil, err
	}
	o.isExport = true
	for _, group := range o.Groups {
		moves, err := o.exported(s, group)
		if err != nil {
			return nil, err
		}
		for _, m := range moves {
			rows = append(rows, []string{group, m.Topic, strconv.Itoa(int(m.Partition)), strconv.FormatInt(m.to, 10)})
		}
	}
	if len(rows) == 0 {
		return nil, errors.New("there are no committed offsets to export: kdrill group describe shows the offsets of a group")
	}
	return rows, nil
}

func (o ResetOffsets) exported(s *admin.Snapshot, group string) (moves []move, err error) {
	if o.To.Option != "" {
		return o.targets(s, group)
	}
	g, err := known(s, group)
	if err != nil {
		return nil, err
	}
	for _, p := range g.Partitions {
		isWanted := len(o.Only) == 0 || slices.ContainsFunc(o.Only, func(place Place) bool { return place.has(p.Topic, p.Partition) })
		if isWanted && p.Committed >= 0 && !p.Gone {
			moves = append(moves, move{TopicPartition: p.At(), to: p.Committed})
		}
	}
	return moves, nil
}
