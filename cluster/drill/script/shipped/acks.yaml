drill: the leader dies before its follower has copied, with acks=1 and acks=all
topics: {rehearsal: {replication: 2, min.insync.replicas: 1}}
clients: {writer: {produce: rehearsal, rate: 100/s}, reader: {consume: rehearsal}}
cases:
  acks=1:
    text: >
      With acks=1, the leader acknowledges a record as soon as it has it. {follower:rehearsal/0} follows {leader:rehearsal/0}. It hangs
      for half a second, which is too short to leave the in-sync replicas. At that moment, the leader dies.
    question: What will the writer notice?
    clients: {writer: {acks: 1}}
    do: &steps [pause follower:rehearsal/0, wait 500ms, kill leader:rehearsal/0, resume follower:rehearsal/0, wait 7s, heal]
    expect: {lost: any}
  acks=all:
    text: >
      With acks=all, the leader acknowledges a record when all in-sync replicas have it. {follower:rehearsal/0} hangs for half
      a second, and at that moment its leader, {leader:rehearsal/0}, dies.
    question: What will the writer notice?
    do: *steps
    expect: {lost: 0, duplicated: 0, reordered: 0}
