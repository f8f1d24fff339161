package ask

import (
	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// NewRecordIn is [NewRecord] with a preselected partition.
func NewRecordIn(d contract.Data, at admin.TopicPartition) []ui.Request {
	return Record(d, "Produce one record into "+at.String(), operate.Produce{Topic: at.Topic, Partition: &at.Partition}, sendAtOnce)
}
