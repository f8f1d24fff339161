package operate

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/internal/glob"
	"kdrill/internal/userfile"
)

// A file of offsets is one of Apache's kafka-consumer-groups (CsvUtils): a row is GROUP,TOPIC,PARTITION,OFFSET. If the command names a
// single group, that tool writes rows without the group, and reads both forms.
//
// Apache's tool fails on a negative offset, a fifth column and a comment, but it ignores the rows of other groups. So further facts are in
// rows whose group has one of these prefixes. A missing row cannot stand for a missing offset, because a user may have left it out.
const (
	noOffsetPrefix = "#no-offset "   // the group had no offset in this partition
	sharePrefix    = "#share-group " // the group is a share group
)

// noOffset is the position of a group in a partition without a commit.
const noOffset = -1

// SavedOffsets has the contents of a file, by group.
type SavedOffsets map[string]*savedGroup

type savedGroup struct {
	offsets map[admin.TopicPartition]int64
	isShare bool
	isNamed bool // its rows have its name, as in each export of kdrill
}

// ParseOffsets reads a file, also as a spreadsheet saves it. groups are those of the command line.
func ParseOffsets(name string, data []byte, groups []string) (SavedOffsets, error) {
	text, err := userfile.Decode(name, data)
	if err != nil {
		return nil, err
	}
	lines, rows := bytes.Split(text, []byte("\n")), readRows(text, findSeparator(text))

	saved := SavedOffsets{}
	for {
		row, err := rows.Read()
		switch {
		case errors.Is(err, io.EOF) && len(saved.Groups(nil)) == 0:
			return nil, fmt.Errorf("%s has no offsets: write rows such as orders,0,1200", name)
		case errors.Is(err, io.EOF):
			return saved, saved.checkSpaces(name, groups)
		case err != nil:
			return nil, fmt.Errorf("%s: %w", name, err)
		}

		// Only quotes make the spaces around a group, or a # before it, a part of its name.
		line, _ := rows.FieldPos(0)
		isLiteral := bytes.HasPrefix(lines[line-1], []byte(`"`)) || slices.Contains(groups, row[0])
		if err := saved.read(row, isLiteral, groups); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, line, err)
		}
	}
}

// read takes a row. isLiteral means that its first column is in quotes, or is a group of the command line.
func (saved SavedOffsets) read(row []string, isLiteral bool, groups []string) error {
	if !isLiteral {
		row[0] = strings.TrimSpace(row[0])
	}
	switch row = withoutEmptyEnd(row); {
	case isLiteral, len(row) == 0, !isComment(row[0]):
		return saved.add(row, groups)
	case len(row) == 4 && len(groups) == 0: // a pattern would create the group #billing from a row that the user has turned off
		return errors.New("the row begins with #: remove it, or, if that is the name of a group, put the name in quotes")
	}
	return nil
}

func isComment(label string) bool {
	return strings.HasPrefix(label, "#") && !strings.HasPrefix(label, noOffsetPrefix) && !strings.HasPrefix(label, sharePrefix)
}

func readRows(text []byte, separator rune) *csv.Reader {
	rows := csv.NewReader(bytes.NewReader(text))
	rows.Comma, rows.FieldsPerRecord = separator, -1
	return rows
}

// findSeparator returns the first one that gives the first row enough columns.
func findSeparator(text []byte) rune {
	for _, separator := range ",;\t" {
		if first, _ := readRows(bytes.TrimLeft(text, " \r\n"), separator).Read(); len(first) >= 3 {
			return separator
		}
	}
	return ','
}

func withoutEmptyEnd(row []string) []string {
	for len(row) > 0 && strings.TrimSpace(row[len(row)-1]) == "" {
		row = row[:len(row)-1]
	}
	return row
}

// checkSpaces refuses "billing " beside the wanted group billing. A spreadsheet may have put a stray space in quotes.
func (saved SavedOffsets) checkSpaces(file string, wanted []string) error {
	for group := range saved {
		if meant := strings.TrimSpace(group); !slices.Contains(wanted, group) && slices.Contains(wanted, meant) {
			return fmt.Errorf("%s has rows of the group %q: remove the spaces if they belong to %s, or else these rows", file, group, meant)
		}
	}
	return nil
}

func (saved SavedOffsets) add(row, groups []string) error {
	const form = "write TOPIC,PARTITION,OFFSET or GROUP,TOPIC,PARTITION,OFFSET, such as orders,0,1200"
	isNamed := len(row) == 4
	switch {
	case len(row) == 0:
		return nil
	case len(row) == 3 && len(groups) != 1:
		return errors.New("the row names no group: name exactly one group, without a pattern")
	case len(row) == 3:
		row = slices.Insert(row, 0, groups[0])
	case len(row) > 4:
		return fmt.Errorf("the row has %d columns: remove those after the offset", len(row))
	case !isNamed:
		return errors.New("the row has fewer than 3 columns between commas, semicolons or tabs: " + form)
	}

	topic, number := strings.TrimSpace(row[1]), strings.TrimSpace(row[2])
	if isHeader := strings.EqualFold(number, "partition"); isHeader && len(saved) == 0 {
		return nil
	}
	partition, wrongPartition := strconv.ParseUint(number, 10, 31)
	offset, wrongOffset := strconv.ParseUint(strings.TrimSpace(row[3]), 10, 63)
	switch {
	case topic == "" || glob.HasWildcard(topic):
		return fmt.Errorf("%q is no topic: %s", topic, form)
	case wrongPartition != nil:
		return fmt.Errorf("%q is no partition: %s", number, form)
	case wrongOffset != nil:
		return fmt.Errorf("%q is no offset: %s", row[3], form)
	}
	return saved.set(row[0], admin.TopicPartition{Topic: topic, Partition: int32(partition)}, int64(offset), isNamed)
}

func (saved SavedOffsets) set(label string, at admin.TopicPartition, offset int64, isNamed bool) error {
	name, isShare := strings.CutPrefix(label, sharePrefix)
	name, lacksOffset := strings.CutPrefix(name, noOffsetPrefix)
	if saved[name] == nil {
		saved[name] = &savedGroup{offsets: map[admin.TopicPartition]int64{}}
	}
	g := saved[name]
	g.isNamed = g.isNamed || isNamed

	if isShare {
		g.isShare = true
		return nil
	}
	if lacksOffset {
		offset = noOffset
	}
	if earlier, isRepeated := g.offsets[at]; isRepeated && earlier != offset {
		return fmt.Errorf("an earlier row has another offset for %s: keep one of them", at)
	}
	g.offsets[at] = offset
	return nil
}

// Target returns the position that restores the offsets. file is their source.
func (saved SavedOffsets) Target(file string) Target {
	return Target{Option: FromFile, Value: file, saved: saved}
}

// of returns the part of a group, which is empty if the file lacks the group.
func (saved SavedOffsets) of(group string) savedGroup {
	if g := saved[group]; g != nil {
		return *g
	}
	return savedGroup{}
}

// Has reports whether the file has offsets of a group.
func (saved SavedOffsets) Has(group string) bool { return len(saved.of(group).offsets) > 0 }

// Groups returns the groups with offsets in some places. Without places, it returns all.
func (saved SavedOffsets) Groups(in []Place) []string {
	isWanted := func(at admin.TopicPartition) bool { return len(in) == 0 || AnyHas(in, at) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(saved)), func(group string) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(saved[group].offsets)), isWanted)
	})
}

// Topics returns the topics in which some groups have offsets.
func (saved SavedOffsets) Topics(groups []string) (topics []string) {
	for _, group := range groups {
		for at := range saved.of(group).offsets {
			topics = append(topics, at.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// KeepTopics removes the offsets in all other topics. topics must be sorted.
func (saved SavedOffsets) KeepTopics(topics []string) {
	for _, g := range saved {
		maps.DeleteFunc(g.offsets, func(at admin.TopicPartition, _ int64) bool {
			_, isKept := slices.BinarySearch(topics, at.Topic)
			return !isKept
		})
	}
}
