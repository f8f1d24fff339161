// Package kclient sends requests to brokers, and explains their errors.
//
// A [Config] describes the way to a cluster. A [Client] queries its brokers and changes it. Each broker has its own deadline, so a broker that
// hangs delays only its own column. A Client is safe for concurrent use.
package kclient
