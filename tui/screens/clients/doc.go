// Package clients is the screen with the applications that use the proxy: what each reads and writes, its errors, and what it waits for now.
//
// The rows come from the latest report of the proxy. Without a proxy, the screen starts one.
package clients
