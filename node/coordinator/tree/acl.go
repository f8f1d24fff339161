package tree

import (
	"net/netip"

	"kdrill/node/coordinator/proto"
)

// Allowed reports whether an ACL grants perm to a client with the identities ids.
func Allowed(acl []proto.ACL, perm int32, ids []proto.ID) bool {
	for _, id := range ids {
		if id.Scheme == "super" {
			return true
		}
	}
	for _, a := range acl {
		if a.Perms&perm == 0 {
			continue
		}
		if a.Scheme == "world" && a.ID.ID == "anyone" {
			return true
		}
		for _, id := range ids {
			if id.Scheme == a.Scheme && matches(a.ID, id) {
				return true
			}
		}
	}
	return false
}

func matches(granted, id proto.ID) bool {
	if granted.Scheme != "ip" {
		return granted.ID == id.ID
	}
	addr, err := netip.ParseAddr(id.ID)
	if err != nil {
		return false
	}
	if one, err := netip.ParseAddr(granted.ID); err == nil {
		return one == addr
	}
	prefix, err := netip.ParsePrefix(granted.ID)
	return err == nil && prefix.Contains(addr)
}

func validIPRange(s string) bool {
	if _, err := netip.ParseAddr(s); err == nil {
		return true
	}
	_, err := netip.ParsePrefix(s)
	return err == nil
}
