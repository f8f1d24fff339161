package wire

import (
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Kafka 3.9 and 4 give the same responses to clients without a software name.
func TestApiVersionsRequiresSoftwareName(t *testing.T) {
	address, _ := serve(t, echo)
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	client := NewClient(conn, "")
	defer client.Close()
	for _, c := range []struct {
		version       int16
		name, release string
		ok            bool
	}{
		{3, "apache-kafka-java", "3.9.1", true},
		{4, "k", "1", true},
		{0, "", "", true}, // this version has no field for a name
		{2, "", "", true},
		{3, "", "", false},
		{3, "kgo", "", false},
		{4, "", "1", false},
		{3, "a name", "1", false},
		{3, "kgo", "-1", false},
		{3, "kgo", "(devel)", false},
		{3, "kgo.", "1", false},
		{3, "kgo\n", "1", false},
	} {
		request := &kmsg.ApiVersionsRequest{Version: c.version, ClientSoftwareName: c.name, ClientSoftwareVersion: c.release}
		response, err := client.Request(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		want := int16(0)
		if !c.ok {
			want = kerr.InvalidRequest.Code
		}
		if r := response.(*kmsg.ApiVersionsResponse); r.ErrorCode != want || len(r.ApiKeys) > 0 != c.ok {
			t.Errorf("v%d of %q %q: %v and %d keys", c.version, c.name, c.release, kerr.ErrorForCode(r.ErrorCode), len(r.ApiKeys))
		}
	}
}
