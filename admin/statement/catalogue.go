package statement

// entry has the texts of a condition, with the [placeholders] of a statement.
type entry struct {
	long, short           string // without short, the long text leaves out the total
	lasting, shortLasting string // replace them while the duration is open
	label                 string
	reason                string // continues a long text that is a verdict

	severity  Severity
	isOfState bool // the severity is that of the partitions' state
}

// catalogue has all words about faults. The terms for the states of a partition are those of admin.Condition.
var catalogue = [conditions]entry{
	// What a fault has cost partitions.
	NoWrites: {
		long:    "{subject} took no writes {for}",
		lasting: "{subject} {has|have} taken no writes {for}",
		short:   "{subject}: no writes {for}",
		label:   "no writes",
	},
	OthersTookNoWrites:  {long: "{n} other {partition|partitions} took no writes {for}"},
	HadNoLeader:         {long: "at least {subject} had no leader, the longest {for}"},
	HadCutOffLeader:     {long: "{subject} had only a cut-off leader"},
	Unjudged:            {long: "{subject} could not be judged"},
	NotJudgedYet:        {long: "its effect on {name} is not known yet"},
	FailingAlready:      {long: "{subject} {was|were} failing already"},
	FailedOtherwise:     {long: "{subject} failed for another reason"},
	Continued:           {long: "{name} {for} including other faults"},
	ContinuedInParts:    {long: "{name} {for} including other faults (this fault: {own} in all)"},
	InternalFailed:      {long: "+{n} internal"},
	RecordingHasGap:     {long: "the recording has a gap"},
	MayHaveWaitedLonger: {long: "clients may have waited longer"},

	// What the absence of a broker means, if no clock has measured its fault.
	LedByOthers:      {long: "{subject} {has|have} a substitute leader"},
	ReplicasMissing:  {long: "{n} {replica is|replicas are} out of sync"},
	MustHaveFailed:   {long: "{name} must have been {state}", isOfState: true},
	HadOtherReplicas: {long: "its partitions had other replicas"},
	MorePaused:       {long: "{n} more {group|groups} paused"},
	PausedCommits:    {long: "group {name} did not commit {for}"},

	// What a fault has cost clients.
	CouldNotWrite: {long: "{name} could not write {for}", lasting: "{name} has been unable to write {for}"},
	CouldNotWriteTo: {
		long:    "for {name}, {partitions} took no writes {for}",
		lasting: "for {name}, {partitions} have taken no writes {for}",
		short:   "{name}, {partitions}: no writes {for}",
	},
	CouldNotRead: {long: "{name} could not read {for}", lasting: "{name} has been unable to read {for}"},
	StoodStill:   {long: "{subject} got no records {for}", lasting: "{subject} {has|have} got no records {for}"},
	OnlyStopped:  {long: "only {subject} failed, {for}", lasting: "only {subject} {has|have} failed, {for}"},
	AlsoWaited:   {long: "{name} also waited for {cause}"},
	ClientsCanHang: {
		long:     "Connected clients can wait until their request timeout, up to {time} here.",
		lasting:  "Connected clients can wait until their request timeout.",
		short:    "connected clients can wait until their request timeout",
		label:    "clients can hang",
		reason:   "Requests to a paused broker hang for {why}.",
		severity: Risk,
	},
	NeighboursCanWait: {long: "A producer can also wait for the leader's other partitions, which share its connection."},
	NotMeasured:       {long: "The waits of clients were not measured: no test client wrote to these partitions.", label: "not measured"},
	NoWaitAtProxy:     {long: "No client of the proxy waited. Other clients were not measured.", label: "none by proxy"},
	NoWaitSeen:        {long: "No test client waited.", label: "none seen"},

	// What the fault of its coordinator has cost a group.
	LostCoordinator: {long: "{group|groups} {name} lost {its|their} coordinator", short: "{name} lost {its|their} coordinator"},
	NewCoordinator:  {long: "new one within {time}"},
	NextCommit:      {long: "next commit within {time}", short: "commit in {time}"},
	NoCommit:        {long: "no commit seen for {time}", short: "no commit {time}", severity: Risk},
	GroupRebalanced: {long: "{subject} rebalanced"},
	NoRebalance:     {long: "no rebalance seen"},
	NoReadWait:      {long: "no wait seen"},

	// The timeouts on which a duration depends.
	SessionTimeout: {
		long:   "session timeout {timeout}",
		reason: "The cluster needs about this timeout to notice a silent broker.",
	},
	LagTimeout: {
		long:   "replica.lag.time.max.ms {timeout}",
		short:  "replica lag timeout {timeout}",
		reason: "A leader waits 1 to 1.5 times this timeout for a follower.",
	},
	ConsumerTimeout: {
		long:   "consumer's session timeout {timeout}",
		short:  "session timeout {timeout}",
		reason: "The group needs about this timeout to notice a silent consumer.",
	},
	QuorumTimeouts: {long: "ZooKeeper's tickTime and syncLimit are shorter than Apache's defaults"},
	TryApacheTiming: {
		long:  "To try Apache's defaults, start another cluster: kdrill up --cluster apache --timing apache",
		short: "--timing apache",
		label: "short timeouts",
	},
	TryClientDefaults: {long: "To try a library's defaults, start the clients with: kdrill client start --like java"},

	// Why partitions took no writes.
	InState:          {long: "{state}"},
	SomeInState:      {long: "{state} in {subject}"},
	SomeOffline:      {long: "{n} of them went offline", lasting: "{subject} offline"},
	HadUnawareLeader: {long: "{subject} had a leader that did not lead", lasting: "{subject} {are state}"},
	AwaitedLeader:    {long: "{subject} waited for a new leader", lasting: "{subject} {waits|wait} for a new leader"},
	LostLeader:       {long: "{subject} lost {its|their} leader"},
	AwaitedOwnLeader: {long: "{subject} waited for {its|their} leader"},
	AwaitedFollower: {
		long:         "{subject} waited for a follower's ack",
		lasting:      "{subject} {waits|wait} for a follower's ack",
		short:        "{n} waited for a follower's ack",
		shortLasting: "{n} {waits|wait} for a follower's ack",
	},
	Prolonged: {long: "the next fault prolonged the outage"},

	// Answers without an outage.
	NotKnownYet:       {long: "its effect is not known yet"},
	StayedWritable:    {long: "{subject} stayed writable"},
	NoOutage:          {long: "caused no outage"},
	NoOutageSeen:      {long: "no outage was seen; only a client shows delays"},
	Unobserved:        {long: "its effect on partitions was not observed"},
	NoPartitions:      {long: "the cluster has no partitions of its own"},
	NoReplicaHit:      {long: "hit no replica of the selection"},
	BrokersUnaffected: {long: "the brokers are not affected"},
	AwaitsWrite:       {long: "nothing happens until the next write"},
	AwaitsWriteTo:     {long: "nothing happens until the next write to {name}"},
	NoBlockedWrite:    {long: "no blocked write seen"},
	LeadersMoved:      {long: "its leaders moved, but clients may have waited for the old ones"},
	Stored:            {long: "{why}"},

	// Lost records.
	Lost:               {long: "{loss where}", short: "{loss}", label: "{subject} lost records", severity: Harm},
	Truncated:          {long: "{loss where}", short: "{loss}", label: "possible loss with acks=1", severity: Risk},
	WeakLossUnknown:    {long: "loss with acks=1 unknown"},
	UncleanLossUnknown: {long: "unclean election: loss unknown"},
	CanLoseRecords:     {long: "Records can be lost:", reason: "{cause} may still accept writes with acks=1.", severity: Harm},

	// What the fault of a consumer has cost its group.
	Unread: {
		long:         "group {name} got no records from {partitions} {for}",
		lasting:      "group {name} gets no records from {partitions}",
		short:        "its group got no records from {partitions} {for}",
		shortLasting: "its group gets no records from {partitions}",
	},
	UnreadYet: {long: "group {name} gets no records from {partitions} yet"},
	UnreadUntilNextFault: {
		long:  "group {name} got no records from {partitions} until the next fault",
		short: "its group got no records from {partitions} until the next fault",
	},
	SessionPending: {long: "the session of {cause} has not timed out yet"},
	SessionEnded:   {long: "its session ended after {time}"},
	GroupEmpty:     {long: "group {name} has no members"},
	GroupWhole:     {long: "group {name} has all its partitions"},

	// The course of a fault: how far its recovery is.
	Active:           {long: "fault still active"},
	TimesOut:         {long: "session timeout in {time}", severity: Risk},
	Detected:         {long: "failure detected after {time}", short: "detected after {time}"},
	DetectedWithin:   {long: "failure detected within {time}", short: "detected within {time}"},
	AllDetected:      {long: "all detected after {time}"},
	ShutDown:         {long: "controlled shutdown"},
	Hindered:         {long: "{why}", severity: Risk},
	Restarting:       {long: "restarting", severity: Risk},
	StillFaulty:      {long: "still faulty: {in sync} of {all} in sync", severity: Risk},
	CatchingUp:       {long: "catching up: {in sync} of {all} in sync", severity: Risk},
	CaughtUp:         {long: "back: {in sync} of {all} in sync", severity: Risk},
	Restarted:        {long: "process restarted after {time}"},
	RunningAgain:     {long: "running again after {time}", short: "back after {time}"},
	NoFailover:       {long: "no failover: back after {time}"},
	InSyncAgain:      {long: "away {for}, in sync {own} later", short: "away {for}"},
	HealedInSync:     {long: "healed after {time}, in sync {own} later", short: "healed after {time}"},
	Lasted:           {long: "over after {time}"},
	RecoveryUnknown:  {long: "the recovery is unknown, because {why}", short: "recovery unknown"},
	Rebalanced:       {long: "group rebalanced after {time}", short: "rebalanced after {time}"},
	EndedByNextFault: {long: "until the next fault"},

	// What the faults have done to the quorum.
	LostQuorum: {
		long:    "{cause} had no quorum {for}",
		lasting: "{cause} has had no quorum {for}",
		short:   "no quorum {for}",
	},
	WithoutQuorum: {
		long:    "{cause} had no quorum, so nothing could fail over",
		lasting: "{cause} has no quorum, so nothing can fail over",
	},
	PreventedFailover: {long: "this prevented the failover of {cause}"},
	QuorumElected:     {long: "new leader of the quorum after {time}"},
	QuorumLacksLeader: {long: "the quorum has no leader yet"},

	// What fails now.
	Failing:        {long: "{subject} {are state}", short: "{n} {are state}", label: "{state}", isOfState: true},
	AllFailing:     {long: "{subject} {takes|take} no writes", short: "{n} {takes|take} no writes", severity: Harm},
	CannotWrite:    {long: "{name} cannot write", severity: Harm},
	CannotWriteTo:  {long: "{name} cannot write to {cause}", severity: Harm},
	CannotRead:     {long: "{name} cannot read", severity: Harm},
	CannotReadSome: {long: "{name} cannot read {partitions}", severity: Harm},

	// What the state of the cluster means for its clients.
	FailsBecause:    {long: "{State}:", reason: "{why}.", label: "{state}", isOfState: true},
	SomeFailBecause: {long: "{subject} {are state}{internal}:", reason: "{why}.", isOfState: true},
	NoBrokerAnswers: {long: "No broker answers.", reason: "The state of the partitions is unknown.", severity: Harm},
	NothingFailsOver: {
		long:     "Nothing can fail over:",
		reason:   "{why}. If a broker dies now, its partitions get no new leader.",
		severity: Harm,
	},
	MayAskOldLeader: {long: "Every partition has a leader,", reason: "but clients may still ask {cause}.", severity: Risk},
	MayAskOldLeaderOf: {
		long:     "Every partition has a leader,",
		reason:   "but clients may still ask {cause}, the old leader of {name}.",
		severity: Risk,
	},
	AwaitsMembers:   {long: "Records wait:", reason: "group {name} has no members.", severity: Risk},
	AwaitsRebalance: {long: "Records wait:", reason: "group {name} is rebalancing.", severity: Risk},
	AwaitsSession:   {long: "Records wait:", reason: "group {name} waits for the session timeout of {cause}.", severity: Risk},
	ConsumerFailed:  {long: "{name} cannot read {partitions}:", reason: "their consumer has failed.", severity: Risk},
	ClientWaits:     {long: "{why},", reason: "although every partition has a leader.", severity: Risk},
	MayBeDelayed:    {long: "Every partition has a leader.", reason: "Clients may still be delayed.", severity: Risk},
	WritesUnknown: {
		long:     "Every partition has a leader.",
		reason:   "Whether all of them take writes is unknown.",
		severity: Risk,
	},
	NextWriteWaits:          {long: "The next write will wait for the follower.", severity: Risk},
	WorksWithMargin:         {long: "Writes work now:", severity: Risk},
	WorksWithoutMargin:      {long: "Writes work, with no margin:", severity: Risk},
	OthersWork:              {long: "The other brokers take writes:", severity: Risk},
	OthersWorkWithoutMargin: {long: "The other brokers take writes, with no margin:", severity: Risk},
	QuorumHolds:             {long: "Writes work now.", reason: "The quorum holds: {why}.", severity: Risk},
	Impaired:                {long: "Every partition has a leader,", reason: "but {why}.", severity: Risk},
	ReadsWork:               {long: "Reads work now.", reason: "Group {name} is stable again.", severity: Good},
	WritesWork:              {long: "Writes work now.", severity: Good},

	// What the state of one partition means.
	StartFirst: {long: "Offline:", reason: "start {cause} first.", label: "offline", severity: Harm},
	Offline:    {long: "Offline:", reason: "clients can neither write nor read.", label: "offline", severity: Harm},
	Refuses:    {long: "Below min ISR:", reason: "writes with acks=all fail.", label: "below min ISR", severity: Harm},
	RefusesWithoutEnd: {
		long:     "Below min ISR:",
		reason:   "acks=all fails, and a new leader reports no end offset.",
		label:    "below min ISR",
		severity: Harm,
	},
	StateUnknown: {long: "Whether writes work is unknown:", reason: "{why}."},
	ProducerWaits: {
		long:     "Partition {name} takes writes now,",
		reason:   "but {cause} still waits.",
		label:    "producer waits",
		severity: Risk,
	},
	PartitionWorks: {long: "Partition {name} takes writes now.", severity: Good},

	// What happens to a write.
	WriteRefused:     {long: "refused", isOfState: true},
	WriteBlocked:     {long: "blocked", isOfState: true},
	WriteLacksLeader: {long: "no leader", isOfState: true},

	// Sentences that explain a meaning.
	AllHaveLeaders:      {long: "Every partition has a leader."},
	AllInSync:           {long: "All replicas are in sync."},
	InSync:              {long: "{replicas} in sync, min ISR {needed}."},
	InSyncIn:            {long: "{replicas} in sync, min ISR {needed} in topic {name}."},
	LeftISR:             {long: "{cause} has left the ISR.", label: "{in sync} of {all} in sync", severity: Risk},
	DroppedFromISR:      {long: "The leader has dropped {cause} from the ISR.", label: "{in sync} of {all} in sync", severity: Risk},
	ReplicaCatchesUp:    {long: "{cause} is catching up.", label: "{in sync} of {all} in sync", severity: Risk},
	SeveralLeftISR:      {long: "{out} replicas are out of sync.", label: "{in sync} of {all} in sync", severity: Risk},
	NextFailureStopsAll: {long: "If the last replica in sync fails, reads and writes stop."},
	NextFailureRefuses:  {long: "If one more replica fails, acks=all is refused."},
	NextFailureSurvived: {long: "Writes survive one more failure."},
}
