package inspect

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/internal/tabular"
)

// TopicConfigs lists the configs of several topics. The value of each row is a [kclient.TopicEntries], also if the topic is refused.
type TopicConfigs struct {
	Topics []string
	Names  []string // all configs if empty
}

// Read implements Page.
func (p TopicConfigs) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, err := c.ConfigsOfTopics(ctx, p.Topics, p.Names...)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{{Title: "topic", Kind: tabular.Name, Fill: true}}}
	for _, t := range all {
		list.Rows = append(list.Rows, Row{ID: t.Topic, Value: t, Cells: []tabular.Cell{{Text: t.Topic}}})
	}
	return list, nil
}
