package wording

import (
	"strconv"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/tui/widgets/ui"
)

// RecordAt selects the first committed record from a position on.
func RecordAt(at admin.Position) records.Spec {
	return records.Spec{
		Topic: at.Topic, Partitions: []int32{at.Partition}, Start: records.Start{Kind: records.StartOffset, Offset: at.Offset},
		Max: 1, Partial: true, Committed: true,
	}
}

// RecordLine returns the offset, the key and the beginning of the value of a record.
func RecordLine(r *records.Record) ui.Line {
	const mostKey, mostValue = 80, 600
	shown := func(as records.Decoded, data []byte, cells int) string {
		return ui.Cut(ui.Clean(as.HeadText(data, 8*cells)), cells, true)
	}
	value := shown(r.ValueAs, r.Value, mostValue)
	if r.Value == nil {
		value = "(a tombstone)"
	}
	line := ui.Line{}.Dim("offset " + strconv.FormatInt(r.Offset, 10) + "  ")
	return line.Strong(shown(r.KeyAs, r.Key, mostKey)).Gap(2).Text(value)
}
