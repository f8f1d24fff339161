// Package quota limits the load that clients may cause on a broker: bytes produced and fetched per second, a share of
// request time, changes of topics, and new connections per address.
//
// [Limits] are the configured quotas of users, clients and addresses. They are immutable, and find the quota that
// applies to a request. [Quotas] measures: [Quotas.Take] records an amount and returns how long the sender must pause
// to bring the rate over the windows back within its limit (KIP-13, KIP-124, KIP-219). Clients without a limit are not
// measured. [Change] counts changes of topics, in a broker or a controller. A [Throttle] limits replication traffic.
//
// Limits are replaced as a whole; each meter has a small lock. Time is an argument everywhere.
package quota
