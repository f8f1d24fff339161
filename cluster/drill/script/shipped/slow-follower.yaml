# Writes with acks=all are as fast as the slowest replica in sync.
drill: a follower is slow
timing: short
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0, cluster wait: 4s}
cases:
  its links are long:           {do: [slow follower:rehearsal/0 brokers 200ms, wait 5s, heal]}
  its links are narrow:         {do: [throttle follower:rehearsal/0 brokers 100kB, wait 5s, heal]}
  it has little processor time: {do: [starve follower:rehearsal/0 20%, wait 5s, heal]}
