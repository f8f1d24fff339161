package wording

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/themes"
	"kdrill/tui/contract"
)

// SickReader is a group with a finding about some partitions. The zero value means that there is none.
type SickReader struct {
	Group string
	Kind  admin.FindingKind
	Role  themes.Role
}

// Rank returns 2 for an urgent finding, 1 for a risk, and 0 for none.
func (r SickReader) Rank() int {
	switch r.Role {
	case themes.Bad:
		return 2
	case themes.Warn:
		return 1
	}
	return 0
}

// Worse returns the reader with the greater rank, or else r.
func (r SickReader) Worse(other SickReader) SickReader {
	if other.Rank() > r.Rank() {
		return other
	}
	return r
}

// SickReaders has the worst [SickReader] by topic and partition.
type SickReaders map[string]map[int32]SickReader

// FindSickReaders returns the partitions that the shown findings of groups concern.
func FindSickReaders(d *contract.Data) SickReaders {
	all := SickReaders{}
	for _, f := range d.Findings().Shown {
		if !f.Kind.OfGroup() {
			continue
		}
		g, exists := d.Snapshot.Group(f.Subject)
		if !exists || IsCalm(g, f) || d.IsOutdated(g) {
			continue
		}
		for _, at := range partitionsOf(g, f) {
			if all[at.Topic] == nil {
				all[at.Topic] = map[int32]SickReader{}
			}
			all[at.Topic][at.Partition] = all[at.Topic][at.Partition].Worse(SickReader{g.ID, f.Kind, FindingKind(f).Role})
		}
	}
	return all
}

// OfTopic returns the worst reader of any partition. Of equal ones, it returns the first by name, so that a row stays still.
func (s SickReaders) OfTopic(topic string) (worst SickReader) {
	for _, r := range s[topic] {
		isEarlier := r.Group < worst.Group || r.Group == worst.Group && r.Kind < worst.Kind
		if r.Rank() > worst.Rank() || r.Rank() == worst.Rank() && isEarlier {
			worst = r
		}
	}
	return worst
}

// partitionsOf returns the partitions that a finding names, and those with the same bad trend. If it names none, any bad trend counts.
func partitionsOf(g *admin.Group, f *admin.Finding) []admin.TopicPartition {
	all, wanted := slices.Clone(f.Partitions), ""
	if f.Record != nil {
		named := admin.TopicPartition{Topic: f.Record.Topic, Partition: f.Record.Partition}
		all = append(all, named)
		if i := slices.IndexFunc(g.Partitions, func(p admin.GroupLag) bool { return p.At() == named }); i >= 0 {
			wanted, _ = predict.OutlookOfPartition(g, &g.Partitions[i]).Word()
		}
	}

	namesNone := len(all) == 0
	for i := range g.Partitions {
		if word, isWorse := predict.OutlookOfPartition(g, &g.Partitions[i]).Word(); isWorse && (namesNone || word == wanted) {
			all = append(all, g.Partitions[i].At())
		}
	}
	return all
}

// PartitionRank returns a greater number for a worse problem, and 0 for none.
func PartitionRank(p *admin.Partition, reader SickReader, isHot bool) float64 {
	switch {
	case p.Offline():
		return 5
	case reader.Role == themes.Bad:
		return 4
	case p.UnderReplicated():
		return 3
	case reader.Role == themes.Warn:
		return 2
	case isHot:
		return 1
	}
	return 0
}
