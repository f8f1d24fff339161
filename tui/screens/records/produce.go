package records

import (
	"bytes"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/themes"
	"kdrill/tui/shared/ask"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// produce writes to the only partition that is shown, or to the target of a fault. Otherwise the key chooses the partition.
func (s *Screen) produce() []ui.Request {
	if s.session.Topic == "" {
		return ask.NewRecord(s.data, s.list.selected().Topic)
	}
	at := s.session.At(s.target.id(s.session, &s.list))
	if len(s.session.Partitions) != 1 && (!s.data.IsImpaired(at) || s.failAlike()) {
		return s.askProduce("", operate.Produce{Topic: s.session.Topic})
	}
	return ask.NewRecordIn(s.data, at, len(s.session.Partitions) == 1)
}

// failAlike reports whether several partitions are shown, and all fail in the same way. A record then shows that in any of them.
func (s *Screen) failAlike() bool {
	topic, partitions := s.session.Described(s.data.Snapshot), s.session.ShownPartitions(s.data.Snapshot)
	states := s.data.Snapshot.States()
	var conditions []admin.Condition
	for i := range partitions {
		conditions = append(conditions, states.Of(topic, &partitions[i]).Condition)
	}
	return len(conditions) > 1 && conditions[0].Fails() && len(slices.Compact(conditions)) == 1
}

func (s *Screen) askProduce(title string, o operate.Produce) []ui.Request {
	return ask.Record(s.data, title, o, s.checkPartition)
}

// checkPartition returns the operation, or a question if the loaded records have its key in another partition.
func (s *Screen) checkPartition(o operate.Produce, dialog *form.Form) ui.Request {
	topic := s.session.Described(s.data.Snapshot)
	isChosen := o.Partition != nil || (o.Original != nil && bytes.Equal(o.Original.Key, o.Record.Key))
	if isChosen || o.Record.Key == nil || o.EncodesKey() || topic == nil {
		return o
	}
	loaded, ok := s.session.Window.LastPartitionOf(o.Record.Key)
	hashed := o.Partitioner.Partition(o.Record.Key, max(len(topic.Partitions), 1))
	if !ok || loaded == hashed {
		return o
	}
	same := o
	same.Partition = &loaded
	const text = "The last listed record with this key is in partition %d, but the topic's partitioner chooses %d. " +
		"Order and compaction only work within one partition."
	return ui.Ask{Overlay: &ui.Confirm{
		Title: "This key is in another partition", Same: s.data.Line(same), First: ui.Ask{Overlay: dialog}, FirstOnEsc: true,
		Body:    ui.Wrap(themes.Text, fmt.Sprintf(text, loaded, hashed), 54),
		Choices: []ui.Choice{{Name: fmt.Sprint("Write to ", loaded), Act: same}, {Name: fmt.Sprint("Write to ", hashed), Act: o}},
	}}
}
