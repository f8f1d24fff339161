# min.insync.replicas decides between writing on with a single copy and waiting for a second one.
drill: two of three brokers die at once, with min ISR 1 and with 2
timing: short
topics: {rehearsal: {replication: 3}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0}
cases:
  min ISR 1, writes go on:
    title: min ISR 1
    text: >
      The ISR is the list of replicas that are in sync. Min ISR is the shortest list with which the leader accepts a write with
      acks=all. This topic has three replicas, and Kafka's default: a min ISR of 1.
    question: &question What will the writer notice when {leader:rehearsal/0} and {follower:rehearsal/0} are killed, and repaired 10 s later?
    topics: {rehearsal: {min.insync.replicas: 1}}
    do: [kill leader:rehearsal/0 follower:rehearsal/0, wait 10s, heal]
    expect: {cluster wait: 6s}
  min ISR 2, writes wait for a second:
    title: min ISR 2
    text: >
      With a min ISR of 1, a record can be acknowledged while only one disk has it. This topic has three replicas, and a min ISR of 2.
    question: *question
    topics: {rehearsal: {min.insync.replicas: 2}}
    do: [kill leader:rehearsal/0 follower:rehearsal/0, wait 10s, heal]
