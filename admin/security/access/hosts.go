package access

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"
)

// covers reports whether the host of a rule includes a host, which may also be a range.
func (s Settings) covers(ofRule, host string) bool {
	outer, err := netip.ParsePrefix(ofRule)
	if err != nil {
		return ofRule == Any || ofRule == host
	}
	if address, err := netip.ParseAddr(host); err == nil {
		return s.Ranges && outer.Contains(address)
	}
	inner, err := netip.ParsePrefix(host)
	return s.Ranges && err == nil && outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}

// asBrokersWrite returns an address in Java's spelling, because brokers compare the texts. It returns other texts unchanged.
func asBrokersWrite(host string) string {
	address, err := netip.ParseAddr(host)
	if err != nil || address.Zone() != "" {
		return host
	}
	if address = address.Unmap(); address.Is4() {
		return address.String()
	}
	groups := make([]string, 8)
	for i := range groups {
		groups[i] = fmt.Sprintf("%x", binary.BigEndian.Uint16(address.AsSlice()[2*i:]))
	}
	return strings.Join(groups, ":")
}

// useless returns why the host of a rule matches no client, or an empty text if it can match one.
func (s Settings) useless(host string) string {
	address, noAddress := netip.ParseAddr(host)
	_, noRange := netip.ParsePrefix(host)
	switch {
	case host == Any, noRange == nil && s.Ranges:
	case noRange == nil:
		return "these brokers do not match address ranges, which need Kafka 4.4"
	case noAddress != nil:
		return "brokers only compare IP addresses, not names or patterns"
	case address.IsUnspecified():
		return "no client has this address, and * stands for any"
	case asBrokersWrite(host) != host:
		return "brokers write this address as " + asBrokersWrite(host)
	}
	return ""
}
