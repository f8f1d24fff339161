# The questions that everybody's first Kafka tutorial leaves open.
drill: broker, consumer and coordinator failures
timing: short                                                             # without it, limits in seconds are for Apache's timeouts
topics:
  topic-a: {partitions: 2, replication: 3, min.insync.replicas: 2}
  topic-b: {partitions: 1, replication: 3, min.insync.replicas: 2}
clients:
  writer: {produce: [topic-a, topic-b], rate: 50/s, keys: 10}             # acks=all, idempotent
  reader: {consume: [topic-a, topic-b], group: g1, members: 2, session.timeout.ms: 6000}
  # billing: {run: ./billing --brokers $BOOTSTRAP_SERVERS}               # your own program
expect: {lost: 0, duplicated: 0, reordered: 0}                            # in every case
cases:
  two members share, a second group reads all again:
    title: two groups read
    text: >
      A topic is split into partitions, and each partition has a replica on several brokers. One replica is the leader, which
      takes the writes. The others are followers, which copy them. A writer now sends 50 records a second. Two consumer groups
      read them: g1 with two members, and g2 with one.
    question: Nothing fails yet. Which records do the groups get?
    about: deliveries
    clients: {audit: {consume: [topic-a, topic-b], group: g2}}
    do: [wait 5s]
  a follower dies:
    text: >
      {leader:topic-a/0} leads partition 0 of topic-a, and {follower:topic-a/0} follows it, but may lead others. The leader and the followers that keep
      up are the in-sync replicas, or ISR. The writer uses acks=all, so the leader acknowledges a record only when the whole ISR has it.
    question: What will the writer notice when {follower:topic-a/0} is killed, and repaired 10 s later?
    do: [kill follower:topic-a/0, wait 10s, heal]
    expect: {cluster wait: 3s}
  the leader dies:
    text: >
      {leader:topic-a/0} leads topic-a/0, so all writes to that partition go there. A broker counts as dead when it has been silent
      for its session timeout. One node, the controller, then chooses new leaders from the ISR.
    question: What will the writer notice when {leader:topic-a/0} is killed?
    do: [kill leader:topic-a/0, wait 10s, heal]
    expect: {cluster wait: 3s}
  a consumer dies:
    text: >
      reader-1 and reader-2 are the members of the group g1, and each reads some of the partitions. The group's lag is the number
      of records after the position that it has last committed. So a healthy lag rises, and falls at each commit. A member counts as
      dead 6 s after its last heartbeat.
    question: What happens to the lag when reader-1 is killed, and repaired 10 s later?
    about: reads
    do: [kill reader-1, wait 10s, heal]
    expect: {read wait: 10s}
  one coordinator dies:
    title: one node of the quorum dies
    text: >
      A few further nodes store which brokers are alive, and the leader and ISR of each partition: KRaft's controllers, or the
      ZooKeeper nodes, which kdrill names coordinators.
      They work as long as a majority of them runs, which is called a quorum. Records never pass through them.
    question: What will the writer notice when their leader, {coordinator-leader}, is killed?
    do: [kill coordinator-leader, wait 5s, heal]
    expect: {cluster wait: 0s}
  no quorum, then a leader:
    title: a leader dies without a quorum
    text: >
      This case first kills {coordinator-majority}, so there is no quorum. The brokers keep their tasks, but each change of a leader
      or an ISR must be stored by a quorum.
    question: What will the writer notice when {leader:topic-a/0}, the leader of topic-a/0, is killed too?
    do: [kill coordinator-majority, kill leader:topic-a/0, wait 10s, heal]
  at least once:
    title: a response is lost
    text: >
      A connection can break after the broker has stored a record, but before the writer has the acknowledgement. The writer then
      sends the record again, so that it arrives "at least once". This writer is not idempotent: its writes have no sequence numbers.
    question: One response is lost, and then the leader dies. What is in the topics afterwards?
    about: records
    clients: {writer: {idempotent: false}}
    do: [fail produce --after --once, wait 1s, kill leader:topic-a/0, wait 10s, heal]
    expect: {duplicated: any}
  exactly once:
    title: idempotence and transactions
    text: >
      Now the writer is idempotent: it numbers its writes, and the brokers remember the numbers. A second client copies topic-a to
      topic-c in transactions. Each transaction stores the copies together with the client's position in topic-a, or neither.
    question: One response is lost, and then {group-coordinator:copier} dies, which stores that position. What is in the topics afterwards?
    about: records
    topics: {topic-c: {partitions: 2, replication: 3}}
    clients: {copier: {copy: topic-a, to: topic-c, group: copier, transactional: true}}
    do: [fail produce --topic topic-a --after --once, wait 1s, "kill group-coordinator:copier", wait 10s, heal]
  two brokers die:
    text: >
      A record on a single broker is lost with one disk. So a topic has a min ISR (min.insync.replicas): the fewest in-sync replicas
      with which its leader accepts a write with acks=all. These topics have three replicas, and a min ISR of 2.
    question: What will the writer notice when {leader:topic-a/0} and {follower:topic-a/0} are killed?
    do: [kill leader:topic-a/0 follower:topic-a/0, wait 8s, heal]
