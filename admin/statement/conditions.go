package statement

// Condition is what a statement says about its subject. The catalogue has its words.
type Condition int

// The conditions.
const (
	Nothing Condition = iota

	// What a fault has cost partitions.
	NoWrites
	OthersTookNoWrites
	OwnOutage
	HadNoLeader
	HadCutOffLeader
	Unjudged
	NotJudgedYet
	FailingAlready
	FailedOtherwise
	Continued
	ContinuedInParts
	InternalFailed
	RecordingHasGap
	MayHaveWaitedLonger

	// What the absence of a broker means, if no clock has measured its fault.
	LedByOthers
	ReplicasMissing
	MustHaveFailed
	HadOtherReplicas
	PausedCommits
	MorePaused

	// What a fault has cost clients.
	CouldNotWrite
	CouldNotWriteTo
	WaitedBecause
	CouldNotRead
	StoodStill
	OnlyStopped
	AlsoWaited
	ClientsCanHang
	NeighboursCanWait
	NotMeasured
	NoWaitAtProxy
	NoWaitSeen

	// What the fault of its coordinator has cost a group.
	LostCoordinator
	NewCoordinator
	NextCommit
	NoCommit
	GroupRebalanced
	NoRebalance
	CommittedAgain

	// The timeouts on which a duration depends.
	SessionTimeout
	LagTimeout
	ConsumerTimeout
	QuorumTimeouts
	TryApacheTiming
	TryClientDefaults

	// Why partitions took no writes.
	InState
	SomeInState
	SomeOffline
	AwaitedLeader
	HadUnawareLeader
	LostLeader
	AwaitedOwnLeader
	AwaitedFollower
	Prolonged
	AlsoMissing

	// Answers without an outage.
	NotKnownYet
	StayedWritable
	NoOutage
	NoOutageSeen
	Unobserved
	NoPartitions
	NoReplicaHit
	BrokersUnaffected
	AwaitsWrite
	AwaitsWriteTo
	NoBlockedWrite
	LeadersMoved
	Stored

	// Lost records.
	Lost
	Truncated
	WeakLoss // the shortest form of Truncated
	WeakLossUnknown
	UncleanLossUnknown
	CanLoseRecords

	// What the fault of a consumer has cost its group.
	Unread
	UnreadYet
	UnreadUntilNextFault
	SessionPending
	SessionEnded
	GroupEmpty
	GroupWhole

	// The course of a fault: how far its recovery is.
	Active
	TimesOut
	Detected
	DetectedWithin
	AllDetected
	ShutDown
	Hindered
	Restarting
	StillFaulty
	CatchingUp
	CaughtUp
	Restarted
	RunningAgain
	NoFailover
	InSyncAgain
	Rebalanced
	HealedInSync
	Lasted
	EndedByNextFault
	EndedByHealing
	EndedByQuorum
	HandedOver
	BeginningUnseen
	RecoveryUnknown

	// What the faults have done to the quorum.
	LostQuorum
	WithoutQuorum
	PreventedFailover
	QuorumElected
	QuorumLacksLeader

	// What fails now.
	Failing
	AllFailing
	CannotWrite
	CannotWriteTo
	CannotRead
	CannotReadSome

	// What the state of the cluster means for its clients.
	FailsBecause
	SomeFailBecause
	NoBrokerAnswers
	NothingFailsOver
	MayAskOldLeader
	MayAskOldLeaderOf
	AwaitsMembers
	AwaitsRebalance
	AwaitsSession
	ConsumerFailed
	ClientWaits
	MayBeDelayed
	WritesUnknown
	NextWriteWaits
	WorksWithMargin
	OthersWork
	QuorumHolds
	Impaired
	ReadsWork
	WritesWork

	// What the state of one partition means.
	StartFirst
	Offline
	Refuses
	RefusesWithoutEnd
	StateUnknown
	ProducerWaits
	PartitionWorks

	// What happens to a write.
	WriteRefused
	WriteBlocked
	WriteLacksLeader

	// Sentences that explain a meaning.
	AllInSync
	LeftISR
	DroppedFromISR
	ReplicaCatchesUp
	SeveralLeftISR
	NextFailureStopsAll
	NextFailureRefuses

	conditions // their number
)
