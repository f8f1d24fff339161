// Package api answers Kafka's requests. The table in apis.go has a row for each request, with its handler and its
// guard. The code of a request is in the file with its name, such as create_topics.go; some rows call another part of
// the broker directly.
//
// If an authorizer is configured, a guard runs before each handler, see package guard. Without one, only the requests
// between brokers are guarded. Quotas are in throttle.go.
//
// Handlers run on the goroutine of their connection. [Broker] is the interface through which they use the broker; all
// of it is safe for concurrent use.
package api
