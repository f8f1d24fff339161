# A network fails between some nodes only: all of them run, and each side takes the other for dead.
drill: links between nodes are cut
timing: short
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0}
cases:
  the leader and a follower:         {do: [cut leader:rehearsal/0 follower:rehearsal/0, wait 8s, heal]}   # a leader that does not reach the controller cannot go on without the follower
  the leader and its coordinators:   {do: [cut leader:rehearsal/0 coordinators, wait 8s, heal], expect: {cluster wait: 4s}}
  a follower and its coordinators:   {do: [cut follower:rehearsal/0 coordinators, wait 8s, heal], expect: {cluster wait: 4s}}
  the leader's connections break:    {do: [reset leader:rehearsal/0, wait 3s], expect: {cluster wait: 2s}}
