// Package client is the screen with the waits of one application that uses the proxy. It explains each as kdrill proxy waits does.
package client
