# A broker that cannot write ends. It cannot start again before there is space.
drill: the disk of a broker is full
timing: short
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0, cluster wait: 4s}
cases:
  of a follower:    {do: [fill follower:rehearsal/0, wait 8s, heal]}
  of the leader:    {do: [fill leader:rehearsal/0, wait 8s, heal]}
