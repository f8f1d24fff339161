package cluster

import (
	"kdrill/admin/security/identity"
	"kdrill/cluster/host"
)

// StoredID returns the id that the nodes of the local cluster in dir have stored. See [identity.Stored].
func StoredID(dir string) string { return identity.Stored(host.NodeFolder(dir, "")) }

// Identity returns a new pin that accepts only this cluster. Every client of kdrill that uses the addresses of a status needs one.
func (s *Status) Identity() *identity.Pin {
	if s.Attached != nil {
		return identity.Expect(s.Attached.ID)
	}
	return identity.Local(host.NodeFolder(s.Directory, ""))
}
