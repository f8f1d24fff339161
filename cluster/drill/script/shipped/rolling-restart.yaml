# An upgrade: every node is restarted, each once the cluster can spare it. Applications should hardly notice.
drill: every node is restarted, one after the other
timing: short
topics: {rehearsal: {partitions: 6, replication: 3, min.insync.replicas: 2}}
clients:
  writer: {produce: rehearsal, rate: 100/s}
  reader: {consume: rehearsal, members: 2}
expect: {lost: 0, duplicated: 0, reordered: 0, cluster wait: 2s}
cases:
  brokers:      {do: [restart brokers]}
  coordinators: {do: [restart coordinators]}
  consumers:    {do: [restart reader-1 reader-2], expect: {cluster wait: 0s, read wait: 10s}}
