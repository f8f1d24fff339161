// Package compare contains the tests that need nodes of Apache, and benchmarks that compare them with embedded nodes.
//
// The tests run kdrill as its users do, and connect to clusters of real processes. Package need gets Kafka's jars from
// Maven.
//
// TestRealContainers needs no Java: it causes faults on nodes in Docker, Podman and Kubernetes.
//
// # The drill
//
// The drill applies the same faults to both clusters, at the same time and with the same timeouts: kill -9 of a
// follower, of the leader, of the controller and of a controller that leads, SIGTERM of the leader and of the
// controller, SIGSTOP of the leader for 12 s, and kill -9 of a ZooKeeper node and of their leader. It also deletes a
// topic and creates it again. Each step has its own topic, whose assignment determines which broker leads, which one
// follows and which one is the controller. The events come from the timelines. For each event and engine, the table
// shows the number of runs with it and the median of its time, and the ratio of the two medians.
//
//	KDRILL_DRILL=FOLDER go -C cmd/dev/compare test -run '^$' -bench Drill -benchtime 1x -timeout 60m
//
// saves each run in the folder, and the table covers all runs there.
//
// # The model of reassignments
//
//	go -C cmd/dev/compare test -v -run ModelOfMoves -timeout 30m
//
// sends the requests of twenty seeds to the model that the simulation in admin/reassign uses, and to Apache's nodes, and
// compares the answers and the states.
//
// # Memory and time to ready
//
//	go -C cmd/dev/compare test -run '^$' -bench 'Up$' -benchtime 3x -timeout 60m
//
// starts clusters of each engine in turn, with three ZooKeeper nodes and three brokers. Apache's nodes first get
// kdrill's default, a small heap, and then the heap of Apache's own scripts (kdrill up --heap apache). Memory is
// measured when all nodes serve, and again after an idle period. RSS counts pages that several processes share, such as
// those of the executable, for each of them. PSS divides them between the processes.
//
// # Many partitions
//
//	go -C cmd/dev/compare test -run '^$' -bench Scale -benchtime 1x -timeout 60m
//
// measures three brokers of each engine with 2,000 partitions of three replicas: creation, processor time while idle,
// memory, failover of a third of the leaders, and starts after kill -9 and after SIGTERM.
//
// # Copies
//
//	KDRILL_COPIES=1 go -C cmd/dev/compare test -v -run CopyFailsLike -timeout 60m
//
// plays ten sequences of faults and operations on clusters of Apache's nodes, and on their embedded copies.
//
//	go -C cmd/dev/compare test -run '^$' -bench Copy -benchtime 1x -timeout 60m
//
// measures the time and the memory of copies with 30 and 100 brokers.
//
// docs/figures.md contains the results.
//
// A test owns its cluster and the goroutines of its clients. Tests do not run at the same time.
package compare
