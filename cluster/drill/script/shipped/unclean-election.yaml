# The last replica in sync dies, and one returns that lacks the newest records. May it lead?
drill: a replica that is behind may lead, or may not
topics: {rehearsal: {replication: 2, min.insync.replicas: 1}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0}
cases:
  it may not, writes wait:
    title: only a complete replica may lead
    text: >
      This partition has two replicas. {follower:rehearsal/0} dies first, and {leader:rehearsal/0} accepts records alone. Then that
      broker dies too, and {follower:rehearsal/0} returns without those records. By default, only a replica with all committed records may
      lead: one in the ISR, or since Kafka 4 an eligible one, which left the ISR when it was below min.insync.replicas.
    question: What will the writer notice?
    do: &steps [kill follower:rehearsal/0, wait 4s, kill leader:rehearsal/0, start follower:rehearsal/0, wait 5s, heal]
  it may, records are lost:
    title: any replica may lead
    text: >
      {follower:rehearsal/0} dies first, misses some records, and returns when {leader:rehearsal/0} is dead. This topic has
      unclean.leader.election.enable, so a replica outside the ISR may lead. Followers always make their logs match the leader's.
    question: What will the writer notice?
    topics: {rehearsal: {unclean.leader.election.enable: true}}
    do: *steps
    expect: {lost: any, duplicated: any, reordered: any}
