package operate

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// planGroup plans a change of the configs of a group, which need not exist yet.
func (o AlterConfigs) planGroup(ctx context.Context, c *kclient.Client) (Plan, error) {
	entries, err := c.GroupConfigs(ctx, o.Group)
	if err != nil {
		return Plan{}, err
	}
	find := func(name string) int {
		return slices.IndexFunc(entries, func(e kclient.ConfigEntry) bool { return e.Name == name })
	}
	for _, name := range o.Unset {
		if find(name) < 0 { // the controller would accept it
			return Plan{}, fmt.Errorf("groups have no config %s: check the spelling", name)
		}
	}
	plan, err := o.changes(func(name string) present {
		p := present{value: human.Unknown, without: brokersValue, withoutWords: brokersValue}
		if i := find(name); i >= 0 {
			if p.value, p.own = entries[i].Value, entries[i].Source == kclient.SourceGroup; !p.own {
				p.without, p.withoutWords = p.value, entries[i].Words()+" (the broker's)"
			}
		}
		return p
	}, func(configChange) Consequence { return Consequence{} })
	if err != nil {
		return Plan{}, err
	}
	return plan, o.askBrokers(ctx, c)
}

func (o AlterConfigs) sendGroup(ctx context.Context, c *kclient.Client, configs map[string]*string, check bool) error {
	req := configsRequest(kmsg.ConfigResourceTypeGroupConfig, map[string]map[string]*string{o.Group: configs})
	req.ValidateOnly = check
	if _, err := c.Change(ctx, req); err != nil {
		return fmt.Errorf("alter group %s: %w", o.Group, err)
	}
	return nil
}
