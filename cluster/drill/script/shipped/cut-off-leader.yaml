drill: a leader is cut off from the cluster, but clients still reach it
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal, request.timeout.ms: 3000}, reader: {consume: rehearsal}}
cases:
  acks=1:
    text: >
      {leader:rehearsal/0} loses its links to all other nodes, but not to the clients. The cluster elects another leader, and
      {leader:rehearsal/0} cannot learn that. The writer uses acks=1, so it needs only the acknowledgement of the leader that it knows.
    question: What is in the topic after the links are repaired?
    about: records
    clients: {writer: {acks: 1}}
    do: &steps [cut leader:rehearsal/0, wait 10s, heal]
    expect: {lost: any}
  acks=all:
    text: >
      {leader:rehearsal/0} is cut off, and still takes itself for the leader. The writer uses acks=all, so a leader must wait for its
      in-sync followers. It cannot remove them from that list without the rest of the cluster.
    question: What is in the topic after the links are repaired?
    about: records
    do: *steps
    expect: {lost: 0, duplicated: 0, reordered: 0}
