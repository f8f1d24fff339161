// Package sockdiag asks Linux for the socket of a TCP connection, see sock_diag(7). On other systems, it is empty.
package sockdiag
