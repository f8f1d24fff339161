package clone

import (
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/testkit/need"
	"kdrill/node/kafka/settings"
)

func expectClass(t *testing.T, name string) {
	t.Helper()
	if !slices.Contains([]class{copied, harmless, decisive}, classOf(name)) {
		t.Errorf("%s has no class in classes.tsv", name)
	}
}

func TestEverySettingHasAClass(t *testing.T) {
	for _, d := range slices.Concat(settings.Broker(), settings.KRaft()) {
		expectClass(t, d.Name)
	}
	inShape := []string{"broker.id", "node.id", rackConfig, "process.roles", settings.CordonedDirs, settings.DiskSize}
	var got []string
	for name, c := range classes() {
		if c == copied {
			got = append(got, name)
		}
	}
	want := slices.Concat(inShape, slices.Collect(maps.Keys(brokerConfigs)), timeoutConfigs)
	expect(t, "copied", slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)))
}

// KafkaConfig prints the table of settings in Apache's documentation.
func TestEverySettingOfApacheHasAClass(t *testing.T) {
	need.Long(t, "two JVMs")
	for _, version := range []string{need.Kafka3, need.Kafka4} {
		html, err := exec.Command("java", "-cp", filepath.Join(need.Kafka(t, version), "*"), "kafka.server.KafkaConfig").Output()
		if err != nil {
			t.Fatal(version, err)
		}
		matches := regexp.MustCompile(`<a id="([^"_]+)"></a>`).FindAllSubmatch(html, -1)
		expect(t, "Kafka "+version+" has hundreds of settings", len(matches) > 250, true)
		for _, match := range matches {
			expectClass(t, string(match[1]))
		}
	}
}

var brokerDies = fidelity.Case{JudgesPartitions: true, HasFault: true}

// withValues returns [zoned] with further settings for all brokers, and for broker-3.
func withValues(all, last map[string]string) *admin.Snapshot {
	s := zoned("a", "b", "c")
	for _, set := range s.ConfigSets[2:] {
		maps.Copy(set.Values, all)
	}
	maps.Copy(s.ConfigSets[4].Values, last)
	return s
}

func TestEachUnevenSettingHasTheEffectOfItsClass(t *testing.T) {
	for name, c := range classes() {
		if slices.Contains([]string{listeners, advertisedListeners, listenerProtocols}, name) {
			continue
		}
		want := map[class]string{decisive: "uneven-configs inconclusive"}[c]
		expect(t, name, effectsOn(mustShape(t, withValues(nil, map[string]string{name: "12345"}), Options{}), brokerDies), want)
		even := withValues(map[string]string{name: "12345"}, nil)
		expect(t, name+" on all brokers", effectsOn(mustShape(t, even, Options{}), brokerDies), "")
	}
}

func TestBrokersAreComparedByEffect(t *testing.T) {
	type values = map[string]string
	const uneven = "uneven-configs inconclusive"
	untried := values{advertisedListeners: "IN://:1,APPS://:2", interBrokerListener: "IN"}
	two := values{listeners: "IN://a:1,APPS://a:2", listenerProtocols: "IN:SSL,APPS:SSL,QUORUM:SSL", controllerListeners: "QUORUM"}
	for name, test := range map[string]struct {
		all, last values
		want      string
	}{
		"other addresses":        {two, values{listeners: "APPS://c:7,IN://c:8"}, ""},
		"also a controller":      {two, values{listeners: "IN://c:1,APPS://c:2,QUORUM://c:3", "listener.name.quorum.x": "x"}, ""},
		"a missing listener":     {two, values{listeners: "IN://c:1"}, uneven},
		"it is not advertised":   {two, values{advertisedListeners: "IN://c:1"}, uneven},
		"another protocol":       {two, values{listenerProtocols: "IN:SSL,APPS:PLAINTEXT"}, uneven},
		"a login of a listener":  {two, values{"listener.name.apps.plain.sasl.jaas.config": configset.HiddenValue}, uneven},
		"a copied address":       {values{advertisedListeners: "IN://a:1"}, values{advertisedListeners: "IN://c:1"}, uneven},
		"a local address":        {values{advertisedListeners: "IN://:1,TOOLS://localhost:2"}, nil, ""},
		"one for replication":    {values{advertisedListeners: "IN://localhost:1", interBrokerListener: "IN"}, nil, uneven},
		"an untried address":     {untried, nil, "unknown-configs assumed"},
		"its own key store":      {two, values{"listener.name.apps.ssl.keystore.location": "/c.jks"}, ""},
		"a default, spelled out": {nil, values{"message.max.bytes": "1048588"}, ""},
		"another order":          {values{zookeeperConnect: "a:1,b:1"}, values{zookeeperConnect: "b:1, a:1"}, ""},
		"a vendor's setting":     {nil, values{"acme.tier": "gold"}, "unknown-configs assumed"},
		"recorded listeners":     {values{listeners: "#12ab"}, values{listeners: "#34cd"}, "unknown-configs assumed"},
	} {
		expect(t, name, effectsOn(mustShape(t, withValues(test.all, test.last), Options{}), brokerDies), test.want)
	}

	original := withValues(values{uncleanElection: "true"}, values{uncleanElection: "false"})
	original.Mode = admin.ModeZooKeeper
	s := mustShape(t, original, Options{})
	expect(t, "any broker can be the controller", effectsOn(s, brokerDies), uneven)
	expect(t, "the first note", strings.Contains(s.Notes()[0], uncleanElection+" (broker-3)"), true)
	original.ConfigSets[1].Values[uncleanElection] = "false"
	expect(t, "a dynamic default overrides the files", effectsOn(mustShape(t, original, Options{}), brokerDies), "")
}

func TestALongerDelayOfAllBrokersDecidesALimitInSeconds(t *testing.T) {
	const name = "replica.fetch.wait.max.ms"
	for _, test := range []struct {
		original, own string
		isShort       bool
	}{{"25000", "", true}, {"25000", "25000", false}, {"500", "", false}, {"100", "", false}} {
		s := mustShape(t, withValues(map[string]string{name: test.original}, nil), Options{Timeouts: true})
		spec := cluster.NewKRaftSpec("copy", 3, 3, cluster.Brisk)
		spec.Settings = cluster.Settings{"broker": {name: test.own}}
		s.noteShortDelays(&spec)
		effects := effectsOn(s, fidelity.Case{HasFault: true, LimitsSeconds: true})
		expect(t, test.original+" and "+test.own, strings.Contains(effects, "short-timeouts inconclusive"), test.isShort)
	}
}

func TestATimeoutOfZeroIsNotTheDefault(t *testing.T) {
	s := mustShape(t, withValues(map[string]string{cluster.FirstRebalance.Key: "0"}, nil), Options{Timeouts: true})
	expect(t, "the delay", s.timeouts[cluster.FirstRebalance.Key], int64(0))
}

func TestFindingsThatTheCopyLacksDecide(t *testing.T) {
	const lacking = "uncopied-finding inconclusive"
	for _, test := range []struct {
		finding admin.Finding
		want    string
	}{
		{admin.Finding{Kind: admin.Flapping, Subject: "broker-2"}, lacking},
		{admin.Finding{Kind: admin.Slow, Subject: "broker-2"}, lacking},
		{admin.Finding{Kind: admin.Slow, Subject: "broker-3"}, ""},
		{admin.Finding{Kind: admin.Expiring, Subject: "broker-2", Urgent: true}, lacking},
		{admin.Finding{Kind: admin.Expiring, Subject: "broker-2"}, ""},
		{admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true}, ""},
		{admin.Finding{Kind: "invented later", Subject: "orders"}, lacking},
	} {
		original := zoned("a", "b", "c")
		original.Topics[0].Partitions[0].ISR = []int32{1, 2}
		original.Judgement.Findings = []admin.Finding{test.finding}
		expect(t, test.finding.Key(), effectsOn(mustShape(t, original, Options{}), brokerDies), test.want)
	}
	original := zoned("a", "b", "c")
	original.TopicsAt, original.Survey.At = time.Now(), time.Now()
	original.Survey.Throttles = []admin.Throttle{{Topic: "orders", Brokers: []int32{1}, Rate: 1000}}
	s := mustShape(t, original, Options{})
	expect(t, "a throttle", effectsOn(s, brokerDies), lacking)
	expect(t, "without a fault", effectsOn(s, fidelity.Case{JudgesPartitions: true}), "")
	original.Survey = admin.Survey{Gaps: []admin.SurveyGap{{Kind: admin.Throttled}}}
	expect(t, "unread throttles", effectsOn(mustShape(t, original, Options{}), brokerDies), "unread-configs inconclusive")
}

func TestALimitInSecondsNeedsTheTimeoutsOfTheOriginal(t *testing.T) {
	const assumed = "unread-timeouts assumed"
	short := map[string]string{cluster.KRaftSession.Key: "2000", replicaLag: "3000", cluster.FirstRebalance.Key: "100"}
	for name, test := range map[string]struct {
		values  map[string]string
		options Options
		takes   bool
		want    string
	}{
		"a short copy":         {want: assumed + ", short-timeouts inconclusive"},
		"a drill asks":         {options: Options{NeedsTimeouts: true}, takes: true, want: assumed},
		"longer than Apache's": {map[string]string{cluster.KRaftSession.Key: "45000"}, Options{Timeouts: true}, true, assumed},
		"a short original":     {short, Options{NeedsTimeouts: true}, false, assumed},
	} {
		s := mustShape(t, withValues(test.values, nil), test.options)
		expect(t, name, s.TakesTimeouts, test.takes)
		spec := cluster.NewKRaftSpec("copy", 3, 3, map[bool]cluster.Timing{false: cluster.Brisk, true: cluster.Apache}[s.TakesTimeouts])
		spec.Settings = cluster.Settings{}
		s.Apply(&spec, t.TempDir())
		expect(t, name, effectsOn(s, fidelity.Case{HasFault: true, LimitsSeconds: true}), test.want)
		expect(t, name+", without such a limit", effectsOn(s, brokerDies), "")
		_, lastNotes, _ := strings.Cut(strings.Join(s.Notes(), "\n"), "Not copied")
		expect(t, name+", the timeouts among the last notes", strings.Contains(lastNotes, "Clients wait less"), false)
	}
}

func TestOnlyAnIncompleteCopyWithoutARecordIsInconclusive(t *testing.T) {
	dir := t.TempDir()
	for _, want := range []fidelity.Effect{fidelity.Inconclusive, fidelity.Assumed} {
		record, err := fidelity.Read(dir)
		if err != nil {
			t.Fatal(err)
		}
		expect(t, "the effect", record.Judge(brokerDies, nil)[0].Effect, want)
		expect(t, "writing the notes", writeNotes(dir, []string{"of an older release"}), nil)
	}
}
