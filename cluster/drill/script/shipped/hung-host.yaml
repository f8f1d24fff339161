# A host that hangs keeps its connections and answers nobody. The cluster replaces it within its session, but clients wait for their request timeout.
drill: the leader's host hangs
timing: short
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0, cluster wait: 4s}
cases:
  clients with the defaults of Java:   {do: [hang leader:rehearsal/0, wait 45s, heal]}
  clients with request.timeout.ms 5000: {clients: {writer: {request.timeout.ms: 5000}, reader: {request.timeout.ms: 5000}}, do: [hang leader:rehearsal/0, wait 15s, heal], expect: {client wait: 10s, read wait: 10s}}
