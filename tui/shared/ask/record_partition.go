package ask

import (
	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/tui/parts"
	"kdrill/tui/widgets/ui"
)

// NewRecordIn is [NewRecord] with a preselected partition.
func NewRecordIn(d parts.Data, at admin.TopicPartition) []ui.Request {
	return Record(d, "Produce one record into "+at.String(), operate.Produce{Topic: at.Topic, Partition: &at.Partition}, sendAtOnce)
}
