package operate

import (
	"strings"
	"testing"

	"kdrill/admin"
)

func TestPlansNameTheLossOfState(t *testing.T) {
	for topic, want := range map[string]string{
		"__consumer_offsets":                     "every group loses its position",
		"__transaction_state":                    "open transactions never end",
		"__share_group_state":                    "every share group",
		"__remote_log_metadata":                  "remote storage",
		"_schemas":                               "can no longer be decoded",
		"connect-offsets":                        "source connectors lose their position",
		"__amazon_msk_connect_offsets_files_17":  "source connectors lose their position",
		"mm2-offsets.east.internal":              "source connectors lose their position",
		"etl.eu-offsets":                         "source connectors lose their position",
		"docker-connect-configs":                 "all connectors are gone",
		"connect-cluster-configs":                "all connectors are gone",
		"my_connect_statuses":                    "workers lose the status",
		"totals-store-changelog":                 "incomplete state",
		"schemahistory.stock":                    "the connector fails",
		"schema-changes.stock":                   "the connector fails",
		"_confluent-ksql-default__command_topic": "ksqlDB loses",
		"my-schema-changes.stock":                "",
		"disconnect-status":                      "",
		"order-status":                           "",
		"etl-eu-offsets":                         "",
		"user_schemas":                           "",
	} {
		configs := map[string]string{cleanupPolicy: "compact"}
		s := &admin.Snapshot{
			Topics:      []*admin.Topic{{Name: topic, Configs: configs, Partitions: []admin.Partition{{End: 5}}}},
			OtherGroups: map[string]string{"etl.eu": "connect"},
		}
		for _, o := range []Operation{
			DeleteTopics{Topics: []string{topic}},
			TruncateTopics{Topics: []string{topic}},
			AlterConfigs{Topic: topic, Set: map[string]string{cleanupPolicy: "delete", "retention.ms": "1h"}},
			AlterConfigs{Topic: topic, Unset: []string{cleanupPolicy}},
		} {
			plan, err := planFor(o, s)
			warnsOnce := strings.Count(plan.Cost(), want) == 1 && strings.Count(plan.Warning(), want) == 1
			if err != nil || want != "" && !warnsOnce || want == "" && plan.Warning() != "" {
				t.Errorf("%s: cost %q, warning %q, %v, want %q", o.Line(), plan.Cost(), plan.Warning(), err, want)
			}
		}
		harmless := AlterConfigs{Topic: topic, Set: map[string]string{"retention.ms": "1h"}}
		const noEffect = "retention.ms has no effect while cleanup.policy is compact: it needs delete."
		if plan, err := harmless.Plan(s); err != nil || plan.Cost() != noEffect {
			t.Errorf("%s is compacted: %q, %v", topic, plan.Cost(), err)
		}
	}
}

func TestMorePartitionsHarmState(t *testing.T) {
	for topic, want := range map[string]string{"_schemas": "in one partition", "connect-configs": "Workers do not start"} {
		if got := stateGrowth(nil, topic); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", topic, got, want)
		}
	}
}

func TestThePlanOfACopyNamesTheStateOfItsTarget(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{{End: 5}}}}}
	for target, want := range map[string]string{
		"_schemas": "replace schemas", "connect-cluster-offsets": "connectors skip data", "orders-copy": "",
	} {
		plan, err := CopyRecords{From: "orders", To: target, Create: true}.Plan(s)
		if err != nil || !strings.Contains(plan.Cost(), want) || (plan.Warning() == "") != (want == "") {
			t.Errorf("%s: cost %q, warning %q, %v", target, plan.Cost(), plan.Warning(), err)
		}
	}
}

func TestAWriteToATopicOfTheInfrastructureGetsAWarning(t *testing.T) {
	s := &admin.Snapshot{OtherGroups: map[string]string{"etl": "connect"}}
	for topic, want := range map[string]string{
		"_schemas":           "A record can replace schemas",
		"etl-offsets":        "connectors skip data",
		"totals-repartition": "is the internal topic of a service or a framework",
		"order-status":       "",
		"orders":             "",
	} {
		got := WriteWarning(s, topic)
		if !strings.Contains(got, want) || (got == "") != (want == "") || IsInfrastructure(s, topic) != (want != "") {
			t.Errorf("%s: got %q and infrastructure: %v, want %q", topic, got, IsInfrastructure(s, topic), want)
		}
	}
}

func TestStateIsOnlyAssumedOfTopicsWithAUsualName(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{holding("a-store-changelog", 1), holding("b-store-changelog", 1)}}
	o := DeleteTopics{Topics: []string{"a-store-changelog", "b-store-changelog"}}
	if got := questionOf(t, o, s); !strings.Contains(got, "seem to") {
		t.Errorf("got\n%s", got)
	}
	if got := stateGrowth(nil, "a-store-changelog"); !strings.HasPrefix(got, "By its name, a-store-changelog") {
		t.Errorf("got %q", got)
	}
}
