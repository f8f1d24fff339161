package kclient

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func TestABrokerWithZooKeeperIsKnownByItsRequests(t *testing.T) {
	for _, mark := range releaseMarks[1:] { // the newest has no ZooKeeper
		resp := &kmsg.ApiVersionsResponse{}
		kversion.FromString("v" + mark.release).EachMaxKeyVersion(func(key, version int16) {
			resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})
		if got := KafkaVersion(resp); got != mark.release {
			t.Errorf("the requests of Kafka %s give %q", mark.release, got)
		}
	}
}

func TestABrokerWithKRaftIsKnownByItsHighestMetadataVersion(t *testing.T) {
	for level, want := range map[int16]string{0: "", 7: "3.3", 21: "3.9", 27: "4.1", 99: "4.4+"} {
		resp := &kmsg.ApiVersionsResponse{
			SupportedFeatures: []kmsg.ApiVersionsResponseSupportedFeature{{Name: "metadata.version", MaxVersion: level}},
			FinalizedFeatures: []kmsg.ApiVersionsResponseFinalizedFeature{{Name: "metadata.version", MaxVersionLevel: 7}},
		}
		if got := KafkaVersion(resp); got != want {
			t.Errorf("level %d gives %q, want %q", level, got, want)
		}
	}
}

func TestTheRequestsOfOtherMakersShowNoExactRelease(t *testing.T) {
	offers := func(release string, lowered map[kmsg.Key]int16) *kmsg.ApiVersionsResponse {
		resp := &kmsg.ApiVersionsResponse{}
		kversion.FromString("v" + release).EachMaxKeyVersion(func(key, version int16) {
			if limit, isLowered := lowered[kmsg.Key(key)]; isLowered {
				version = limit
			}
			if kmsg.Key(key) != kmsg.LeaderAndISR {
				resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
			}
		})
		return resp
	}
	for want, resp := range map[string]*kmsg.ApiVersionsResponse{
		"":     offers("3.2", map[kmsg.Key]int16{kmsg.Produce: 7, kmsg.Fetch: 6}), // as Event Hubs does
		"4.0+": offers("4.1", nil),
		"3.6+": offers("3.6", nil),
	} {
		if got := KafkaVersion(resp); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
