// Package e2e has the tests that drive the whole console: keys go in, and screens come out. A fake stands for the cluster.
package e2e
