package security

import (
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// MaxVersions returns the newest versions of requests that kdrill sends to other people's brokers.
//
// ApiVersions precedes the negotiation, so every broker must cope with it. Version 5 only adds the cluster that the client expects
// (KIP-1242), which package identity checks in any version. Tansu 0.6 closes the connection at these fields instead of naming an
// older version.
func MaxVersions() *kversion.Versions {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(int16(kmsg.ApiVersions), 4)
	return versions
}
