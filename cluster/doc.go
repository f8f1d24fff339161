// Package cluster has the values that describe a Kafka cluster and its processes.
//
// A [Spec] lists the nodes of a cluster and their settings. It is stored as cluster.yaml in the cluster's folder, which has all its
// files. [Status], [admin.Event] and [Order] are the main values that a supervisor and its clients exchange.
//
// Package control has that client. Package host starts, watches and disturbs processes; it does not depend on Kafka. Package engine
// chooses the program of a node and writes its files. Package supervise is the supervisor, which only the main program imports.
//
// The configuration files of the nodes are generated from the spec. An order is a fault for certain nodes, such as kill broker-2.
package cluster
