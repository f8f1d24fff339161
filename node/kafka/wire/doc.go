// Package wire carries Kafka's protocol over TCP: frames, request and response headers, the table of supported
// versions, a server and a client connection.
//
// A [Server] reads a frame, decodes its header and, with kmsg, its body, passes the [Request] to a [Handler] and writes
// the response. A [Client] numbers requests, writes them in order and matches the replies, which arrive in the same
// order. A malformed frame ends only its own connection.
//
// Each served connection has one goroutine, which handles one request at a time. So replies have the order of the
// requests, and a long poll delays only its own connection. A Produce request that waits for its acks ([Request.Later])
// does not delay the next Produce. A second goroutine answers these requests in order. A Client is safe for concurrent
// use and has one goroutine for replies.
//
// Layouts (all integers big endian):
//
//	frame            int32 size | header | body
//	request header   int16 key | int16 version | int32 correlation id   (v0, only ControlledShutdown v0)
//	                 … | nullable string client id                      (v1)
//	                 … | tags                                           (v2, flexible versions)
//	response header  int32 correlation id                               (v0, and always for ApiVersions)
//	                 … | tags                                           (v1, flexible versions)
//
// Source: https://kafka.apache.org/protocol, KIP-482, KIP-511.
package wire
