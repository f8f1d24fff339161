package kclient

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin"
)

func TestAnOldBrokerNeedsANamedVersion(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.MaxVersions(kversion.V2_2_0()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	c, err := NewClient(Config{Bootstrap: fake.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	want := "the broker does not support DescribeProducers requests, which Apache Kafka has since version 2.8"
	if _, err := c.Ask(t.Context(), fake.ListenAddrs()[0], kmsg.NewPtrDescribeProducersRequest()); err == nil || err.Error() != want || !errors.Is(err, kerr.UnsupportedVersion) {
		t.Errorf("asked a broker: %v, want %s", err, want)
	}
	want = "the broker does not support IncrementalAlterConfigs requests, which Apache Kafka has since version 2.3"
	if _, err := c.Change(t.Context(), kmsg.NewPtrIncrementalAlterConfigsRequest()); err == nil || err.Error() != want {
		t.Errorf("changed the cluster: %v, want %s", err, want)
	}
}

func TestWhatAServiceNeverReportsIsNoError(t *testing.T) {
	s := &admin.Snapshot{Controller: -1, Mode: admin.ModeKRaft, Unread: map[string]string{
		admin.UnreadController: Plain(Unsupported(kmsg.NewPtrDescribeQuorumRequest())),
		"sizes of broker-1":    Plain(Unsupported(kmsg.NewPtrDescribeLogDirsRequest())),
		"sizes of broker-2":    "/data: disk error",
	}}
	if why := s.WhyUnread(""); len(why) != 1 || why[0] != "sizes of broker-2: /data: disk error" || !s.ControllerUnknown() {
		t.Errorf("%q", why)
	}
}
