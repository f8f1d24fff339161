// Package image contains the state of a KRaft cluster, as the records of its metadata log define it.
//
// An [Image] never changes: [Image.Apply] returns another one, which shares whatever stayed the same. So a controller
// can keep a committed image and one that is ahead of it, and a broker can compare the image that it has applied with
// the newest one ([Partitions], and [persistent.Diff] for the maps of an image). A [Loader] makes images of committed
// records. [Image.Records] returns the records of a snapshot.
//
// An image consists of records: a changed partition is a [record.Partition] with the changes. They are read-only.
// Images are safe for concurrent use, a Loader is not.
package image

import (
	"bytes"
	"cmp"
	"iter"
	"strings"

	"kdrill/node/kafka/persistent"
	"kdrill/node/kafka/record"
)

// MetadataVersion is the name of the feature that determines the versions of records.
const MetadataVersion = "metadata.version"

// Image is the state of a cluster after a record of its log.
type Image struct {
	Offset int64 // of the last record, -1 without any
	Epoch  int32 // of the leader that wrote it

	Features       persistent.Map[string, int16] // levels above 0
	Brokers        persistent.Map[int32, *record.RegisterBroker]
	Controllers    persistent.Map[int32, *record.RegisterController]
	Topics         persistent.Map[record.UUID, *Topic]
	TopicIDs       persistent.Map[string, record.UUID]
	Configs        persistent.Map[ConfigKey, string]
	Quotas         persistent.Map[QuotaKey, *record.ClientQuota]
	NextProducerID int64
	ACLs           persistent.Map[record.UUID, *record.AccessControlEntry]
	Credentials    persistent.Map[CredentialKey, *record.UserSCRAMCredential]
	Tokens         persistent.Map[string, *record.DelegationToken] // by token ID
}

// Topic is a topic with its partitions.
type Topic struct {
	Name       string
	ID         record.UUID
	Partitions persistent.Map[int32, *record.Partition]
}

// ConfigKey is a key in the configuration of a resource.
type ConfigKey struct {
	Type int8   // such as record.ResourceTopic
	Name string // of the resource
	Key  string
}

// QuotaKey is a limit of an entity.
type QuotaKey struct {
	Entity string // encoded by entityKey
	Key    string
}

// CredentialKey is a user with a SCRAM mechanism.
type CredentialKey struct {
	User      string
	Mechanism int8
}

// New returns the image of an empty log.
func New() *Image {
	uuids := func(a, b record.UUID) int { return bytes.Compare(a[:], b[:]) }
	return &Image{
		Offset:      -1,
		Features:    persistent.New[string, int16](strings.Compare),
		Brokers:     persistent.New[int32, *record.RegisterBroker](cmp.Compare[int32]),
		Controllers: persistent.New[int32, *record.RegisterController](cmp.Compare[int32]),
		Topics:      persistent.New[record.UUID, *Topic](uuids),
		TopicIDs:    persistent.New[string, record.UUID](strings.Compare),
		Configs: persistent.New[ConfigKey, string](func(a, b ConfigKey) int {
			return cmp.Or(cmp.Compare(a.Type, b.Type), strings.Compare(a.Name, b.Name), strings.Compare(a.Key, b.Key))
		}),
		Quotas: persistent.New[QuotaKey, *record.ClientQuota](func(a, b QuotaKey) int {
			return cmp.Or(strings.Compare(a.Entity, b.Entity), strings.Compare(a.Key, b.Key))
		}),
		ACLs: persistent.New[record.UUID, *record.AccessControlEntry](uuids),
		Credentials: persistent.New[CredentialKey, *record.UserSCRAMCredential](func(a, b CredentialKey) int {
			return cmp.Or(strings.Compare(a.User, b.User), cmp.Compare(a.Mechanism, b.Mechanism))
		}),
		Tokens: persistent.New[string, *record.DelegationToken](strings.Compare),
	}
}

// Topic returns a topic by its name, or nil.
func (im *Image) Topic(name string) *Topic {
	id, ok := im.TopicIDs.Find(name)
	if !ok {
		return nil
	}
	return im.Topics.Get(id)
}

// Partition returns a partition, or nil.
func (im *Image) Partition(topic record.UUID, partition int32) *record.Partition {
	if t := im.Topics.Get(topic); t != nil {
		return t.Partitions.Get(partition)
	}
	return nil
}

// Config returns the configuration of a resource: the values that were set, and no defaults.
func (im *Image) Config(kind int8, name string) map[string]string {
	values := map[string]string{}
	for key, value := range im.config(kind, name) {
		values[key.Key] = value
	}
	return values
}

// Configured returns the names of the resources of one type that have configurations, sorted.
func (im *Image) Configured(kind int8) (names []string) {
	for key := range im.Configs.From(ConfigKey{Type: kind}) {
		if key.Type != kind {
			break
		}
		if n := len(names); n == 0 || names[n-1] != key.Name {
			names = append(names, key.Name)
		}
	}
	return names
}

func (im *Image) config(kind int8, name string) iter.Seq2[ConfigKey, string] {
	return func(yield func(ConfigKey, string) bool) {
		for key, value := range im.Configs.From(ConfigKey{Type: kind, Name: name}) {
			if key.Type != kind || key.Name != name || !yield(key, value) {
				return
			}
		}
	}
}

// Active reports whether a broker is registered and serves: it is neither fenced nor shutting down.
func (im *Image) Active(broker int32) bool {
	b := im.Brokers.Get(broker)
	return b != nil && !b.Fenced && !b.InControlledShutdown
}

// PartitionDiff is a partition that differs between two images.
type PartitionDiff struct {
	Topic    *Topic // the new one, or the old one if it was deleted
	ID       int32
	Old, New *record.Partition // nil if it does not exist
}

// Partitions yields the partitions that differ between two images. The time depends on their number, not on the size
// of the images, if one was made from the other.
func Partitions(from, to *Image) iter.Seq[PartitionDiff] {
	return func(yield func(PartitionDiff) bool) {
		for t := range persistent.Diff(from.Topics, to.Topics) {
			topic := cmp.Or(t.New, t.Old)
			var old, now persistent.Map[int32, *record.Partition]
			if t.Old != nil {
				old = t.Old.Partitions
			}
			if t.New != nil {
				now = t.New.Partitions
			}
			for p := range persistent.Diff(old, now) {
				if !yield(PartitionDiff{topic, p.Key, p.Old, p.New}) {
					return
				}
			}
		}
	}
}
