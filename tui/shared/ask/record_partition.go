package ask

import (
	"cmp"
	"fmt"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// NewRecordIn is [NewRecord] with a preselected partition. isChosen is false if only a cursor or a fault has selected it.
func NewRecordIn(d contract.Data, at admin.TopicPartition, isChosen bool) []ui.Request {
	preselected := at.Partition
	write := func(o operate.Produce, dialog *form.Form) ui.Request {
		if o.Partition == nil || *o.Partition != preselected || (isChosen && !d.IsImpaired(at)) {
			return o
		}
		return checkPreselected(d, o, dialog)
	}
	return Record(d, "", operate.Produce{Topic: at.Topic, Partition: &at.Partition}, write)
}

// checkPreselected returns the operation, or a question if its key has another partition. A fault or the cursor has preselected it.
func checkPreselected(d contract.Data, o operate.Produce, dialog *form.Form) ui.Request {
	t, exists := cmp.Or(d.Snapshot, &admin.Snapshot{}).Topic(o.Topic)
	if !exists || o.Record.Key == nil || o.EncodesKey() {
		return o
	}
	hashed := o.Partitioner.Partition(o.Record.Key, max(len(t.Partitions), 1))
	if hashed == *o.Partition {
		return o
	}

	byKey := o
	byKey.Partition = nil
	const text = "The form proposed partition %d, but this key belongs to partition %d. " +
		"Order and compaction only work within one partition."
	return ui.Ask{Overlay: &ui.Confirm{
		Title: "This key belongs to another partition", First: ui.Ask{Overlay: dialog}, FirstOnEsc: true,
		Body:    ui.Wrap(themes.Text, fmt.Sprintf(text, *o.Partition, hashed), 54),
		Choices: []ui.Choice{{Name: fmt.Sprint("Write to ", hashed), Act: byKey}, {Name: fmt.Sprint("Write to ", *o.Partition), Act: o}},
	}}
}
