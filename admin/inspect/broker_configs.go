package inspect

import (
	"context"
	"slices"

	"kdrill/admin/kclient"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// BrokerConfigs lists the configs of a broker, or those that are set for all brokers.
type BrokerConfigs struct {
	Broker string // its ID, or [kclient.AllBrokers]
	All    bool   // also those with their default
}

// Read implements Page.
func (p BrokerConfigs) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	entries, err := c.BrokerConfigs(ctx, p.Broker)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "config", Kind: tabular.Name, Max: 56},
		{Title: "value", Min: len("as log.retention.bytes"), Fill: true},
		{Title: "source"},
		{Title: "update mode", Priority: 1},
	}}
	slices.SortStableFunc(entries, func(a, b kclient.ConfigEntry) int { return configRank(a) - configRank(b) })
	for _, e := range entries {
		if p.All || !e.Default {
			list.Rows = append(list.Rows, configRow(e))
		}
	}
	return list, nil
}

// configRank sorts the configs with a value of their own before the defaults.
func configRank(e kclient.ConfigEntry) int {
	if e.Default {
		return 3
	}
	return slices.Index([]string{kclient.SourceThisBroker, kclient.SourceAllBrokers, kclient.SourceFile}, e.Source)
}

func configRow(e kclient.ConfigEntry) Row {
	name, value := themes.Strong, themes.Strong
	if e.Default {
		name, value = themes.Text, themes.Dim
	}
	text := e.Words()
	if e.Sensitive {
		value = themes.Dim
	}
	r := Row{ID: e.Name, Value: e, Cells: []tabular.Cell{
		{Text: e.Name, Role: name},
		{Text: text, Role: value},
		{Text: e.Source, Role: themes.Dim},
		{Text: string(e.UpdateMode), Role: themes.Dim},
	}}
	if text != e.Value && e.Value != "" {
		r.Facts = append(r.Facts, Fact{Name: "raw value", Value: e.Value})
	}
	r.Facts = append(r.Facts, Fact{Name: "change", Value: map[kclient.UpdateMode]string{
		kclient.ReadOnly: "in the broker's file, with a restart", kclient.PerBroker: "while running, one broker at a time", kclient.ClusterWide: "while running, for this broker or for all",
	}[e.UpdateMode]})
	if value, from := e.Without(e.Source); from != "" && !e.Default {
		r.Facts = append(r.Facts, Fact{Name: "otherwise", Value: kclient.ConfigEntry{Name: e.Name, Value: value}.Words() + " (" + from + ")"})
	}
	if e.Doc != "" {
		r.Facts = append(r.Facts, Fact{Value: e.Doc, Role: themes.Dim})
	}
	return r
}
