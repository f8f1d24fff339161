package statement

// entry has the texts of a condition, with the [placeholders] of a statement.
type entry struct {
	long, short           string // without short, the long text leaves out the total
	lasting, shortLasting string // replace them while the duration is open
	label                 string
	reason                string // continues a long text that is a verdict
	// released and releasedLasting are the earlier words of an answer, which scripts search.
	released, releasedLasting string

	severity  Severity
	isOfState bool // the severity is that of the partitions' state
}

// catalogue has all words about faults. The terms for the states of a partition are those of admin.Condition.
var catalogue = [conditions]entry{
	// What a fault has cost partitions.
	NoWrites: {
		long:            "writes stopped {for} on {subject}",
		lasting:         "writes stopped {for} so far on {subject}",
		short:           "no writes {for} on {subject}",
		shortLasting:    "no writes {for} so far on {subject}",
		released:        "{subject} took no writes {for}",
		releasedLasting: "{subject} {has|have} taken no writes {for}",
	},
	OthersTookNoWrites: {
		long:     "writes stopped {for} on {n} other {partition|partitions}",
		released: "{n} other {partition|partitions} took no writes {for}",
	},
	OwnOutage:       {long: "the cluster itself failed only {for}, on {subject}; clients needed longer"},
	HadNoLeader:     {long: "at least {subject} had no leader, the longest {for}"},
	HadCutOffLeader: {long: "{subject} had only a cut-off leader"},
	Unjudged:        {long: "{subject} could not be judged"},
	NotJudgedYet:    {long: "its effect on {name} is not known yet"},
	FailingAlready:  {long: "{subject} {was|were} failing already"},
	FailedOtherwise: {long: "{subject} failed for another reason"},
	Continued:       {long: "with other faults, {name} failed {for}", released: "{name} {for} including other faults"},
	ContinuedInParts: {
		long:     "with other faults, {name} failed {for} (this fault: {own} in all)",
		released: "{name} {for} including other faults (this fault: {own} in all)",
	},
	InternalFailed:      {long: "{n} internal {partition|partitions} failed, too", released: "+{n} internal"},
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
		long:            "{name} could not write to {partitions} {for}",
		lasting:         "{name} has been unable to write to {partitions} {for}",
		short:           "{name}, {partitions}: no writes {for}",
		released:        "for {name}, {partitions} took no writes {for}",
		releasedLasting: "for {name}, {partitions} have taken no writes {for}",
	},
	WaitedBecause: {long: "main cause: {why}"},
	CouldNotRead:  {long: "{name} could not read {for}", lasting: "{name} has been unable to read {for}"},
	StoodStill:    {long: "{subject} got no records {for}", lasting: "{subject} {has|have} got no records {for}"},
	OnlyStopped:   {long: "only {subject} failed, {for}", lasting: "only {subject} {has|have} failed, {for}"},
	AlsoWaited:    {long: "{name} also waited for {cause}"},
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
	LostCoordinator: {long: "{group|groups} {name} lost {its|their} coordinator"},
	NewCoordinator:  {long: "new one within {time}"},
	NextCommit:      {long: "next commit within {time}"},
	NoCommit:        {long: "no commit seen for {time}"},
	GroupRebalanced: {long: "{subject} rebalanced"},
	NoRebalance:     {long: "no rebalance seen"},
	CommittedAgain: {
		long:    "group {name} lost its coordinator, and committed again within {time}",
		lasting: "group {name} lost its coordinator, and made no commit for {time}",
		short:   "group {name}: no commit for {time}",
	},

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
	QuorumTimeouts:    {long: "ZooKeeper's tickTime and syncLimit are shorter than Apache's defaults"},
	TryApacheTiming:   {long: "To try Apache's defaults, start another cluster: kdrill up --cluster apache --timing apache"},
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
	Prolonged:   {long: "the next fault prolonged the outage"},
	AlsoMissing: {long: "{name} {was|were} out of sync, too"},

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
	WeakLoss:           {long: "loss if acks=1"},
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
	TimesOut:         {long: "session timeout in {time}", short: "timeout in {time}", severity: Risk},
	Detected:         {long: "failure detected after {time}"},
	DetectedWithin:   {long: "failure detected within {time}"},
	AllDetected:      {long: "all detected after {time}"},
	ShutDown:         {long: "controlled shutdown"},
	Hindered:         {long: "{why}", severity: Risk},
	Restarting:       {long: "restarting", severity: Risk},
	StillFaulty:      {long: "still faulty: {in sync} of {all} in sync", short: "still faulty", severity: Risk},
	CatchingUp:       {long: "catching up: {in sync} of {all} in sync", short: "catching up", severity: Risk},
	CaughtUp:         {long: "back: {in sync} of {all} in sync", severity: Risk},
	Restarted:        {long: "process restarted after {time}"},
	RunningAgain:     {long: "running again after {time}"},
	NoFailover:       {long: "no failover: back after {time}"},
	InSyncAgain:      {long: "away {for}, in sync {own} later"},
	HealedInSync:     {long: "healed after {time}, in sync {own} later"},
	Lasted:           {long: "over after {time}"},
	RecoveryUnknown:  {long: "the recovery is unknown, because {why}"},
	Rebalanced:       {long: "group rebalanced after {time}"},
	EndedByNextFault: {long: "until the next fault"},
	EndedByHealing:   {long: "the outage lasted until the fault was healed"},
	EndedByQuorum:    {long: "the outage could not end before the quorum returned"},
	HandedOver:       {long: "a controlled shutdown moves the leaders first"},
	BeginningUnseen:  {long: "kdrill did not see the failure begin"},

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
	SomeFailBecause: {long: "{subject} {are state}:", reason: "{why}.", isOfState: true},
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
	NextWriteWaits:  {long: "The next write will wait for the follower.", severity: Risk},
	WorksWithMargin: {long: "Writes work,", reason: "with {in sync} of {all} replicas in sync{spare}.", severity: Risk},
	OthersWork:      {long: "The other brokers take writes,", reason: "with {in sync} of {all} replicas in sync{spare}.", severity: Risk},
	QuorumHolds:     {long: "Writes work,", reason: "and the quorum holds: {why}.", severity: Risk},
	Impaired:        {long: "Every partition has a leader,", reason: "but {why}.", severity: Risk},
	ReadsWork:       {long: "Reads work,", reason: "and group {name} is stable again.", severity: Good},
	WritesWork:      {long: "Writes work.", severity: Good},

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
	AllInSync:           {long: "All replicas are in sync."},
	LeftISR:             {long: "{cause} has left the ISR.", label: "{in sync} of {all} in sync", severity: Risk},
	DroppedFromISR:      {long: "The leader has dropped {cause} from the ISR.", label: "{in sync} of {all} in sync", severity: Risk},
	ReplicaCatchesUp:    {long: "{cause} is catching up.", label: "{in sync} of {all} in sync", severity: Risk},
	SeveralLeftISR:      {long: "{out} replicas are out of sync.", label: "{in sync} of {all} in sync", severity: Risk},
	NextFailureStopsAll: {long: "If the last replica in sync fails, reads and writes stop."},
	NextFailureRefuses:  {long: "If one more replica fails, acks=all is refused."},
}
