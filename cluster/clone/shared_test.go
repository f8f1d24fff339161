package clone

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster/clone/fidelity"
)

func TestAChangeTakesOverThePortableSettingsAndNamesTheOthers(t *testing.T) {
	original := withValues(map[string]string{
		"replica.socket.timeout.ms": "9000", fetchWait: "5000", "compression.type": "lz4", "num.io.threads": "8",
		"log.cleaner.dedupe.buffer.size": "4000000000", "log.dirs": "/data", "log.retention.hours": "24",
		"sasl.oauthbearer.jwks.endpoint.url": "https://login.example/keys", "sasl.oauthbearer.expected.audience": "kafka",
		"authorizer.class.name": "acme.Authorizer", "ssl.protocol": "TLSv1.2",
	}, map[string]string{"log.retention.hours": "48"})
	original.ConfigSets = append(original.ConfigSets,
		configset.ConfigSet{ConfigOwner: brokerDefaults, Values: map[string]string{"ssl.protocol": "TLSv1.2"}})
	s := mustShape(t, original, Options{})

	expect(t, "taken over", s.Record().Shared, map[string]string{
		"replica.socket.timeout.ms": "9000", fetchWait: "5000", replicaLag: "30000", "compression.type": "lz4",
	})
	judged := new(s.Record()).Judge(fidelity.Case{ChangesNodes: true}, nil)
	expect(t, "assumed", judged[0].Assumption,
		"the change works with the configs that were not rehearsed (authorizer.class.name, log.retention.hours, sasl.oauthbearer.*)")
}

func TestTheListenersThatWereNotReadAreNamed(t *testing.T) {
	original := withValues(map[string]string{listeners: "ADMIN://:9092,APPS://:9093,QUORUM://:9094", controllerListeners: "QUORUM"}, nil)
	for i := range original.Brokers {
		original.Brokers[i].Port = 9092
	}
	all := mustShape(t, original, Options{}).Differences
	i := slices.IndexFunc(all, func(d fidelity.Difference) bool { return d.Kind == fidelity.OtherListeners })
	expect(t, "the listeners", all[i].Names, []string{"APPS"})
}

func TestListenersThatTheSourceHidesAreUnknown(t *testing.T) {
	for name, all := range map[string]brokerValues{"no configs": nil, "a digest": {1: {listeners: configset.DigestPrefix + "12ab"}}} {
		var s Shape
		if s.noteOtherListeners(&admin.Snapshot{}, all); !strings.Contains(fmt.Sprint(s.Differences), "does not show the listeners") {
			t.Errorf("%s: got %+v", name, s.Differences)
		}
	}
}

func TestSingleSettingsCanBeAccepted(t *testing.T) {
	const hours, size = "log.retention.hours", "message.max.bytes"
	s := mustShape(t, withValues(nil, map[string]string{hours: "1", size: "1000", "num.replica.fetchers": "4"}), Options{})
	expect(t, "one of two", effectsOn(s, brokerDies, hours), "uneven-configs inconclusive")
	expect(t, "both", effectsOn(s, brokerDies, hours, size), "uneven-configs accepted")
	reason := new(s.Record()).Judge(brokerDies, nil)[0].Reason()
	expect(t, reason, strings.HasSuffix(reason, "or only --accept "+hours+","+size+"."), true)
}

func TestUncleanElectionsOnlyMatterIfOneCanOccur(t *testing.T) {
	s := mustShape(t, withValues(map[string]string{uncleanElection: "true"}, nil), Options{})
	expect(t, "an ISR is lost", effectsOn(s, brokerDies), "controller-configs inconclusive")
	expect(t, "each ISR keeps a replica", effectsOn(s, fidelity.Case{JudgesPartitions: true, HasFault: true, KeepsISR: true}), "")
}

func TestAThrottleFarAboveTheTrafficIsOnlyAnAssumption(t *testing.T) {
	const lacking = "uncopied-finding inconclusive"
	for name, test := range map[string]struct {
		rate      int64
		perSecond float64 // records of 1 kB
		want      string
	}{
		"far above":          {100e6, 100, "high-throttle assumed"},
		"close":              {100e6, 20_000, lacking},
		"unknown traffic":    {100e6, -1, lacking},
		"low, although idle": {100e3, 0, lacking},
		"a hidden rate":      {-1, 0, lacking},
	} {
		original := zoned("a", "b", "c")
		original.Survey.Throttles = []admin.Throttle{{Topic: "orders", Brokers: []int32{1}, Rate: test.rate}}
		for i := range original.Topics[0].Partitions {
			p := &original.Topics[0].Partitions[i]
			p.Start, p.End, p.Size, p.PerSecond = 0, 1000, 1e6, test.perSecond
		}
		expect(t, name, effectsOn(mustShape(t, original, Options{}), brokerDies), test.want)
	}
}
