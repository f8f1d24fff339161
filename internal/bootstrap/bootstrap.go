// Package bootstrap reads the addresses of brokers, for the flag, the form, a context and a client.properties alike.
//
// The package holds pure functions.
package bootstrap

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Split returns the addresses in lists, without checking them. Like Apache's clients, it drops the name of a listener before an
// address. It also drops the quotes and the final slash that come with a copied value.
func Split(lists ...string) (addresses []string) {
	for _, address := range fields(lists) {
		if _, rest, hasListener := strings.Cut(address, "://"); hasListener && rest != "" {
			address = strings.TrimSuffix(rest, "/")
		}
		addresses = append(addresses, address)
	}
	return addresses
}

func fields(lists []string) []string {
	isSeparator := func(r rune) bool { return r == ',' || r == '"' || r == '\'' || unicode.IsSpace(r) }
	return strings.FieldsFunc(strings.Join(lists, ","), isSeparator)
}

// TLSPrefix returns the first prefix in lists that promises TLS, such as SASL_SSL://, or "" if there is none.
func TLSPrefix(lists ...string) string {
	for _, address := range fields(lists) {
		listener, _, hasListener := strings.Cut(address, "://")
		name := strings.ToUpper(listener)
		isSecure := strings.HasSuffix(name, "SSL") || strings.HasSuffix(name, "TLS") || name == "HTTPS"
		if hasListener && isSecure {
			return listener + "://"
		}
	}
	return ""
}

// Check returns an error for the first address that is not host:port. An empty host is this machine.
func Check(addresses []string) error {
	for _, address := range addresses {
		if at := strings.LastIndex(address, "@"); at >= 0 { // the part before it may be a password
			return fmt.Errorf("%s: write host:port, without a login", address[at+1:])
		}
		host, port, err := net.SplitHostPort(address)
		if err != nil || strings.ContainsAny(host, "/=<>{}$") {
			return fmt.Errorf("%s: write host:port, such as localhost:9092", address)
		}
		if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
			return fmt.Errorf("%s: write host:port, with a port from 1 to 65535", address)
		}
	}
	return nil
}

// Overlap reports whether two lists have an address in common. It ignores the spelling of a host, and resolves no name.
func Overlap(some, others []string) bool {
	others = Split(others...)
	return slices.ContainsFunc(Split(some...), func(address string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return canonical(address) == canonical(other) })
	})
}

func canonical(address string) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host = address
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if ip := net.ParseIP(host); host == "" || ip.IsLoopback() || ip.IsUnspecified() {
		host = "localhost"
	}
	return net.JoinHostPort(host, strings.TrimLeft(port, "0"))
}
