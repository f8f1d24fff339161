// Package network accepts the clients of a broker. [Listeners] are its sockets, which can be added and removed while it
// runs. [Connections] counts the clients and applies the limits of Kafka's properties and quotas: it delays or refuses
// new clients and closes idle ones. Package wire serves the accepted connections.
//
// Both types are safe for concurrent use.
package network
