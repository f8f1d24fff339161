package layout

import (
	"net/url"
	"strings"
)

// DefaultEntity is the name under /config for all entities without a configuration of their own.
const DefaultEntity = "<default>"

// Sanitize converts a user name or client id to the name of a znode.
func Sanitize(name string) string {
	return strings.NewReplacer("+", "%20", "*", "%2A", "~", "%7E").Replace(url.QueryEscape(name))
}

// Unsanitize is the inverse of [Sanitize].
func Unsanitize(name string) (string, error) { return url.PathUnescape(name) }
