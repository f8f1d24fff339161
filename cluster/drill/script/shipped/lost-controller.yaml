# The controller elects leaders: while there is none, what dies stays without one.
drill: the controller is lost, alone and with others
timing: short
topics: {rehearsal: {partitions: 6, replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
expect: {lost: 0, duplicated: 0, reordered: 0, cluster wait: 4s}
cases:
  it is stopped:                       {do: [stop controller, wait 5s, heal], expect: {cluster wait: 2s}}
  it dies:                             {do: [kill controller, wait 8s, heal]}
  it dies with the coordinators' head: {do: [kill coordinator-leader controller, wait 10s, heal], expect: {cluster wait: 8s}}
