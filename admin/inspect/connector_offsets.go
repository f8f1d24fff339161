package inspect

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/internal/tabular"
)

// ConnectorOffsets lists the offsets of a source or a sink.
type ConnectorOffsets struct {
	NoBroker
	Name string
}

// Read implements Page.
func (p ConnectorOffsets) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	workers, err := c.Connect()
	if err != nil {
		return nil, err
	}
	defer workers.Close()
	offsets, err := readOffsets(ctx, workers, p.Name)
	if err != nil {
		return nil, err
	}

	list := &List{Columns: []Column{{Title: "partition"}, {Title: "offset"}}}
	for _, o := range offsets {
		list.Rows = append(list.Rows, Row{ID: o.Partition, Value: o, Cells: []tabular.Cell{{Text: o.Partition}, {Text: o.Offset}}})
	}
	return list, nil
}

func readOffsets(ctx context.Context, workers *connect.Client, name string) ([]connect.Offset, error) {
	connector, err := workers.Connector(ctx, name)
	if err != nil {
		return nil, err
	}
	return workers.Offsets(ctx, connector)
}

// ConnectorProgress has what needs requests for each connector. Its list has one row, whose value is a [Progress].
type ConnectorProgress struct {
	NoBroker
	Name string
}

// Progress describes what a connector has read or written.
type Progress struct {
	Topics  []string // nil if the workers do not track them
	Offsets []connect.Offset
	Unread  error // why the offsets are unknown
}

// Read implements Page.
func (p ConnectorProgress) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	workers, err := c.Connect()
	if err != nil {
		return nil, err
	}
	defer workers.Close()
	progress := Progress{Topics: workers.ActiveTopics(ctx, p.Name)}
	progress.Offsets, progress.Unread = readOffsets(ctx, workers, p.Name)
	return &List{Rows: []Row{{ID: p.Name, Value: progress}}}, nil
}
