package impact

// The costs, which follow the name of a fault in its headline. testdata/sentences.txt shows sentences with real values.
const (
	writesStopped = "writes stopped for %s on %s"
	writesBriefly = "writes stopped for %s"
	soFar         = " so far"
	cutOffLeader  = "%s had only a cut-off leader for %s"
	stateUnknown  = "the state of %s was unknown"
	noCoordinator = "%s had no coordinator for %s"
	hadNoQuorum   = "%s had no quorum for %s"
	hasNoQuorum   = "%s has had no quorum for %s"

	recordsLost       = "%s lost"
	recordsLostWeakly = "%s lost for writers with acks=1"
	recordsTruncated  = "%s %s truncated (lost if acks=1)"
	truncatedBriefly  = "%s; loss if acks=1"

	stayedWritable  = "%s stayed writable"
	alreadyStopped  = "writes had already stopped on %s"
	stoppedLater    = "writes continued until a later failure"
	writesContinued = "writes continued"
	noOutageSeen    = "no outage was seen"
	awaitsWrite     = "nothing happens until the next write"
	notKnownYet     = "its effect is not known yet"
	notObserved     = "its effect on partitions was not observed"
	noPartitions    = "the cluster has no partitions"

	groupGotNothing  = "group %s got no records from %s for %s"
	groupGetsNothing = "group %s has got no records from %s for %s"
	noClientWaited   = "no client was seen to wait"

	mustHaveBeen     = "%s must have been %s"
	ledByOthers      = "other brokers lead %s instead"
	hadOtherReplicas = "its partitions had other replicas"
)

// The second line, about clients.
const (
	couldNot       = "%s could not %s for %s"
	cannot         = "%s has been unable to %s for %s"
	gotNoRecords   = "%s got no records for %s."
	madeNoCommit   = "Group %s made no commit for %s."
	clientsCanHang = "Connected clients can wait until their request timeout."
)

// The reasons.
const (
	uncleanElection  = "An unclean election chose %s, which lacked the records."
	mayHaveLost      = "An unclean election chose %s, so records may be lost."
	mayHaveLostWeak  = "A new leader was behind, so records with acks=1 may be lost."
	lackedQuorum     = "Nothing could fail over while %s had no quorum."
	tooFewInSync     = "Too few replicas were in sync without %s."
	noneInSync       = "No replica in sync was left to take over."
	leaderUnaware    = "The new leader had not heard of its election."
	awaitedFollower  = "Writes with acks=all waited for the follower %s."
	awaitedSeveral   = "Writes with acks=all waited for the followers %s."
	wasAlsoDown      = "%s was also down."
	wereAlsoDown     = "%s were also down."
	otherFault       = "Another fault had a part in this outage: %s."
	otherFaults      = "Other faults had a part in this outage: %s."
	leaderChanged    = "%s became the leader of %s after %s, which restarted the timeout."
	restUnexplained  = "The %s explains up to %s of the outage, and the rest is unexplained."
	restAfterChange  = "The %s explains up to %s after that election, and the rest is unexplained."
	offsetsOfOne     = "The offsets of group %s are in a partition with one replica."
	offsetsOfSeveral = "The offsets of %s are in partitions with one replica."
	exited           = "%s exited, %s."
	quorumElected    = "The quorum had a new leader after %s."
	shorterTimeout   = "The %s is %s here, and %s with Apache's defaults."
	timeoutIs        = "The %s is %s."
)

// The course of a recovery.
const (
	sessionEndsIn   = "The session of %s ends in %s."
	stillActive     = "The fault is still active after %s."
	catchingUp      = "%s %s catching up."
	inSyncAgain     = "%s returned after %s, and %s in sync."
	eachInSync      = "Each broker was away for up to %s, and all are in sync."
	backInTime      = "%s returned after %s, before the cluster noticed."
	wasOver         = "The fault ended after %s."
	rebalanced      = "The group rebalanced after %s."
	replaced        = "Another fault of %s followed after %s."
	recoveryUnknown = "The recovery is unknown, because %s."
)

// What a report adds.
const (
	othersKeptWorking = "The other %s kept working."
	othersStopped     = "Writes stopped for %s on %s."
	failedEarlier     = "Before this fault, writes had already stopped on %s."
	failedLater       = "A later failure stopped writes on %s."
	notWatched        = "kdrill did not watch the whole fault."
	noticedLate       = "The fault began before kdrill noticed it."
	notMeasured       = "The waits of clients were not measured, because no test client wrote to these partitions."
	neighboursWait    = "A producer can also wait for the leader's other partitions, which share its connection."
)
