package authorizer

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAddressRangesOnlyMatchIfEnabled(t *testing.T) {
	const read, topic = kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic
	entries := []Entry{
		{AnyPrincipal, "10.0.0.0/8", read, kmsg.ACLPermissionTypeAllow},
		{AnyPrincipal, "fd00::/8", read, kmsg.ACLPermissionTypeAllow},
		{AnyPrincipal, "10.9.0.0/16", read, kmsg.ACLPermissionTypeDeny},
		{AnyPrincipal, "11.0.0.0/33", read, kmsg.ACLPermissionTypeAllow},
	}
	for _, ranges := range []bool{true, false} {
		rules := New(Settings{Ranges: ranges}).With(Resource{topic, "t", kmsg.ACLResourcePatternTypeLiteral}, entries)
		for host, inside := range map[string]bool{"10.1.2.3": true, "fd00:0:0:0:0:0:0:1": true, "10.9.0.1": false, "11.0.0.0": false} {
			if got := rules.Allowed(Who{"User:ann", host}, read, topic, "t"); got != (inside && ranges) {
				t.Errorf("%s, ranges %t: %t", host, ranges, got)
			}
		}
	}
}
