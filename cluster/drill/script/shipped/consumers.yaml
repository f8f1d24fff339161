# Each member of a group that goes or comes lets the others wait, and may hand records out again.
drill: consumers come and go, and the broker that coordinates them dies
timing: short
topics: {rehearsal: {partitions: 6, replication: 3, min.insync.replicas: 2}}
clients:
  writer: {produce: rehearsal, rate: 100/s}
  reader: {consume: rehearsal, group: rehearsal, members: 3, session.timeout.ms: 6000}
expect: {lost: 0, duplicated: 0, reordered: 0}
cases:
  one leaves:               {do: [stop reader-1, wait 5s, heal], expect: {read wait: 5s}}
  one dies:                 {do: [kill reader-1, wait 10s, heal], expect: {read wait: 10s}}
  one stands still:         {do: [pause reader-1, wait 10s, heal], expect: {read wait: 12s}}
  their coordinator dies:   {do: ["kill group-coordinator:rehearsal", wait 10s, heal], expect: {read wait: 10s}}
