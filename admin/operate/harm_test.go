package operate

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/testkit/parallel"
)

// harmCase is an operation in a state of the cluster, with the harm that its plan names first, or none.
type harmCase struct {
	operation any
	before    event
	want      Harm
}

// withoutHarm has the operations whose command line names all that they do.
var withoutHarm = []string{
	"AlterConnector", "AlterQuota", "Amend", "CancelMoves", "ConfigureConnector", "CreateTopic", "DeleteConnectors",
	"DeleteUsers", "ElectAway", "RegisterSchema", "RemoveMembers", "RestartConnectors", "SetCompatibility",
	"SetPassword", "TerminateTransactions", "TurnConnectors", "UpdateFeatures",
}

// configured returns the event after which orders has five records, and these configs besides the brokers' usual ones.
func configured(pairs ...string) event {
	return func(s *scene) {
		replicated(1, 1, 2)(s)
		t := s.snapshot.Topics[0]
		t.Partitions[0].End = 5
		t.Configs = map[string]string{}
		t.Inherited = map[string]string{
			retentionMS: "604800000", retentionBytes: "-1", cleanupPolicy: "delete", minInSync: "1", maxMessageBytes: "1048588",
			"unclean.leader.election.enable": "true",
		}
		for pair := range slices.Chunk(pairs, 2) {
			t.Configs[pair[0]] = pair[1]
		}
	}
}

func set(pairs ...string) AlterConfigs {
	o := AlterConfigs{Topic: "orders", Set: map[string]string{}}
	for pair := range slices.Chunk(pairs, 2) {
		o.Set[pair[0]] = pair[1]
	}
	return o
}

func unset(name string) AlterConfigs { return AlterConfigs{Topic: "orders", Unset: []string{name}} }

func configHarms() map[string]harmCase {
	forever, compacted := configured(retentionMS, "-1"), configured(cleanupPolicy, "compact")
	emptied := run(forever, event(func(s *scene) { s.snapshot.Topics[0].Partitions[0].End = 0 }))
	unread := run(forever, event(func(s *scene) { s.snapshot.Topics[0].Configs, s.snapshot.Topics[0].Inherited = nil, nil }))
	compactsOnly := event(func(s *scene) { s.snapshot.Topics[0].Configs = map[string]string{cleanupPolicy: "compact"} })
	several := AlterTopics{Topics: justOrders, Unset: []string{retentionMS}}
	const unclean = "unclean.leader.election.enable"
	return map[string]harmCase{
		"the default retention is shorter":  {unset(retentionMS), forever, LosesData},
		"the default retention is longer":   {unset(retentionMS), configured(retentionMS, "1000"), ""},
		"the default retention is unknown":  {unset(retentionMS), unread, LosesData},
		"there are no records to expire":    {unset(retentionMS), emptied, ""},
		"retention does not apply":          {unset(retentionMS), configured(retentionMS, "-1", cleanupPolicy, "compact"), ""},
		"a retention was asked for":         {set(retentionMS, "1d"), forever, ""},
		"compaction ends by the default":    {unset(cleanupPolicy), compacted, LosesData},
		"deletion by an unnamed retention":  {set(cleanupPolicy, "delete"), compacted, LosesData},
		"deletion beside compaction":        {set(cleanupPolicy, "compact,delete"), compacted, LosesData},
		"deletion by a named retention":     {set(cleanupPolicy, "delete", retentionMS, "1d"), compacted, ""},
		"deletion without a retention":      {unset(cleanupPolicy), configured(cleanupPolicy, "compact", retentionMS, "-1"), ""},
		"deletion in an empty topic":        {set(cleanupPolicy, "compact,delete"), run(emptied, compactsOnly), ""},
		"compaction was asked for":          {set(cleanupPolicy, "compact"), forever, ""},
		"unclean elections by the default":  {unset(unclean), configured(unclean, "false"), LosesData},
		"unclean elections were asked for":  {set(unclean, "true"), configured(unclean, "false"), ""},
		"smaller batches by the default":    {unset(maxMessageBytes), configured(maxMessageBytes, "9000000"), StopsWork},
		"no batch fits":                     {set(maxMessageBytes, "10"), forever, StopsWork},
		"too few replicas are in sync":      {set(minInSync, "3"), forever, StopsWork},
		"enough replicas are in sync":       {set(minInSync, "2"), forever, ""},
		"several topics get the default":    {several, forever, LosesData},
		"several topics get a named value":  {AlterTopics{Topics: justOrders, Set: set(retentionMS, "1d").Set}, forever, ""},
		"a broker's retention is removed":   {AlterConfigs{Broker: "1", Unset: []string{"log.retention.ms"}}, forever, LosesData},
		"a broker's retention is asked for": {AlterConfigs{Broker: "1", Set: set("log.retention.ms", "1d").Set}, forever, ""},
		"a broker begins to delete":         {AlterConfigs{Broker: "1", Set: set("log.cleanup.policy", "delete").Set}, forever, LosesData},
	}
}

func sinkHarms() map[string]harmCase {
	sink := func(config string) event {
		return func(s *scene) {
			listing := `{"files":{"info":{"name":"files","type":"sink","config":{` + config +
				`}},"status":{"connector":{"state":"STOPPED"}}}}`
			s.listing.Store(&listing)
		}
	}
	const latest = `"consumer.override.auto.offset.reset":"latest"`
	const inBilling = `"consumer.override.group.id":"billing"`
	commits := ResetOffsets{Groups: []string{"billing", "connect-files"}, To: resetTo("2").To, Only: []Place{{Topic: "orders"}}}
	groups := run(write(9), commits)
	own, billing := DeleteGroups{Groups: []string{"connect-files"}}, DeleteGroups{Groups: []string{"billing"}}
	offsets := DeleteOffsets{Group: "connect-files", Of: []Place{{Topic: "orders"}}}
	unreadable := sink("no JSON")

	return map[string]harmCase{
		"a sink skips without its group":    {own, run(groups, sink(latest)), LosesData},
		"a sink skips without its offsets":  {offsets, run(groups, sink(latest)), LosesData},
		"a sink has named its group":        {billing, run(groups, sink(latest+","+inBilling)), LosesData},
		"a sink has left its former group":  {own, run(groups, sink(latest+","+inBilling)), ""},
		"a sink reads its records again":    {own, run(groups, sink("")), ""},
		"a group beside a sink":             {billing, run(groups, sink(latest)), ""},
		"a sink cannot be read":             {own, run(groups, unreadable), Unexamined},
		"a group beside an unreadable sink": {billing, run(groups, unreadable), ""},
	}
}

func harmCases() map[string]harmCase {
	stuck := run(write(100), resetTo("42"))
	reader := event(func(s *scene) { s.join() })
	streams := run(stuck, CreateTopic{Topic: "billing-store-changelog", Partitions: 1})
	forgetCoordinator := event(func(s *scene) { answer(s, kmsg.ListTransactions, func(*kmsg.ListTransactionsResponse) {}) })
	needsThree := run(replicated(1, 1, 2, 3), event(func(s *scene) { s.snapshot.Strict, s.snapshot.Topics[0].MinISR = true, 3 }))
	needsOne := run(replicated(1, 1, 2, 3), event(func(s *scene) { s.snapshot.Topics[0].MinISR = 1 }))
	shrink := Mover{reassign.Request{Topics: justOrders, Factor: 2}}
	kafka := run(CreateZnode{Path: "/kafka"}, CreateZnode{Path: "/kafka/brokers"}, CreateZnode{Path: "/kafka/brokers/ids"})
	requests := run(CreateZnode{Path: "/admin"}, CreateZnode{Path: "/admin/delete_topics"})
	schemaTopic := run(CreateTopic{Topic: "_schemas", Partitions: 1})

	all := map[string]harmCase{
		"more partitions for state":      {AddPartitions{"_schemas", 2}, schemaTopic, LosesData},
		"more partitions for Streams":    {AddPartitions{"orders", 2}, streams, StopsWork},
		"more partitions for a consumer": {AddPartitions{"orders", 2}, stuck, ""},
		"a deleted topic has a reader":   {DeleteTopics{Topics: justOrders}, reader, StopsWork},
		"an emptied topic has a reader":  {TruncateTopics{Topics: justOrders}, run(write(1), reader), StopsWork},

		"every offline partition": {ElectUnclean{}, replicated(-1, 3), LosesData},
		"a named partition":       {ElectUnclean{Partitions: []admin.TopicPartition{firstOfOrder}}, replicated(-1, 3), ""},
		"a preferred leader":      {Elect{}, replicated(2, 1, 2, 3), ""},
		"a move below min ISR":    {shrink, needsThree, StopsWork},
		"a move above min ISR":    {shrink, needsOne, ""},
		"a list lacks a replica":  {Mover{reassign.Request{Topics: justOrders, To: []int32{1, 2}}}, needsOne, LosesData},
		"a list has all replicas": {Mover{reassign.Request{Topics: justOrders, To: []int32{2, 1, 3}}}, needsOne, ""},

		"Streams reads again":      {resetTo("earliest"), streams, LosesData},
		"Streams skips as asked":   {resetTo("latest"), streams, ""},
		"a consumer reads again":   {resetTo("earliest"), stuck, ""},
		"the next record":          {skipAt(42), stuck, ""},
		"a record behind 8 others": {skipAt(50), stuck, LosesData},

		"a transaction in use":  {AbortTransaction{TopicPartition: firstOfOrder}, beginTransaction, StopsWork},
		"a hanging transaction": {AbortTransaction{TopicPartition: firstOfOrder}, run(event(beginTransaction), forgetCoordinator), ""},

		"a schema is gone":       {DeleteSchema{Subjects: []string{"orders-value"}, Permanent: true}, run(schemaWith("a")), LosesData},
		"a schema can be read":   {DeleteSchema{Subjects: []string{"orders-value"}}, run(schemaWith("a")), ""},
		"a source begins anew":   {ResetConnector{Name: "files"}, connectorIs("STOPPED", "a.txt"), ""},
		"a znode deletes orders": {CreateZnode{Path: "/admin/delete_topics/orders"}, requests, StopsWork},
		"a znode of a user":      {CreateZnode{Path: "/flag"}, run(), ""},
		"the controller resigns": {
			SetZnode{Path: "/controller", Data: []byte("x"), Version: znodes.AnyVersion}, run(CreateZnode{Path: "/controller"}), StopsWork,
		},
		"a chroot is deleted": {DeleteZnode{Path: "/kafka", Version: znodes.AnyVersion, Recursive: true}, kafka, StopsWork},

		"a copy into state":  {CopyRecords{From: "orders", To: "_schemas"}, run(write(1), schemaTopic), LosesData},
		"a copy to a backup": {CopyRecords{From: "orders", To: "backup", Create: true}, write(1), ""},
	}
	maps.Copy(all, configHarms())
	maps.Copy(all, sinkHarms())
	return all
}

func firstHarm(plan Plan) Harm {
	if harms := plan.Harms(); len(harms) > 0 {
		return harms[0].Harm
	}
	return ""
}

func TestAPlanNamesTheHarmThatWasNotAskedFor(t *testing.T) {
	parallel.InShortRun(t)
	for name, c := range harmCases() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			c.before(s)
			plan := s.plan(c.operation)
			if got := firstHarm(plan); got != c.want || len(plan.Changes) == 0 {
				t.Errorf("got the harm %q for %d changes, want %q: %+v", got, len(plan.Changes), c.want, plan.Harms())
			}
			if c.want != "" && len(plan.Question(nil).Warnings) == 0 {
				t.Error("the question has no warning")
			}
		})
	}
}

func TestEveryOperationHasItsHarmsDecided(t *testing.T) {
	decided := append([]string{"AddACLs", "DeleteACLs", "Produce"}, withoutHarm...) // these three have tests of their own
	for _, c := range harmCases() {
		decided = append(decided, reflect.TypeOf(c.operation).Name())
	}
	for _, name := range typesWithMethod(t, "Do") {
		if !slices.Contains(decided, name) {
			t.Errorf("%s needs a case in harmCases, or a place in withoutHarm", name)
		}
	}
}

func TestHarmsOfAccessRules(t *testing.T) {
	rule := func(principal, permission, topic string) access.Rule {
		on := access.Resource{Type: access.Topic, Name: topic, Pattern: access.Literal}
		return access.Rule{Principal: principal, Permission: permission, Operation: access.Read, Host: access.Any, Resource: on}
	}
	ann, denial := rule("User:ann", access.Allow, "orders"), rule("User:ann", access.Deny, "orders")
	bob, everyone := rule("User:bob", access.Allow, "orders"), rule(access.Everyone, access.Allow, "*")
	open, hidden := access.Settings{Open: true}, access.Settings{HiddenOpen: true}
	named := access.Options{Denied: []string{"User:ann"}}

	for name, c := range map[string]struct {
		settings access.Settings
		others   []access.Rule
		deleted  access.Rule
		exactly  access.Options
		want     Harm
	}{
		"the last rule of an open cluster":   {settings: open, deleted: ann, want: OpensAccess},
		"the last rule of an unknown one":    {settings: hidden, deleted: ann, want: Unexamined},
		"the last rule of a closed one":      {deleted: ann},
		"one of two rules":                   {settings: open, others: []access.Rule{bob}, deleted: ann},
		"a filter finds a denial":            {others: []access.Rule{everyone}, deleted: denial, want: OpensAccess},
		"the denial is named":                {others: []access.Rule{everyone}, deleted: denial, exactly: named},
		"the denial restricts nobody else":   {others: []access.Rule{bob}, deleted: denial},
		"the denial restricts another topic": {others: []access.Rule{rule("User:ann", access.Allow, "audit")}, deleted: denial},
	} {
		o := DeleteACLs{Exactly: c.exactly, planned: []access.Rule{c.deleted}}
		if got := firstHarm(o.planAmong(access.Rules{List: append(c.others, c.deleted), Settings: c.settings})); got != c.want {
			t.Errorf("%s: got the harm %q, want %q", name, got, c.want)
		}
	}

	for want, settings := range map[Harm]access.Settings{StopsWork: open, Unexamined: hidden, "": {}} {
		plan, err := allowAnn(access.Read).plan(access.Rules{Settings: settings})
		if got := firstHarm(plan); got != want || err != nil {
			t.Errorf("the first rule with %+v: got the harm %q and %v, want %q", settings, got, err, want)
		}
	}
}

func TestARefusalNamesEachHarmOnce(t *testing.T) {
	lost, stopped := Consequence{Text: "A is lost.", Harm: LosesData}, Consequence{Text: "B stops.", Harm: StopsWork}
	for want, harms := range map[string]HarmError{
		"this can lose data and stop other work. B stops. A is lost. To accept that, add --yes": {stopped, lost, lost},
		"a harm could not be ruled out. C is unknown. To accept that, add --yes": {
			{Text: "C is unknown.", Harm: Unexamined},
		},
	} {
		if harms.Error() != want {
			t.Errorf("got %q, want %q", harms.Error(), want)
		}
	}
}

func TestANewPasswordReplacesTheOldOneInEveryMechanism(t *testing.T) {
	s := newScene(t)
	only := func(bits int, iterations int32) SetPassword {
		return SetPassword{User: "ann", Password: "x", Mechanisms: []string{fmt.Sprint("SCRAM-SHA-", bits)}, Iterations: iterations}
	}
	for _, step := range []struct {
		SetPassword
		want string
	}{{only(256, 5000), "SCRAM-SHA-256 5000"}, {only(512, 6000), "SCRAM-SHA-256 6000, SCRAM-SHA-512 6000"}} {
		run(step.SetPassword)(s)
		stored, err := account(t.Context(), s.client, "ann")
		s.must(err)
		var got []string
		for _, c := range stored.Credentials {
			got = append(got, fmt.Sprint(c.Mechanism, " ", c.Iterations))
		}
		slices.SortFunc(got, cmp.Compare)
		if strings.Join(got, ", ") != step.want {
			t.Errorf("got %v, want %s", got, step.want)
		}
	}
}

func TestAPlanWithoutChangesHasNoHarm(t *testing.T) {
	var plan Plan
	plan.harm(LosesData, "A is lost.")
	if got := plan.Harms(); len(got) > 0 {
		t.Errorf("got %+v, want none", got)
	}
}

func TestDeletingADenialGetsAWarning(t *testing.T) {
	options := allowAnn(access.Read).Options
	allowances, _ := options.Rules()
	options.Allowed, options.Denied = nil, options.Allowed
	denials, _ := options.Rules()
	present := access.Rules{List: slices.Concat(allowances, denials)}

	allowance := DeleteACLs{Exactly: options, planned: allowances}.planAmong(present)
	denial := DeleteACLs{Exactly: options, planned: denials}.planAmong(present)
	if warning := "Without the rule that"; strings.Contains(allowance.Cost(), warning) || !strings.Contains(denial.Cost(), warning) {
		t.Errorf("got %q for an allowance and %q for a denial, want a warning only for the denial", allowance.Cost(), denial.Cost())
	}
}
