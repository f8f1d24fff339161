// Package drill has the packages for drills: failure tests in files. This is a first drill, in a file for kdrill drill run:
//
//	topics:  {orders: {partitions: 2, replication: 3, min.insync.replicas: 2}}
//	clients: {writer: {produce: orders}, reader: {consume: orders}}
//	expect:  {lost: 0, duplicated: 0, cluster stall: 3s}
//	cases:
//	  the leader dies: {do: [kill leader:orders/0, wait 10s, heal]}
//
// Package script reads these files, play runs them, and report writes the results. Packages history and lanes show drills beside other faults.
package drill
