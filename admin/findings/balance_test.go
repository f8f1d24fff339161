package findings

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestAnUnevenBrokerOffersAPlan(t *testing.T) {
	// Each broker has its gigabytes, and those of its disk.
	stores := func(partitions int, last admin.Retirement, sizes ...[2]int64) *admin.Snapshot {
		s := with(clusterOf("", "", "", ""), "orders", partitions, 3, 2, 3)
		s.Topics[0].Partitions[0].Size = 1e9
		s.Brokers[3].Retirement = last
		for i, size := range sizes {
			b := &s.Brokers[i]
			b.LogBytes = size[0] * 1e9
			b.Volume = admin.Volume{Total: size[1] * 1e9, Usable: (size[1] - size[0]) * 1e9, Logs: b.LogBytes}
			b.Dirs = []admin.LogDir{{Total: b.Volume.Total, Usable: b.Volume.Usable}}
		}
		return s
	}
	half, full, empty := [2]int64{50, 100}, [2]int64{90, 100}, [2]int64{0, 100}
	twoDirs := stores(3, "", full, half, half, half)
	twoDirs.Brokers[0].Dirs = append(twoDirs.Brokers[0].Dirs, admin.LogDir{Total: 1e11, Usable: 1e11})
	for name, c := range map[string]struct {
		in   *admin.Snapshot
		want string
	}{
		"no leaders":        {stores(60, ""), "skewed:leaders balance"},
		"no bytes":          {stores(3, "", half, half, half, empty), "skewed:disk balance"},
		"it is leaving":     {stores(60, admin.Leaving, half, half, half, empty), ""},
		"a larger disk":     {stores(3, "", [2]int64{150, 300}, half, half, half), ""},
		"a smaller disk":    {stores(3, "", half, half, half, [2]int64{10, 20}), ""},
		"a full disk":       {stores(3, "", full, half, half, half), "full:broker-1 balance"},
		"no other can help": {stores(3, admin.Leaving, full, half, half, half), "full:broker-1 "},
		"a full directory":  {twoDirs, "full:broker-1 balance-dirs"},
	} {
		var got []string
		for _, f := range Judge(c.in, admin.Judgement{}).Findings {
			got = append(got, f.Key()+" "+string(f.Remedy))
		}
		if strings.Join(got, "\n") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestReplicasThatHaveMovedInAreNoTrend(t *testing.T) {
	for replicas, isFilling := range map[int]bool{20: true, 30: false} {
		s := with(clusterOf("", "", ""), "orders", 3, 3, 2, 3)
		b := &s.Brokers[0]
		before := admin.Volume{Total: 200e6, Usable: 190e6, Logs: 10e6, Replicas: 20}
		b.History.Disk = []admin.DiskUsage{{At: s.At.Add(-time.Minute), Volume: before}}
		b.Volume = admin.Volume{Total: 200e6, Usable: 170e6, Logs: 30e6, Replicas: replicas}
		b.LogBytesAt = s.At
		if f := new(Judge(s, admin.Judgement{})).Find(admin.Full, "broker-1"); (f != nil) != isFilling {
			t.Errorf("with %d replicas: %+v", replicas, f)
		}
	}
}

func TestRisksOfUnusedTopicsComeLast(t *testing.T) {
	s := with(with(clusterOf("", "", ""), "a-loadtest", 1, 1, 1, 3), "orders", 1, 1, 1, 3)
	unused, _ := s.Topic("a-loadtest")
	used, _ := s.Topic("orders")
	unused.PerSecond, used.PerSecond = 0, 5

	found := Judge(s, admin.Judgement{}).Findings
	found = append(found, admin.Finding{Kind: admin.Hot, Subject: "clicks"})
	rank(found, s.At)
	var got []string
	for _, f := range found {
		got = append(got, f.Key())
	}
	if want := "fragile:orders hot:clicks fragile:a-loadtest"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestNoBalanceIsAdvisedWhileABrokerIsDown(t *testing.T) {
	s := with(clusterOf("", "", "", ""), "orders", 60, 3, 2, 3)
	before := Judge(s, admin.Judgement{})
	if f := before.Find(admin.Skewed, "leaders"); f == nil || f.Remedy == "" {
		t.Fatalf("on the healthy cluster: %+v, want a remedy", f)
	}

	s = s.Without(admin.Missing{ID: 1, Broker: true})
	s.At = s.At.Add(time.Second)
	after := Judge(s, before)
	if f := after.Find(admin.Skewed, "leaders"); f == nil || f.Remedy != "" {
		t.Errorf("without broker-1: %+v, want the finding without a remedy", f)
	}
}
