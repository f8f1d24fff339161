package operate

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/testkit/parallel"
)

var (
	justOrders   = []string{"orders"}
	justBilling  = []string{"billing"}
	justFiles    = []string{"files"}
	firstOfOrder = admin.TopicPartition{Topic: "orders"}
	recreate     = run(DeleteTopics{Topics: justOrders}, CreateTopic{Topic: "orders", Partitions: 1})
)

func resetTo(text string) ResetOffsets {
	to, _ := ReadTarget(text, time.Now())
	return ResetOffsets{Groups: justBilling, To: to, Only: []Place{{Topic: "orders"}}}
}

var undoOfReset = Undo{Entry: journal.Entry{ID: 1, Ended: time.Now(), Values: []journal.Value{
	{Key: journal.Key{Kind: journal.Offset, Group: "billing", Topic: "orders"}, Old: new("40"), New: new("50")},
}}}

func skipAt(offset int64) SkipRecord {
	return SkipRecord{Group: "billing", Position: admin.Position{TopicPartition: firstOfOrder, Offset: offset}, Wait: time.Minute}
}

func allowAnn(operations ...string) AddACLs {
	on := access.Targets{Topics: justOrders, Pattern: access.Literal}
	return AddACLs{Options: access.Options{Allowed: []string{"User:ann"}, Operations: operations, Targets: on}}
}

func limitAnn(bytes float64) AlterQuota {
	return AlterQuota{Of: access.Client{User: "ann"}, Set: map[string]float64{"producer_byte_rate": bytes}}
}

func retain(period string) AlterConfigs {
	return AlterConfigs{Topic: "orders", Set: map[string]string{"retention.ms": period}}
}

func schemaWith(field string) RegisterSchema {
	text := fmt.Sprintf(`{"type":"record","name":"Order","fields":[{"name":%q,"type":"int","default":0}]}`, field)
	return RegisterSchema{Subject: "orders-value", Schema: sr.Schema{Schema: text}}
}

func connectorIs(state, file string) event {
	return func(s *scene) { s.connector.Store(&fakeConnector{state, file}) }
}

func ledBy(leader int32, replicas ...int32) event {
	return func(s *scene) {
		p := admin.Partition{Leader: leader, Replicas: replicas, ISR: replicas}
		s.snapshot = &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{p}}}}
	}
}

// replicated returns the event after which orders has replicas on three running brokers.
func replicated(leader int32, isr ...int32) event {
	return func(s *scene) {
		ledBy(leader, 1, 2, 3)(s)
		s.snapshot.Topics[0].Partitions[0].ISR = isr
		s.snapshot.Brokers = []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}, {ID: 3, Registered: true}}
	}
}

// sized returns the event after which orders has one replica of a size, and a second broker has none.
func sized(bytes int64) event {
	return func(s *scene) {
		ledBy(1, 1)(s)
		s.snapshot.Topics[0].Partitions[0].Size = bytes
		s.snapshot.Brokers = []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}
	}
}

// moves returns the events after which one partition and two partitions are moving.
func moves() (one, two event) {
	var count atomic.Int32
	one = func(s *scene) {
		count.Store(1)
		answer(s, kmsg.ListPartitionReassignments, func(resp *kmsg.ListPartitionReassignmentsResponse) {
			topic := kmsg.ListPartitionReassignmentsResponseTopic{Topic: "orders"}
			for id := range count.Load() {
				p := kmsg.ListPartitionReassignmentsResponseTopicPartition{Partition: id, Replicas: []int32{1, 2}}
				p.AddingReplicas = []int32{2}
				topic.Partitions = append(topic.Partitions, p)
			}
			resp.Topics = append(resp.Topics, topic)
		})
	}
	return one, func(*scene) { count.Store(2) }
}

// staleQuestion is an operation, and a change of the cluster after which the confirmation of its plan no longer holds.
type staleQuestion struct {
	operation         any
	before, meanwhile event
	refusal           string // the error if the operation has become impossible, otherwise it is [ErrChanged]
}

func staleQuestions() map[string]staleQuestion {
	stuck := run(write(100), resetTo("42"))
	oneMove, twoMoves := moves()
	password := SetPassword{User: "ann", Password: "x", Mechanisms: []string{"SCRAM-SHA-256"}}
	rulesOfAnn := DeleteACLs{Matching: access.Filter{Principals: []string{"User:ann"}}}
	transactionVersion := func(level int16) UpdateFeatures {
		return UpdateFeatures{Levels: map[string]int16{"transaction.version": level}, Down: true}
	}
	znode := CreateZnode{Path: "/a", Data: []byte("old")}
	deleteZnode := DeleteZnode{Path: "/a", Version: znodes.AnyVersion, Recursive: true}
	static := event(func(s *scene) { s.join(kgo.InstanceID("pod-1")).Close() })
	forgetCoordinator := func(s *scene) { answer(s, kmsg.ListTransactions, func(*kmsg.ListTransactionsResponse) {}) }
	return map[string]staleQuestion{
		"a new topic has the name":    {DeleteTopics{Topics: justOrders}, run(), recreate, ""},
		"an empty topic gets records": {DeleteTopics{Topics: justOrders}, run(), write(1), ""},
		"a group begins to read":      {DeleteTopics{Topics: justOrders}, run(), func(s *scene) { s.join() }, ""},
		"a small topic grows":         {DeleteTopics{Topics: justOrders}, write(10), write(500), ""},
		"other records":               {TruncateTopics{Topics: justOrders}, write(10), run(recreate, write(10)), ""},
		"another topic to cut": {
			TruncateTopics{Topics: justOrders, BeforeOffset: new(int64(5))}, write(10), run(recreate, write(10)), "",
		},
		"more records to copy": {CopyRecords{From: "orders", To: "copy", Create: true}, write(10), write(500), ""},
		"the model changes":    {CreateTopic{Topic: "returns", Like: "orders"}, run(), run(retain("1h")), ""},
		"the model of several changes": {
			CreateTopics{Names: []string{"returns", "refunds"}, With: CreateTopic{Like: "orders"}}, run(), run(retain("1h")), "",
		},
		"partitions were added":         {AddPartitions{"orders", 5}, run(), run(AddPartitions{"orders", 2}), ""},
		"partitions of a new topic":     {AddPartitions{"orders", 5}, run(), recreate, ""},
		"the config has changed":        {retain("1h"), run(), run(retain("30d")), ""},
		"one of several configs":        {AlterTopics{Topics: justOrders, Set: retain("1h").Set}, run(), run(retain("30d")), ""},
		"the config of a new topic":     {retain("1h"), run(), recreate, ""},
		"another leader":                {Elect{}, ledBy(2, 1, 2, 3), ledBy(3, 1, 2, 3), ""},
		"the replica to copy has grown": {Mover{reassign.Request{Topics: justOrders, Factor: 2}}, sized(100), sized(9000), ""},
		"the replicas have moved":       {Mover{reassign.Request{Topics: justOrders, Factor: 1}}, ledBy(1, 1, 2, 3), ledBy(1, 1, 2), ""},
		"another plan begins":           {Amend{reassign.Steering{Pause: true}}, storePlan, storePlan, ""},
		"another move begins":           {CancelMoves{}, oneMove, twoMoves, ""},

		"the successor is out of sync": {ElectAway{Broker: 1}, replicated(1, 1, 2, 3), replicated(1, 1, 3), ""},
		"a leader has returned":        {ElectUnclean{}, replicated(-1, 3), replicated(3, 3), ""},

		"more to copy before it leaves": {Mover{reassign.Retirement{Brokers: []int32{1}}}, sized(100), sized(9000), ""},
		"a new topic in the directory":  {Mover{reassign.DirBalance{}}, inCordonedDir, recreate, ""},
		"it is no longer leaving":       {Amend{reassign.RetirementCancellation{Brokers: []int32{1}}}, firstIsLeaving, sized(100), ""},

		"a colleague shifts, too":    {resetTo("+20"), stuck, run(resetTo("+20")), ""},
		"the new offset has expired": {resetTo("earliest"), stuck, run(TruncateTopics{Topics: justOrders}), ""},
		"the group goes back":        {skipAt(42), stuck, run(resetTo("0")), ""},
		"the group has moved":        {DeleteGroups{Groups: justBilling}, stuck, run(resetTo("50")), ""},
		"other offsets":              {DeleteOffsets{Group: "billing", Of: []Place{{Topic: "orders"}}}, stuck, run(resetTo("50")), ""},
		"the member has restarted":   {RemoveMembers{Group: "billing", Members: []string{"pod-1"}}, static, static, ""},

		"it is no longer coordinated": {AbortTransaction{TopicPartition: firstOfOrder}, beginTransaction, forgetCoordinator, ""},
		"the producer has restarted":  {TerminateTransactions{IDs: []string{"checkout"}}, beginTransaction, beginTransaction, ""},

		"a commit before the undo": {
			undoOfReset, func(s *scene) { stuck(s); run(resetTo("50"))(s) }, run(resetTo("51")),
			"nothing was undone, because the offset of group billing in orders/0 has changed again: it is 51, and change 1 left 50",
		},
		"one of two changes is made": {AlterTopic{Configs: retain("1h"), Partitions: 9}, run(), run(retain("1h")), ""},

		"one rule exists":     {allowAnn("Read", "Write"), run(), run(allowAnn("Read")), ""},
		"more rules match":    {rulesOfAnn, run(allowAnn("Read")), run(allowAnn("Write")), ""},
		"a similar limit":     {limitAnn(5e6), run(limitAnn(1e6)), run(limitAnn(1e6 + 1)), ""},
		"the user exists":     {password, run(), run(password), ""},
		"another password":    {DeleteUsers{Users: []string{"ann"}}, run(password), run(SetPassword{User: "ann", Password: "y"}), ""},
		"the level has moved": {transactionVersion(0), run(), run(transactionVersion(1)), ""},

		"another first version": {schemaWith("a"), run(schemaWith("b")), run(schemaWith("c")), ""},
		"one more version":      {DeleteSchema{Subjects: []string{"orders-value"}}, run(schemaWith("a")), run(schemaWith("b")), ""},
		"another level":         {SetCompatibility{Level: "NONE"}, run(), run(SetCompatibility{Level: "FULL"}), ""},

		"it was stopped":       {TurnConnectors{Names: justFiles, To: connect.Paused}, run(), connectorIs("STOPPED", "a.txt"), ""},
		"it has recovered":     {RestartConnectors{Names: justFiles}, connectorIs("FAILED", "a.txt"), connectorIs("RUNNING", "a.txt"), ""},
		"it reads other files": {DeleteConnectors{Names: justFiles}, run(), connectorIs("RUNNING", "b.txt"), ""},
		"it was edited": {
			AlterConnector{Name: "files", Set: map[string]string{"file": "c.txt"}}, run(), connectorIs("RUNNING", "b.txt"), "",
		},
		"it was resumed": {
			ResetConnector{Name: "files"},
			connectorIs("STOPPED", "a.txt"), connectorIs("RUNNING", "a.txt"),
			"connector files is RUNNING, and only a stopped one can be reset: stop it with kdrill connector stop files",
		},
		"another setting": {
			ConfigureConnector{Name: "files", Config: map[string]string{"connector.class": "Files", "file": "c.txt"}},
			run(), connectorIs("RUNNING", "b.txt"), "",
		},

		"the znode exists":         {znode, run(), run(znode), "there is already a znode /a"},
		"a new znode has the path": {SetZnode{Path: "/a", Version: znodes.AnyVersion}, run(znode), run(deleteZnode, znode), ""},
		"another child": {
			deleteZnode, run(znode, CreateZnode{Path: "/a/b"}), run(DeleteZnode{Path: "/a/b"}, CreateZnode{Path: "/a/c"}), "",
		},
	}
}

func TestEveryOperationHasAStaleQuestion(t *testing.T) {
	covered := map[string]bool{"Produce": true} // its question shows only what the user has typed
	covered["VerifyMoves"] = true               // it has no question
	for _, q := range staleQuestions() {
		covered[reflect.TypeOf(q.operation).Name()] = true
		switch o := q.operation.(type) {
		case Mover:
			covered[reflect.TypeOf(o.Work).Name()] = true
		case Amend:
			covered[reflect.TypeOf(o.Amendment).Name()] = true
		}
	}
	operations := typesWithMethod(t, "apply|Options|isAmendment")
	if want := slices.Sorted(maps.Keys(covered)); !slices.Equal(operations, want) {
		t.Errorf("the package has the operations\n%v\nbut staleQuestions has cases for\n%v", operations, want)
	}
}

// typesWithMethod returns the sorted types in the source that have one of some methods.
func typesWithMethod(t *testing.T, methods string) (types []string) {
	t.Helper()
	sources, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range append(sources, "../reassign/work.go") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w+)\) (?:`+methods+`)\(`).FindAllSubmatch(text, -1) {
			types = append(types, string(match[1]))
		}
	}
	slices.Sort(types)
	return types
}

func TestAConfirmationHoldsOnlyForItsPlan(t *testing.T) {
	parallel.InShortRun(t)
	for name, q := range staleQuestions() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			q.before(s)
			plan := s.plan(q.operation)
			if _, err := verify(q.operation, plan, s.preview); err != nil || len(plan.Changes) == 0 {
				t.Fatalf("while nothing changes: %+v, %v", plan.Changes, err)
			}
			q.meanwhile(s)
			_, err := verify(q.operation, plan, s.preview)
			if q.refusal != "" {
				if fmt.Sprint(err) != q.refusal {
					t.Errorf("%v, want %s", err, q.refusal)
				}
				return
			}
			if !errors.Is(err, ErrChanged) {
				t.Fatalf("the confirmation of %+v gets %v", plan.Changes, err)
			}
			if _, err := verify(q.operation, s.plan(q.operation).Replacing(plan), s.preview); err != nil {
				t.Errorf("the second confirmation gets %v", err)
			}
		})
	}
}

// confirm returns the operation that runs after its plan is confirmed. meanwhile happens while the question is open.
func (s *scene) confirm(o any, meanwhile event) any {
	s.t.Helper()
	plan := s.plan(o)
	meanwhile(s)
	bound, err := verify(o, plan, s.preview)
	s.must(err)
	return bound
}

func TestAResetOfABusyTopicGoesToTheOffsetsThatWereShown(t *testing.T) {
	s := newScene(t)
	run(write(100), resetTo("42"))(s)
	run(s.confirm(resetTo("latest"), write(500)))(s)
	if got := s.committed(); got != 100 {
		t.Errorf("the group is at %d", got)
	}
}

func TestATruncationKeepsRecordsThatWereNotShown(t *testing.T) {
	s := newScene(t)
	write(100)(s)
	done, err := s.try(s.confirm(TruncateTopics{Topics: justOrders}, write(5)))
	if left := s.records(); err != nil || left != 5 || !strings.Contains(done, "except for those that arrived") {
		t.Errorf("%d records are left: %s, %v", left, done, err)
	}
}

func TestABusyTopicCanBeDeleted(t *testing.T) {
	s := newScene(t)
	o := DeleteTopics{Topics: justOrders}
	write(100)(s)
	s.confirm(o, write(10)) // a tenth more needs no question
	first := s.plan(o)
	write(500)(s)
	second := s.plan(o).Replacing(first)
	if !strings.Contains(second.Cost(), "610 records. No consumer group is reading. Records are still being written") {
		t.Errorf("the second question says: %s", second.Cost())
	}
	write(5000)(s)
	bound, err := verify[any](o, second, s.preview)
	s.must(err)
	run(bound)(s)
	if s.records() >= 0 {
		t.Error("the topic is still there")
	}
}

// The servers compare ids and versions, so a change after the last check does no harm either.
func TestChangesAfterTheLastCheck(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	deletion := s.confirm(DeleteTopics{Topics: justOrders}, run())
	run(recreate, write(7))(s)
	if _, err := s.try(deletion); !errors.Is(err, ErrChanged) || s.records() != 7 {
		t.Errorf("the deletion of the old topic: %v, %d records", err, s.records())
	}
	set := SetZnode{Path: "/a", Data: []byte("mine"), Version: znodes.AnyVersion}
	run(CreateZnode{Path: "/a"})(s)
	bound := s.confirm(set, run())
	run(set)(s)
	if _, err := s.try(bound); err == nil || !strings.Contains(err.Error(), "has changed since") {
		t.Errorf("the change of the old version: %v", err)
	}
}

func TestASkipThatWaitsKeepsToItsPlan(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	run(write(100), resetTo("42"))(s)
	member := s.join()
	skip := skipAt(42)
	skip.Waiting = func(string) {
		member.Close()
		run(resetTo("0"))(s)
	}
	if _, err := s.try(s.confirm(skip, run())); !errors.Is(err, ErrChanged) || s.committed() != 0 {
		t.Errorf("%v, and the group is at %d", err, s.committed())
	}
}

func TestASkipAsksOnlyForMembersThatItsCallerDoesNotRestart(t *testing.T) {
	s := newScene(t)
	run(write(100), resetTo("42"))(s)
	s.join(kgo.ClientID("own"))
	for client, asks := range map[string]bool{"another": true, "own": false} {
		skip := skipAt(42)
		skip.Restarts = []string{client}
		cost := s.plan(skip).Cost()
		if !strings.Contains(cost, "kdrill restarts "+client) || strings.Contains(cost, "for you to stop") != asks {
			t.Errorf("%s: %s", client, cost)
		}
	}
}

func TestASkipIsRefusedBeforeItWaits(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	run(write(100), resetTo("42"))(s)
	s.join()
	skip := skipAt(42)
	skip.Waiting = func(string) { t.Fatal("the user is asked to stop the members") }

	cfg := s.client.Config()
	cfg.MayChange = func() error { return errors.New("read-only") }
	readOnly, err := kclient.Dial(t.Context(), cfg)
	s.must(err)
	defer readOnly.Close()
	if _, err := carryOut(t.Context(), readOnly, skip); fmt.Sprint(err) != "read-only" {
		t.Errorf("on a read-only context: %v", err)
	}

	answer(s, kmsg.DescribeGroups, func(resp *kmsg.DescribeGroupsResponse) {
		resp.Groups = []kmsg.DescribeGroupsResponseGroup{{Group: "billing", AuthorizedOperations: 1 << kmsg.ACLOperationDescribe}}
	})
	if _, err := s.try(skip); !kclient.Denied(err) {
		t.Errorf("without the permission to commit: %v", err)
	}
}

func TestAResetEndsAlthoughRetentionKeepsDeleting(t *testing.T) {
	for _, target := range []string{"earliest", "latest", "-30", "5"} {
		s := newScene(t)
		expire := run(write(10), TruncateTopics{Topics: justOrders})
		run(write(100), resetTo("42"))(s)
		first := s.plan(resetTo(target))
		expire(s)
		second := s.plan(resetTo(target)).Replacing(first)
		expire(s)
		bound, err := verify[any](resetTo(target), second, s.preview)
		s.must(err)
		run(expire, bound)(s)
		if got := s.committed(); got != 130 || !strings.Contains(second.Cost(), "If retention deletes") {
			t.Errorf("%s: the group is at %d after %q", target, got, second.Cost())
		}
	}
}

func TestAThirdQuestionNamesTheWayOut(t *testing.T) {
	plan := planNoting("It is deleted.")
	second := plan.Replacing(plan)
	third := plan.Replacing(second)
	if second.Cost() != plan.Cost() || !strings.Contains(third.Cost(), "--yes") || !third.hasSameFacts(plan) {
		t.Errorf("%q, then %q", second.Cost(), third.Cost())
	}
}

func TestTheQuestionBeforeACopyCountsTheMatches(t *testing.T) {
	s := newScene(t)
	write(20)(s)
	o := CopyRecords{From: "orders", To: "some", Create: true, Filters: []string{"$offset < 7"}}
	if plan := s.plan(o); !strings.HasPrefix(plan.Cost(), "The filter matches 7 records.") {
		t.Error(plan.Cost())
	}
	if text, err := o.countMatches(t.Context(), s.client, 0); err != nil || !strings.Contains(text, "at least") {
		t.Errorf("without time: %s, %v", text, err)
	}
	if done, err := s.try(s.confirm(o, run())); err != nil || done != "Copied: 7 to some." {
		t.Error(done, err)
	}
}
