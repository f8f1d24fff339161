package settings

import (
	"strings"
	"testing"

	"kdrill/node/config"
)

func kraft(t *testing.T, lines ...string) Values {
	t.Helper()
	text := "process.roles=broker\nnode.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=c:9093\n" +
		"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n" + strings.Join(lines, "\n")
	file, err := config.Parse("server.properties", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	s, err := read(file, brokerRole)
	if err != nil {
		t.Fatal(err)
	}
	return s.Values
}

func TestGroupsStayWithinTheLimitsOfTheBroker(t *testing.T) {
	v := kraft(t, "group.share.min.session.timeout.ms=20000", "group.share.heartbeat.interval.ms=6000", "group.consumer.session.timeout.ms=10000")
	for _, c := range []struct{ name, own, refused string }{
		{"share.session.timeout.ms", "20000", ""},
		{"share.session.timeout.ms", "19999", "from 20000 to 60000"},
		{"share.session.timeout.ms", "60001", "from 20000 to 60000"},
		{"share.heartbeat.interval.ms", "15000", ""},
		{"share.heartbeat.interval.ms", "15001", "from 5000 to 15000"},
		{"share.delivery.count.limit", "10", ""},
		{"share.delivery.count.limit", "11", "from 2 to 10"},
		{"share.partition.max.record.locks", "4001", "from 100 to 4000"},
		{"share.record.lock.duration.ms", "14999", "from 15000 to 60000"},
		{"consumer.session.timeout.ms", "44999", "from 45000 to 60000"},
		{"consumer.heartbeat.interval.ms", "10000", "consumer.session.timeout.ms must be more than consumer.heartbeat.interval.ms"},
		{"consumer.assignment.interval.ms", "0", ""},
	} {
		err := v.CheckGroup(map[string]string{c.name: c.own})
		if c.refused == "" && err != nil || c.refused != "" && (err == nil || !strings.Contains(err.Error(), c.refused)) {
			t.Errorf("%s=%s: %v, want %q", c.name, c.own, err, c.refused)
		}
	}
}

func TestAGroupKeepsToLimitsThatCameLater(t *testing.T) {
	v := kraft(t, "group.share.max.session.timeout.ms=50000", "group.consumer.session.timeout.ms=10000")
	for _, c := range []struct {
		name, own string
		want      int64
	}{
		{"share.session.timeout.ms", "", 45_000},
		{"share.session.timeout.ms", "48000", 48_000},
		{"share.session.timeout.ms", "55000", 50_000},
		{"share.session.timeout.ms", "1000", 45_000},
		{"consumer.session.timeout.ms", "", 10_000},
		{"consumer.session.timeout.ms", "1", 10_000}, // the broker's own value is always allowed
	} {
		own := map[string]string{}
		if c.own != "" {
			own[c.name] = c.own
		}
		if got := v.Group(own).Int(c.name); got != c.want {
			t.Errorf("%s=%s is %d, want %d", c.name, c.own, got, c.want)
		}
	}
}

// A file written for Kafka 4 has names that 3.9 does not know, and expects the defaults of Kafka 4.
func TestWithoutZooKeeperThePropertiesAreThoseOfKafka4(t *testing.T) {
	v := kraft(t, "controller.quorum.auto.join.enable=true", "group.coordinator.rebalance.protocols=classic,consumer,streams", "share.coordinator.threads=2")
	old, err := load(t)
	if err != nil {
		t.Fatal(err)
	}
	const hour, never = 3_600_000, 1<<63 - 1
	if now, then := v.TopicInt("message.timestamp.after.max.ms"), old.TopicInt("message.timestamp.after.max.ms"); now != hour || then != never {
		t.Errorf("records may be %d ms in the future, with ZooKeeper %d ms", now, then)
	}
	if _, known := v.Topics().Find("message.format.version"); known {
		t.Error("topics can have a message format, which Kafka 4 does not know")
	}
	if _, err := load(t, "controller.quorum.auto.join.enable=true"); err == nil {
		t.Error("a property of Kafka 4 is accepted with ZooKeeper")
	}
}
