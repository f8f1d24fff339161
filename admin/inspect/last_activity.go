package inspect

import (
	"context"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/lookback"
	"kdrill/internal/tabular"
)

// LastEntry is the time of a group's last activity.
type LastEntry = lookback.LastEntry

// LastActivity dates groups without readers by Kafka's log. The value of each row is a [LastEntry].
type LastActivity struct {
	Snapshot *admin.Snapshot
	Groups   []*admin.Group
}

// Read implements Page.
func (p LastActivity) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	found, err := lookback.ReadLastEntries(ctx, c, p.Snapshot, p.Groups)
	list := &List{Columns: []Column{{Title: "group", Kind: tabular.Name, Fill: true}, {Title: "last activity"}}}
	if err != nil {
		list.Notes = []string{kclient.Reason(err)}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		list.Rows = append(list.Rows,
			Row{ID: id, Value: found[id], Cells: []tabular.Cell{{Text: id}, {Text: found[id].At.Format(time.DateTime)}}})
	}
	return list, nil
}
