package image

import (
	"iter"

	"kdrill/node/kafka/record"
)

// Version returns the level of metadata.version.
func (im *Image) Version() int16 { return im.Features.Get(MetadataVersion) }

// Records yields the records of a snapshot, in the order of Apache's. Together they create the same image.
func (im *Image) Records() iter.Seq[record.Record] {
	return func(yield func(record.Record) bool) {
		for _, part := range []func(func(record.Record) bool) bool{im.yieldCluster, im.yieldTopics, im.yieldSettings} {
			if !part(yield) {
				return
			}
		}
	}
}

// Encode yields the encoded records of a snapshot.
func (im *Image) Encode() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		level := im.Version()
		for r := range im.Records() {
			if !yield(record.Append(nil, r, record.Version(r, level))) {
				return
			}
		}
	}
}

func (im *Image) yieldCluster(yield func(record.Record) bool) bool {
	if level := im.Version(); level > 0 && !yield(&record.FeatureLevel{Name: MetadataVersion, Level: level}) {
		return false
	}
	for name, level := range im.Features.All() {
		if name != MetadataVersion && !yield(&record.FeatureLevel{Name: name, Level: level}) {
			return false
		}
	}
	return yieldAll(im.Brokers.All(), yield) && yieldAll(im.Controllers.All(), yield)
}

func (im *Image) yieldTopics(yield func(record.Record) bool) bool {
	for _, t := range im.Topics.All() {
		if !yield(&record.Topic{Name: t.Name, TopicID: t.ID}) || !yieldAll(t.Partitions.All(), yield) {
			return false
		}
	}
	return true
}

func (im *Image) yieldSettings(yield func(record.Record) bool) bool {
	for key, value := range im.Configs.All() {
		if !yield(&record.Config{ResourceType: key.Type, ResourceName: key.Name, Name: key.Key, Value: &value}) {
			return false
		}
	}
	if !yieldAll(im.Quotas.All(), yield) {
		return false
	}
	if im.NextProducerID > 0 && !yield(&record.ProducerIDs{BrokerID: -1, BrokerEpoch: -1, NextProducerID: im.NextProducerID}) {
		return false
	}
	return yieldAll(im.ACLs.All(), yield) && yieldAll(im.Credentials.All(), yield) && yieldAll(im.Tokens.All(), yield)
}

// yieldAll yields the values of a map that are records themselves.
func yieldAll[K any, R record.Record](all iter.Seq2[K, R], yield func(record.Record) bool) bool {
	for _, r := range all {
		if !yield(r) {
			return false
		}
	}
	return true
}
