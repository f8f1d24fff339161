package proxy

import (
	"bytes"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/library"
	"kdrill/node/kafka/wire"
)

// identify adds the client's data in a request to i.
func identify(i *apps.Identity, h wire.Header, request kmsg.Request) {
	if h.ClientID != "" {
		i.Client = cut(h.ClientID)
	}
	if r, ok := request.(*kmsg.ApiVersionsRequest); ok && r.ClientSoftwareName != "" {
		i.Software = cut(strings.TrimSpace(r.ClientSoftwareName + " " + r.ClientSoftwareVersion))
	}
}

// openingOf returns the opening of a connection, by its ApiVersions request and its first request after the handshake.
func openingOf(greeting *wire.Header, first wire.Header) library.Opening {
	if greeting == nil || first.Key != keyMetadata {
		return library.Opening{}
	}
	return library.Opening{APIVersions: greeting.Version, CorrelationID: greeting.CorrelationID, Metadata: first.Version}
}

// cut limits the length of a name that a client chooses.
func cut(name string) string {
	const most = 255
	return strings.ToValidUTF8(name[:min(len(name), most)], "")
}

// userOf returns the user from the first message of a login, never the password. It returns "" for later messages and
// for tokens.
func userOf(message []byte) string {
	if _, rest, ok := bytes.Cut(message, []byte("n=")); ok && bytes.HasPrefix(message, []byte("n,")) { // SCRAM: n,,n=USER,r=NONCE
		name, _, _ := bytes.Cut(rest, []byte(","))
		return strings.NewReplacer("=2C", ",", "=3D", "=").Replace(cut(string(name)))
	}
	if parts := bytes.Split(message, []byte{0}); len(parts) == 3 { // PLAIN: [identity] NUL user NUL password
		return cut(string(parts[1]))
	}
	return ""
}
