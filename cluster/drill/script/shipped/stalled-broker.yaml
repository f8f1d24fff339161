# A long garbage collection, a frozen virtual machine: the broker comes back and still believes that it leads.
drill: a broker stands still for 5 s
timing: short
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0}
cases:
  a follower:                 {do: [pause follower:rehearsal/0, wait 5s, resume follower:rehearsal/0, wait 3s], expect: {cluster wait: 4s}}
  the leader:                 {do: [pause leader:rehearsal/0, wait 5s, resume leader:rehearsal/0, wait 3s], expect: {cluster wait: 4s}}
  the leader, and acks=1:     {clients: {writer: {acks: 1}}, do: [pause leader:rehearsal/0, wait 5s, resume leader:rehearsal/0, wait 3s], expect: {lost: any, duplicated: any, reordered: any}}
