// Package auth authenticates the connections of a broker, with TLS certificates and with SASL PLAIN and SCRAM.
//
// [ReadListener] reads the security properties of one listener: certificates, trusted authorities, mechanisms and the
// users for PLAIN. [Listener.Security] creates a [wire.Authenticator] for each connection, which handles the SASL
// requests and names the principal. [ReadDialer] and [ReadClient] are the client side: they read how this node
// authenticates to others. SCRAM credentials are stored in znodes in the form of [Credential]. The broker finds them, and
// those of delegation tokens, through a [Lookup].
//
// The key and trust store of a listener can be replaced while it is open ([Listener.ReadStores], [Listener.Use]). New
// connections, incoming and outgoing, use the current stores. All other settings are immutable. An authenticator
// belongs to the goroutine of its connection.
//
// Sources: KIP-12, KIP-43, KIP-48, KIP-84, KIP-152, KIP-368, KIP-371, KIP-651; RFC 2253, 4616, 5802.
package auth
