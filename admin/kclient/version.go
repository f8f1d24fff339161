package kclient

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/phrases"
)

// releaseMark is a version of a request that a release has introduced.
type releaseMark struct {
	release string
	key     kmsg.Key
	version int16
}

// releaseMarks has the releases up to the first one without ZooKeeper. The newest comes first.
var releaseMarks = []releaseMark{
	{"4.0", kmsg.Produce, 12},
	{"3.9", kmsg.ListOffsets, 9},
	{"3.8", kmsg.Produce, 11},
	{"3.7", kmsg.Produce, 10},
	{"3.6", kmsg.AddPartitionsToTxn, 4},
	{"3.5", kmsg.Fetch, 15},
	{"3.4", kmsg.LeaderAndISR, 7},
	{"3.3", kmsg.DescribeLogDirs, 4},
	{"3.2", kmsg.JoinGroup, 9},
	{"3.1", kmsg.Fetch, 13},
	{"3.0", kmsg.ListOffsets, 7},
	{"2.8", kmsg.Produce, 9},
	{"2.7", kmsg.Fetch, 12},
	{"2.6", kmsg.DescribeClientQuotas, 0},
	{"2.5", kmsg.JoinGroup, 7},
	{"2.4", kmsg.Produce, 8},
	{"2.3", kmsg.Fetch, 11},
	{"2.2", kmsg.ElectLeaders, 0},
	{"2.1", kmsg.Fetch, 10},
	{"2.0", kmsg.Fetch, 8},
	{"1.1", kmsg.Fetch, 7},
	{"1.0", kmsg.Fetch, 6},
}

// KafkaVersion returns the release of a broker, such as 4.1, or "". No request reports it, and nothing shows its third number.
//
// With KRaft, each release supports a further level of metadata.version, also before the cluster uses it (KIP-778). A level that kdrill
// does not know gives a lower limit, such as 4.4+. Other brokers show their release only by the requests that they accept.
// That is exact with ZooKeeper, and otherwise a lower limit. A service that has a newer request but lacks an older one is no release.
func KafkaVersion(resp *kmsg.ApiVersionsResponse) string {
	for _, f := range resp.SupportedFeatures {
		if f.Name == phrases.MetadataVersion && !UsesZooKeeper(resp) {
			return phrases.ReleaseOf(f.MaxVersion)
		}
	}

	usesZooKeeper := UsesZooKeeper(resp)
	release := ""
	for _, mark := range releaseMarks {
		isExpected := release != "" && (usesZooKeeper || mark.key != kmsg.LeaderAndISR)
		switch isOffered := mark.isOfferedIn(resp); {
		case isOffered && release == "":
			release = mark.release
		case !isOffered && isExpected:
			return ""
		}
	}
	if release != "" && !usesZooKeeper {
		return release + "+"
	}
	return release
}

func (m releaseMark) isOfferedIn(resp *kmsg.ApiVersionsResponse) bool {
	return slices.ContainsFunc(resp.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(m.key) && k.MaxVersion >= m.version
	})
}
