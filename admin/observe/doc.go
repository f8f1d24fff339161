// Package observe watches a Kafka cluster, local or remote: once, or for as long as a console is open.
//
// An [Observer] polls brokers, watches ZooKeeper and keeps the results in its world. It publishes them as snapshots and
// events of package admin. [Once] runs the same queries one time. Values flow upwards; this package knows nothing about
// their display.
//
// A refresh costs a few requests per broker, however many topics there are. While ZooKeeper reports every change, the
// full list of topics is requested rarely, and snapshots share unchanged parts.
//
// On a cluster that kdrill did not start, an observer that is not in use changes to a quiet pace: see [Observer.AllowQuiet].
//
// For findings, the world also remembers a summary of the past, in the types of package history. They decide which additional
// data is worth reading. [Observer.Judge] and [Examine] read it, continue from a recording, and let package findings draw
// the conclusions.
// For a group that looks wrong, they also replay what package lookback reads from Kafka's logs.
//
// One goroutine owns the world. Anything that waits for a broker or a coordinator runs beside it and posts its answer.
package observe
