package operate

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/internal/testkit/parallel"
)

func ignore(string) {}

// values returns the first n values of a topic, as another client reads them.
func (s *scene) values(topic string, n int) (all [][]byte) {
	reader := s.newClient(kgo.ConsumeTopics(topic))
	for len(all) < n {
		fetched := reader.PollFetches(s.t.Context())
		s.must(fetched.Err())
		fetched.EachRecord(func(r *kgo.Record) { all = append(all, r.Value) })
	}
	return all
}

func (s *scene) registry() *sr.Client {
	client, err := sr.NewClient(sr.URLs(s.client.Config().Registry))
	s.must(err)
	return client
}

func (s *scene) register(subject, field string) int {
	found, err := s.registry().CreateSchema(s.t.Context(), subject, schemaWith(field).Schema)
	s.must(err)
	return found.ID
}

// writeWithID writes the Avro record {FIELD: 7} to orders.
func (s *scene) writeWithID(id int) {
	value := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(id)), 14)
	s.must(s.newClient().ProduceSync(s.t.Context(), &kgo.Record{Value: value}).FirstErr())
}

// fieldOf returns the field that the registry reads in a value.
func (s *scene) fieldOf(value []byte) string {
	schema, err := s.registry().SchemaByID(s.t.Context(), int(binary.BigEndian.Uint32(value[1:])))
	s.must(err)
	_, rest, _ := strings.Cut(schema.Schema, `"fields":[{"name":"`)
	field, _, _ := strings.Cut(rest, `"`)
	return fmt.Sprintf("%s%v", field, value[5:])
}

func TestACopyNamesItsSchemasInTheOtherRegistry(t *testing.T) {
	parallel.InShortRun(t)
	from, to := newScene(t), newScene(t)
	first, second := from.register("orders-value", "amount"), from.register("orders-value", "cents")
	from.writeWithID(second)
	from.writeWithID(first)
	to.register("refunds-value", "refund") // it has the first id there
	to.register("taken-value", "other")

	for want, o := range map[string]CopyRecords{
		"the target's registry has no subject orders-value: to copy it, too, add --create": {To: "orders"},
		"taken-value in the target's registry has only other schemas":                      {To: "taken", Create: true},
	} {
		o.From, o.Context = "orders", "other"
		done, err := o.copy(t.Context(), from.client, to.client, ignore, ignore)
		if !strings.Contains(fmt.Sprint(err), want) || done.Count() > 0 {
			t.Errorf("copied %d records with the error %v, want none and %q", done.Count(), err, want)
		}
	}

	o := CopyRecords{From: "orders", To: "copied", Create: true, Context: "other"}
	_, err := o.DryRun(t.Context(), from.client, to.client, ignore, ignore)
	from.must(err)
	if subjects, _ := to.registry().Subjects(t.Context()); len(subjects) != 2 {
		t.Errorf("after a dry run, the registry has %v", subjects)
	}

	_, err = o.copy(t.Context(), from.client, to.client, ignore, ignore)
	from.must(err)
	copied := to.values("copied", 2)
	if got, want := to.fieldOf(copied[0])+" "+to.fieldOf(copied[1]), "cents[14] amount[14]"; got != want {
		t.Errorf("the target reads %s, want %s", got, want)
	}
	latest, err := to.registry().SchemaByVersion(t.Context(), "copied-value", -1)
	if err != nil || !strings.Contains(latest.Schema.Schema, "cents") {
		t.Errorf("the latest version is %s, %v", latest.Schema.Schema, err)
	}
}

func TestACopyKeepsNoIDBesideAnUnknownRegistry(t *testing.T) {
	parallel.InShortRun(t)
	from, to := newScene(t), newScene(t)
	from.writeWithID(from.register("orders-value", "amount"))
	to.register("refunds-value", "refund")
	withoutRegistry := func(s *scene) *kclient.Client {
		cfg := s.client.Config()
		cfg.Registry = ""
		client, err := kclient.Dial(t.Context(), cfg)
		s.must(err)
		t.Cleanup(client.Close)
		return client
	}

	for side, ends := range map[string][2]*kclient.Client{
		"source": {withoutRegistry(from), to.client}, "target": {from.client, withoutRegistry(to)},
		"source and of the target": {withoutRegistry(from), withoutRegistry(to)},
	} {
		o := CopyRecords{From: "orders", To: "orders", Context: "other"}
		_, err := o.copy(t.Context(), ends[0], ends[1], ignore, ignore)
		if !strings.Contains(fmt.Sprint(err), "the "+side+" is unknown: give both contexts their --registry") {
			t.Errorf("without the registry of the %s: got %v", side, err)
		}
		o.KeepSchemaIDs = true
		if done, err := o.copy(t.Context(), ends[0], ends[1], ignore, ignore); err != nil || done.Count() != 1 {
			t.Errorf("with --keep-schema-ids: copied %d records, %v", done.Count(), err)
		}
	}

	o := CopyRecords{From: "orders", To: "backup", Create: true, Context: "another-login"}
	if done, err := o.copy(t.Context(), withoutRegistry(from), withoutRegistry(from), ignore, ignore); err != nil || done.Count() != 1 {
		t.Errorf("within one cluster: copied %d records, %v", done.Count(), err)
	}
}

func TestACopyWaitsOnlyForTheTransactionsThatWereOpenAtItsStart(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	producer := s.begin()
	write(50)(s)

	reports := 0
	beginNext := func(string) {
		if reports++; reports == 2 { // the copy has decided to wait
			s.must(errors.Join(producer.EndTransaction(t.Context(), kgo.TryCommit), producer.BeginTransaction()))
			s.must(producer.ProduceSync(t.Context(), kgo.StringRecord("later")).FirstErr())
		}
	}
	o := CopyRecords{From: "orders", To: "backup", Create: true}
	done, err := o.copy(t.Context(), s.client, s.client, beginNext, ignore)
	if err != nil || done.Count() != 51 {
		t.Errorf("copied %d records with the error %v, want 51", done.Count(), err)
	}
	s.must(producer.EndTransaction(t.Context(), kgo.TryCommit)) // it fails if the copy has waited for this timeout
}

func TestACopyFailsAtAHangingTransactionAndResumesAfterIt(t *testing.T) {
	parallel.InShortRun(t)
	s := newScene(t)
	write(1)(s)
	producer := s.begin()
	write(50)(s)
	answer(s, kmsg.ListTransactions, func(*kmsg.ListTransactionsResponse) {}) // no coordinator knows it

	o := CopyRecords{From: "orders", To: "backup", Create: true}
	done, err := o.copy(t.Context(), s.client, s.client, ignore, ignore)
	partial, isPartial := errors.AsType[*PartialCopy](err)
	if _, isOpen := errors.AsType[records.OpenTransaction](err); !isOpen || !isPartial || done.Count() != 1 {
		t.Fatalf("copied %d records with the error %v, want 1 and a place to resume at", done.Count(), err)
	}

	s.must(producer.EndTransaction(t.Context(), kgo.TryCommit))
	o.Resume = partial.Rest.String()
	if done, err := o.copy(t.Context(), s.client, s.client, ignore, ignore); err != nil || done.Count() != 51 {
		t.Errorf("--resume %s copied %d records with the error %v, want 51", o.Resume, done.Count(), err)
	}
}

func TestANewTopicInAnotherClusterGetsTheInheritedRetention(t *testing.T) {
	entries := []kclient.ConfigEntry{
		{Name: retentionMS, Value: "-1", Source: "broker"},
		{Name: cleanupPolicy, Value: "compact", Source: kclient.SourceTopic},
		{Name: "segment.ms", Value: "5", Source: "broker"},
		{Name: "a.password", Sensitive: true, Source: kclient.SourceTopic},
		{Name: timestampType, Value: "LogAppendTime", Source: kclient.SourceTopic},
	}
	for isOther, want := range map[bool]string{
		false: "map[cleanup.policy:compact] map[]", true: "map[cleanup.policy:compact retention.ms:-1] map[]",
	} {
		if got := fmt.Sprint(portableConfigs(entries, isOther)); got != want {
			t.Errorf("in another cluster: %v: got %s, want %s", isOther, got, want)
		}
	}
}
