package record

import "slices"

// UUID is the ID of a topic, a log directory, a process or an ACL.
type UUID = [16]byte

// Reserved IDs of log directories.
var (
	DirMigrating  = UUID{}      // not known yet
	DirUnassigned = UUID{15: 1} // the broker has not chosen one yet
	DirLost       = UUID{15: 2} // offline
)

// RegisterBroker announces a started broker. Its epoch is the offset of the log when the request came.
type RegisterBroker struct {
	BrokerID             int32
	IsMigratingZkBroker  bool `kafka:"since=2"`
	IncarnationID        UUID
	BrokerEpoch          int64
	EndPoints            []Endpoint
	Features             []Feature
	Rack                 *string `kafka:"null"`
	Fenced               bool
	InControlledShutdown bool   `kafka:"since=1"`
	LogDirs              []UUID `kafka:"since=3,tag=0"`
	CordonedLogDirs      []UUID `kafka:"since=4,tag=1,null"`
}

// Online reports whether the broker can use a log directory. It can as long as it is unknown in which one a replica is.
func (b *RegisterBroker) Online(dir UUID) bool {
	switch dir {
	case DirMigrating, DirUnassigned:
		return true
	case DirLost:
		return false
	}
	return len(b.LogDirs) == 0 || slices.Contains(b.LogDirs, dir) // old versions of the record have no directories
}

// Endpoint returns the address of a listener. ok is false if the broker lacks it. It may be called for a nil broker.
func (b *RegisterBroker) Endpoint(listener string) (e Endpoint, ok bool) {
	if b == nil {
		return e, false
	}
	i := slices.IndexFunc(b.EndPoints, func(e Endpoint) bool { return e.Name == listener })
	if i < 0 {
		return e, false
	}
	return b.EndPoints[i], true
}

// Endpoint is a listener of a broker or a controller.
type Endpoint struct {
	Name             string
	Host             string
	Port             uint16
	SecurityProtocol int16
}

// Feature is a range of levels that a node supports.
type Feature struct {
	Name                string
	MinSupportedVersion int16
	MaxSupportedVersion int16
}

// UnregisterBroker removes a broker.
type UnregisterBroker struct {
	BrokerID    int32
	BrokerEpoch int64
}

// Topic creates a topic. Its partitions follow.
type Topic struct {
	Name    string
	TopicID UUID
}

// Partition creates a partition, or replaces its state.
type Partition struct {
	PartitionID            int32
	TopicID                UUID
	Replicas               []int32
	ISR                    []int32
	RemovingReplicas       []int32
	AddingReplicas         []int32
	Leader                 int32 // -1: none
	LeaderRecoveryState    int8  `kafka:"tag=0"` // 1: elected uncleanly, and not recovered yet
	LeaderEpoch            int32
	PartitionEpoch         int32
	Directories            []UUID  `kafka:"since=1"` // one for each replica, in the same order
	EligibleLeaderReplicas []int32 `kafka:"since=2,tag=1,null"`
	LastKnownELR           []int32 `kafka:"since=2,tag=2,null"`
}

// PartitionChange changes a partition. Its nil fields stay unchanged, while empty ones remove everything. Each change
// raises the partition's epoch, and each one with a Leader its leader epoch.
type PartitionChange struct {
	PartitionID            int32
	TopicID                UUID
	ISR                    []int32 `kafka:"tag=0,null"`
	Leader                 *int32  `kafka:"tag=1"` // -1: none
	Replicas               []int32 `kafka:"tag=2,null"`
	RemovingReplicas       []int32 `kafka:"tag=3,null"`
	AddingReplicas         []int32 `kafka:"tag=4,null"`
	LeaderRecoveryState    *int8   `kafka:"tag=5"`
	EligibleLeaderReplicas []int32 `kafka:"since=2,tag=6,null"`
	LastKnownELR           []int32 `kafka:"since=2,tag=7,null"`
	Directories            []UUID  `kafka:"since=1,tag=8,null"`
}

// RemoveTopic deletes a topic with its partitions and its configuration.
type RemoveTopic struct {
	TopicID UUID
}

// ClearELR empties the eligible leader replicas of a topic, or of all topics if the name is empty.
type ClearELR struct {
	TopicName string
}

// Resource types of a Config.
const (
	ResourceTopic         = 2
	ResourceBroker        = 4 // with an empty name for all brokers
	ResourceClientMetrics = 16
	ResourceGroup         = 32
)

// Config sets a value of a resource's configuration, or removes it (nil).
type Config struct {
	ResourceType int8
	ResourceName string
	Name         string
	Value        *string `kafka:"null"`
}

// FenceBroker fences a broker. Only releases before 3.3 wrote it.
type FenceBroker struct {
	ID    int32
	Epoch int64
}

// UnfenceBroker ends a fence. Only releases before 3.3 wrote it.
type UnfenceBroker struct {
	ID    int32
	Epoch int64
}

// BrokerRegistrationChange changes the state of a registered broker.
type BrokerRegistrationChange struct {
	BrokerID             int32
	BrokerEpoch          int64
	Fenced               int8   `kafka:"tag=0"`         // 1: fence, -1: unfence, 0: unchanged
	InControlledShutdown int8   `kafka:"since=1,tag=1"` // 1: begin, 0: unchanged
	LogDirs              []UUID `kafka:"since=2,tag=2"` // empty: unchanged
	CordonedLogDirs      []UUID `kafka:"since=3,tag=3,null"`
}

// FeatureLevel finalizes the level of a feature for the cluster. Level 0 removes it.
type FeatureLevel struct {
	Name  string
	Level int16
}

// ProducerIDs gives a broker the block of IDs that ends before NextProducerID.
type ProducerIDs struct {
	BrokerID       int32
	BrokerEpoch    int64
	NextProducerID int64
}

// ClientQuota sets or removes a limit of an entity.
type ClientQuota struct {
	Entity []QuotaEntity
	Key    string
	Value  float64
	Remove bool
}

// QuotaEntity is one part of the entity that a quota applies to, such as a user.
type QuotaEntity struct {
	EntityType string
	EntityName *string `kafka:"null"` // nil: the default
}

// UserSCRAMCredential stores a user's credential for SCRAM-SHA-256 (mechanism 1) or SCRAM-SHA-512 (2).
type UserSCRAMCredential struct {
	Name       string
	Mechanism  int8
	Salt       []byte
	StoredKey  []byte
	ServerKey  []byte
	Iterations int32
}

// RemoveUserSCRAMCredential removes a credential.
type RemoveUserSCRAMCredential struct {
	Name      string
	Mechanism int8
}

// AccessControlEntry adds an ACL. Its numbers are those of the protocol.
type AccessControlEntry struct {
	ID             UUID
	ResourceType   int8
	ResourceName   string
	PatternType    int8
	Principal      string
	Host           string
	Operation      int8
	PermissionType int8
}

// RemoveAccessControlEntry removes an ACL.
type RemoveAccessControlEntry struct {
	ID UUID
}

// DelegationToken creates a token, or renews it.
type DelegationToken struct {
	Owner               string
	Requester           string
	Renewers            []string
	IssueTimestamp      int64
	MaxTimestamp        int64
	ExpirationTimestamp int64
	TokenID             string
}

// RemoveDelegationToken removes a token.
type RemoveDelegationToken struct {
	TokenID string
}

// RegisterController announces a started controller.
type RegisterController struct {
	ControllerID     int32
	IncarnationID    UUID
	ZkMigrationReady bool
	EndPoints        []Endpoint
	Features         []Feature
}

// UnregisterController removes a controller.
type UnregisterController struct {
	ControllerID int32
}

// ZkMigrationState belonged to the migration from ZooKeeper. Kafka 4 ignores it.
type ZkMigrationState struct {
	State int8
}

// BeginTransaction begins a row of records that apply together, or not at all.
type BeginTransaction struct {
	Name *string `kafka:"tag=0,null"`
}

// EndTransaction applies the records since BeginTransaction.
type EndTransaction struct{}

// AbortTransaction drops the records since BeginTransaction.
type AbortTransaction struct {
	Reason *string `kafka:"tag=0,null"`
}

// NoOp changes nothing. It shows that the controller works.
type NoOp struct{}
