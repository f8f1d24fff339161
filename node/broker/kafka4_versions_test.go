package broker

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// missing lists the requests of Kafka 4.4 that our nodes deliberately lack. Clients then use older versions.
var missing = map[string]string{
	"broker Produce 13":        "has the IDs of topics",
	"broker OffsetCommit 10":   "has the IDs of topics",
	"broker OffsetFetch 10":    "has the IDs of topics",
	"broker TxnOffsetCommit 6": "has the IDs of topics",
	"broker Metadata 13":       "tells clients to begin again with their bootstrap servers",
	"broker ApiVersions 5":     "has the cluster and the node that a client expects",
	"controller ApiVersions 5": "has the cluster and the node that a client expects",
	"broker DeleteGroups 3":    "adds an error message",

	"broker StreamsGroupHeartbeat 0":                 "streams groups are not supported",
	"broker StreamsGroupHeartbeat 1":                 "streams groups are not supported",
	"broker StreamsGroupDescribe 0":                  "streams groups are not supported",
	"broker StreamsGroupDescribe 1":                  "streams groups are not supported",
	"broker StreamsGroupTopologyDescriptionUpdate 0": "streams groups are not supported",

	"controller DescribeUserScramCredentials 0": "brokers answer it",
	"controller DescribeDelegationToken 1":      "brokers answer it",
	"controller DescribeDelegationToken 2":      "brokers answer it",
	"controller DescribeDelegationToken 3":      "brokers answer it",
}

// oldestFetch is the first version of Fetch with which controllers follow the metadata log.
const oldestFetch = 12

// Our brokers and controllers support the same requests as those of Apache Kafka 4.4, except for the missing ones. Brokers
// also support older versions.
func TestVersionsOfKafka4(t *testing.T) {
	c, _ := startKRaftWith(t, 1, 1, func(_ *testCluster, _ int32, properties string) string { return properties + withShareGroups })
	apache, err := os.ReadFile("testdata/kafka-4.4-apis.txt")
	if err != nil {
		t.Fatal(err)
	}
	lacks := map[string]bool{}
	for column, role := range []string{"broker", "controller"} {
		ours := offered(t, map[string]string{"broker": c.brokers[1].addr, "controller": c.coordinators[0].addr}[role])
		for line := range strings.Lines(string(apache)) {
			var key, low, high int16
			words := strings.Fields(line)
			if n, _ := fmt.Sscan(words[0], &key); n == 0 {
				continue
			}
			if n, _ := fmt.Sscanf(words[2+column], "%d-%d", &low, &high); n == 0 {
				continue
			}
			if role == "controller" && key == kmsg.Fetch.Int16() {
				low = oldestFetch
			}
			for version := low; version <= high; version++ {
				if api, ok := ours[key]; !ok || version < api.MinVersion || version > api.MaxVersion {
					lacks[fmt.Sprintf("%s %s %d", role, words[1], version)] = true
				}
			}
			if ours[key].MaxVersion > high {
				t.Errorf("%s %s: version %d is newer than Apache's", role, words[1], ours[key].MaxVersion)
			}
			delete(ours, key)
		}
		for key := range ours {
			t.Errorf("%s %s: Apache's does not support it", role, kmsg.NameForKey(key))
		}
	}
	for request := range lacks {
		if missing[request] == "" {
			t.Errorf("%s is missing", request)
		}
	}
	for _, request := range slices.Sorted(maps.Keys(missing)) {
		if !lacks[request] {
			t.Errorf("%s is supported, but listed as missing", request)
		}
	}
}

// offered returns the requests that a node supports. It must be able to read them.
func offered(t *testing.T, address string) map[int16]kmsg.ApiVersionsResponseApiKey {
	t.Helper()
	conn, err := (wire.Dialer{}).Dial(t.Context(), address, "test")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	resp, err := conn.Request(t.Context(), kmsg.NewPtrApiVersionsRequest())
	if err != nil {
		t.Fatal(err)
	}
	all := map[int16]kmsg.ApiVersionsResponseApiKey{}
	for _, api := range resp.(*kmsg.ApiVersionsResponse).ApiKeys {
		all[api.ApiKey] = api
		for version := api.MinVersion; version <= api.MaxVersion; version++ {
			req := kmsg.RequestForKey(api.ApiKey)
			req.SetVersion(version)
			h, rest, err := wire.ParseHeader(kmsg.NewRequestFormatter().AppendRequest(nil, req, 1)[4:]) // without the size
			if err == nil {
				_, err = wire.ParseRequest(h, rest)
			}
			if err != nil {
				t.Errorf("%s v%d: %v", kmsg.NameForKey(api.ApiKey), version, err)
			}
		}
	}
	return all
}
