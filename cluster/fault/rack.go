package fault

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/cluster"
)

// inRack returns the nodes of a rack. A supervisor knows the racks of its own brokers, also of those that are down.
// Other brokers report theirs.
func (r resolver) inRack(ctx context.Context, rack string) ([]string, error) {
	racks := map[string][]string{}
	for _, n := range r.status.Nodes {
		if n.Rack != "" && n.Role == cluster.Broker {
			racks[n.Rack] = append(racks[n.Rack], n.Name)
		}
	}
	if len(racks) == 0 {
		var err error
		if racks, err = r.reportedRacks(ctx); err != nil {
			return nil, err
		}
	}
	for _, n := range r.status.Nodes {
		if n.Rack != "" && n.Role != cluster.Broker {
			racks[n.Rack] = append(racks[n.Rack], n.Name)
		}
	}
	switch {
	case len(racks) == 0:
		const text = "rack:%s: no broker of cluster %s has a rack: set broker.rack, " +
			"or start another cluster, with --racks 3 and a new name for --cluster"
		return nil, Misnamed(fmt.Sprintf(text, rack, r.status.Name))
	case racks[rack] == nil:
		return nil, Misnamed(fmt.Sprintf("rack:%s: cluster %s has no broker in this rack: use %s", rack, r.status.Name, strings.Join(slices.Sorted(maps.Keys(racks)), " or ")))
	}
	return racks[rack], nil
}

func (r resolver) brokerName(id int32) string {
	for _, n := range r.status.Nodes {
		if n.Role == cluster.Broker && n.ID == int(id) {
			return n.Name
		}
	}
	return admin.NodeName(id)
}

// reportedRacks returns the names of the brokers by the rack that they report.
func (r resolver) reportedRacks(ctx context.Context) (map[string][]string, error) {
	racks := map[string][]string{}
	if r.seen != nil {
		for _, domain := range predict.Racks(r.seen) {
			for _, id := range domain.Brokers {
				racks[domain.Rack] = append(racks[domain.Rack], r.brokerName(id))
			}
		}
		return racks, nil
	}
	client, release, err := r.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	m, err := client.Brokers(ctx)
	if err != nil {
		return nil, err
	}
	for _, b := range m.Brokers {
		if b.Rack != nil && *b.Rack != "" {
			racks[*b.Rack] = append(racks[*b.Rack], r.brokerName(b.NodeID))
		}
	}
	return racks, nil
}
