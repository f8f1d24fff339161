package inspect

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// LogDirs lists the log directories of all brokers, or of some of them.
type LogDirs struct {
	Brokers []int32
	Topics  []string // count only these topics
	ByTopic bool     // a row for each topic in each directory
}

// LogDir is a log directory of a broker.
type LogDir struct {
	Broker int32  `json:"broker"`
	Dir    string `json:"dir"`
	Error  string `json:"error,omitempty"` // why it is offline
	// Total and Usable are the bytes of its volume, -1 if unknown. Brokers report them since Kafka 3.3.
	Total  int64 `json:"total"`
	Usable int64 `json:"usable"`
	// Cordoned directories get no new replicas. The value is nil if the broker does not support this, before Kafka 4.3.
	Cordoned *bool      `json:"cordoned,omitempty"`
	Size     int64      `json:"size"` // of the counted replicas, -1 if unknown
	Topics   []DirTopic `json:"topics"`

	// AllCordoned are all cordoned directories of the broker.
	AllCordoned []string `json:"-"`
}

// DirTopic is a topic in a log directory.
type DirTopic struct {
	Topic      string         `json:"topic"`
	Size       int64          `json:"size"`
	Partitions []DirPartition `json:"partitions"`
}

// DirPartition is a replica in a log directory.
type DirPartition struct {
	Partition int32 `json:"partition"`
	Size      int64 `json:"size"`
	// Future replicas replace those in another directory of the broker when they have caught up.
	Future bool  `json:"future,omitempty"`
	Behind int64 `json:"behind"` // records that it lacks
}

// future returns the number of replicas that are moving to the directory.
func (d LogDir) future() (n int) {
	for _, t := range d.Topics {
		for _, p := range t.Partitions {
			if p.Future {
				n++
			}
		}
	}
	return n
}

func (d LogDir) replicas() (n int) {
	for _, t := range d.Topics {
		n += len(t.Partitions)
	}
	return n
}

func (p LogDirs) omitAbsent(ctx context.Context, c *kclient.Client, list *List) error {
	if len(p.Brokers) > 0 {
		return nil
	}
	m, err := c.Metadata(ctx, p.Topics...)
	if err != nil {
		return err
	}
	for _, id := range absentBrokers(m) {
		list.omit(omission(admin.NodeName(id), "The directories of "+admin.NodeName(id)+" are unknown: it is down."))
	}
	return nil
}

// Read implements Page.
func (p LogDirs) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, err := readBrokers(ctx, c, p.Brokers, func(send kclient.Sender) (kclient.LogDirs, error) {
		return kclient.ReadLogDirs(ctx, send, nil)
	})
	if err != nil {
		return nil, err
	}
	list := &List{}
	if err := p.omitAbsent(ctx, c, list); err != nil {
		return nil, err
	}
	var dirs []LogDir
	for _, a := range all {
		if a.err != nil {
			list.omit(a.silence("The directories"))
			continue
		}
		dirs = append(dirs, p.dirsOf(a.broker, a.resp)...)
	}
	if p.ByTopic {
		list.Columns = []Column{
			{Title: "broker"},
			{Title: "directory", Kind: tabular.Name},
			{Title: "topic", Kind: tabular.Name, Fill: true},
			{Title: "replicas", Kind: tabular.Figure},
			{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
		}
		for _, d := range dirs {
			if d.Error != "" {
				why := fmt.Sprintf("The topics in %s of %s are unknown: it is %s.", d.Dir, admin.NodeName(d.Broker), d.Error)
				list.omit(omission(admin.NodeName(d.Broker), why))
			}
			for _, t := range d.Topics {
				list.Rows = append(list.Rows, t.row(d))
			}
		}
		return list, nil
	}
	list.Columns = []Column{
		{Title: "broker"},
		{Title: "directory", Kind: tabular.Name, Fill: true},
		{Title: "state", Kind: tabular.Verdict},
		{Title: "replicas", Kind: tabular.Figure, Priority: 2},
		{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
		{Title: "usable", Kind: tabular.Figure, Unit: tabular.Bytes},
		{Title: "of", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 1},
		{Title: "moving here", Aliases: "moving", Kind: tabular.Figure, Priority: 3},
	}
	for _, d := range dirs {
		list.Rows = append(list.Rows, d.row())
	}
	return list, nil
}

// dirsOf returns the directories in a response.
func (p LogDirs) dirsOf(broker int32, resp kclient.LogDirs) (all []LogDir) {
	var cordoned []string
	for _, from := range resp.Dirs {
		d := LogDir{Broker: broker, Dir: from.Dir, Total: from.TotalBytes, Usable: from.UsableBytes, Topics: []DirTopic{}}
		d.Error = describeDirError(from.ErrorCode)
		if resp.KnowsCordons {
			d.Cordoned = &from.IsCordoned
			if from.IsCordoned {
				cordoned = append(cordoned, from.Dir)
			}
		}
		for _, t := range from.Topics {
			if len(p.Topics) > 0 && !slices.Contains(p.Topics, t.Topic) {
				continue
			}
			topic := DirTopic{Topic: t.Topic}
			for _, q := range t.Partitions {
				topic.Size += q.Size
				topic.Partitions = append(topic.Partitions, DirPartition{Partition: q.Partition, Size: q.Size, Future: q.IsFuture, Behind: q.OffsetLag})
			}
			d.Size += topic.Size
			d.Topics = append(d.Topics, topic)
		}
		if d.Error != "" { // such a directory is reported without its replicas
			d.Size = -1
		}
		slices.SortFunc(d.Topics, func(a, b DirTopic) int { return cmp.Or(cmp.Compare(b.Size, a.Size), cmp.Compare(a.Topic, b.Topic)) })
		all = append(all, d)
	}
	for i := range all {
		all[i].AllCordoned = cordoned
	}
	slices.SortFunc(all, func(a, b LogDir) int { return cmp.Compare(a.Dir, b.Dir) })
	return all
}

func describeDirError(code int16) string {
	switch code {
	case 0:
		return ""
	case kerr.KafkaStorageError.Code:
		return "offline after a disk error: see the broker's log"
	}
	return kclient.Plain(kclient.ProtocolError(code, nil))
}

func bytesCell(n int64) tabular.Cell { return tabular.Cell{Text: human.Bytes(n), Order: float64(n)} }

func (d LogDir) row() Row {
	state, replicas, moving := tabular.Cell{Text: "online", Role: themes.Good}, Number(int64(d.replicas())), Number(int64(d.future()))
	switch {
	case d.Error != "":
		state, replicas, moving = tabular.Cell{Text: "offline", Role: themes.Bad}, Number(-1), Number(-1)
	case d.Cordoned != nil && *d.Cordoned:
		state = tabular.Cell{Text: "cordoned", Role: themes.Warn}
	}
	usable := bytesCell(d.Usable)
	if d.Usable >= 0 && d.Usable < d.Total/10 {
		usable.Role = themes.Warn
	}
	r := Row{ID: admin.NodeName(d.Broker) + " " + d.Dir, Value: d, Cells: []tabular.Cell{
		{Text: admin.NodeName(d.Broker), Role: themes.Strong, Order: float64(d.Broker)},
		{Text: d.Dir},
		state, replicas,
		bytesCell(d.Size), usable, bytesCell(d.Total), moving,
	}}
	if d.Error != "" {
		r.Facts = append(r.Facts, Fact{Value: "This directory is " + d.Error + ".", Role: themes.Bad})
	}
	if d.Cordoned != nil && *d.Cordoned {
		r.Facts = append(r.Facts, Fact{Value: "Kafka places no new replicas here. Existing ones stay."})
	}
	const most = 20
	for _, t := range d.Topics[:min(most, len(d.Topics))] {
		r.Facts = append(r.Facts, Fact{Name: t.Topic, Value: t.words()})
	}
	if more := len(d.Topics) - most; more > 0 {
		r.Facts = append(r.Facts, Fact{Value: fmt.Sprintf("and %d smaller topics", more), Role: themes.Dim})
	}
	return r
}

// words describes the size of a topic in a directory, and replicas that are moving there.
func (t DirTopic) words() string {
	text := human.Bytes(t.Size)
	for _, p := range t.Partitions {
		if p.Future {
			text += fmt.Sprintf(", %d is moving here (%s behind)", p.Partition, human.Count(p.Behind))
		}
	}
	return text
}

func (t DirTopic) row(d LogDir) Row {
	type value struct {
		Broker int32  `json:"broker"`
		Dir    string `json:"dir"`
		DirTopic
	}
	return Row{ID: fmt.Sprintf("%d %s %s", d.Broker, d.Dir, t.Topic), Value: value{d.Broker, d.Dir, t}, Cells: []tabular.Cell{
		{Text: admin.NodeName(d.Broker), Order: float64(d.Broker)},
		{Text: d.Dir},
		{Text: t.Topic, Role: themes.Strong},
		Number(int64(len(t.Partitions))), bytesCell(t.Size),
	}}
}
