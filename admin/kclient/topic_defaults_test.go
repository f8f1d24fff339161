package kclient

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTopicDefaultsHaveOnlyTheSizesThatTheClusterSets(t *testing.T) {
	for source, want := range map[kmsg.ConfigSource][2]string{
		kmsg.ConfigSourceStaticBrokerConfig: {"12", "2"},
		kmsg.ConfigSourceDefaultConfig:      {},
	} {
		fake := newFake(t, kfake.NumBrokers(1))
		fake.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			sizes := map[string]string{DefaultPartitions: "12", DefaultReplicas: "2"}
			resp := describeBroker(r.(*kmsg.DescribeConfigsRequest), sizes).(*kmsg.DescribeConfigsResponse)
			for i := range resp.Resources[0].Configs {
				resp.Resources[0].Configs[i].Source = source
			}
			return resp, nil, true
		})

		defaults, err := clientOf(t, Config{Bootstrap: fake.ListenAddrs()}).TopicDefaults(t.Context())
		if got := [2]string{defaults[DefaultPartitions], defaults[DefaultReplicas]}; err != nil || got != want {
			t.Errorf("%s: got %q and %v, want %q", source, got, err, want)
		}
	}
}
