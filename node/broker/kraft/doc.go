// Package kraft makes a broker a member of a KRaft cluster.
//
// The controllers' log reaches the broker as images of the metadata ([image.Images]). From there it goes two ways. [Source]
// answers from the newest image, like a database that only the controllers write. [Metadata] and [Roles] turn the
// difference of two images into the requests that a controller with ZooKeeper sends its brokers, so that replicas and the
// metadata cache work the same way in both kinds of cluster. [Lifecycle] registers the broker and sends heartbeats, and
// [Forwarder] passes administrative requests to the active controller.
//
// Everything is safe for concurrent use.
package kraft
