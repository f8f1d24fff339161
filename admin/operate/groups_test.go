package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/testkit/parallel"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

// billing is a group that committed offset 4 in each of two partitions, into which a record was written every minute from noon on, ten in all.
func billing(t *testing.T, opts ...kgo.Opt) (*kclient.Client, *kgo.Client) {
	t.Helper()
	f, c := dial(t, kfake.SeedTopics(2, "orders", "bills"))
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(f.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	var committed kadm.Offsets
	for p := range int32(2) {
		committed.AddOffset("orders", p, 4, -1)
		for i := range 10 {
			r := &kgo.Record{Topic: "orders", Partition: p, Value: []byte("x"), Timestamp: noon.Add(time.Duration(i) * time.Minute)}
			if err := cl.ProduceSync(t.Context(), r).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := kadm.NewClient(cl).CommitAllOffsets(t.Context(), "billing", committed); err != nil {
		t.Fatal(err)
	}
	return c, cl
}

// Each option sets the expected offsets, and the preview shows the same ones.
func TestAGroupIsResetToWhereItIsTold(t *testing.T) {
	c, cl := billing(t)
	for _, step := range []struct {
		to, only string
		line     string
		want     string // partition, before, after, effect
	}{
		{"earliest", "", "--to-earliest", "orders/0 4 0 repeats 4; orders/1 4 0 repeats 4"},
		{"+3", "orders:1", "--shift-by +3 --topic orders/1", "orders/1 0 3 skips 3"},
		{"latest", "orders", "--to-latest --topic orders", "orders/0 0 10 skips 10; orders/1 3 10 skips 7"},
		{"-100", "", "--shift-by -100", "orders/0 10 0 repeats 10; orders/1 10 0 repeats 10"},
		{"2026-05-04T12:02:30", "orders:0", "--to-datetime 2026-05-04T12:02:30Z --topic orders/0", "orders/0 0 3 skips 3"},
		{"1h", "", "--by-duration 1h", "orders/0 3 10 skips 7; orders/1 0 10 skips 10"},
		{"7", "orders/0,1", "--to-offset 7 --topic orders/0,1", "orders/0 10 7 repeats 3; orders/1 10 7 repeats 3"},
		{"7", "", "--to-offset 7", ""},
		{"5", "bills:1", "--to-offset 5 --topic bills/1", "bills/1 none 0 there is no offset 5"},
		{"99", "orders:0", "--to-offset 99 --topic orders/0", "orders/0 7 10 skips 3, there is no offset 99"},
	} {
		to, err := ReadTarget(step.to, time.Now().UTC())
		if err != nil {
			t.Fatal(err)
		}
		o := ResetOffsets{Groups: []string{"billing"}, To: to}
		if step.only != "" {
			place, err := ReadPlace(step.only)
			if err != nil {
				t.Fatal(err)
			}
			o.Only = append(o.Only, place)
		}
		if got := o.Line().String(); got != "kdrill group reset billing "+step.line {
			t.Error(got)
		}
		plan, err := planNow(t.Context(), c, o)
		if err != nil {
			t.Fatalf("%s: %v", o.Line(), err)
		}
		var changes []string
		for _, c := range plan.Changes {
			changes = append(changes, fmt.Sprintf("%s %s %s %s", c.What, c.Before, c.After, c.Effect))
		}
		if got := strings.Join(changes, "; "); got != step.want {
			t.Errorf("%s: %s, want %s", o.Line(), got, step.want)
		}
		if done, err := carryOut(t.Context(), c, o); err != nil {
			t.Fatalf("%s: %s, %v", o.Line(), done, err)
		}
		now, err := kadm.NewClient(cl).FetchOffsets(t.Context(), "billing")
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range plan.Changes {
			at, _ := admin.ParsePartition(change.What)
			if got, ok := now.Lookup(at.Topic, at.Partition); !ok || fmt.Sprint(got.At) != change.After {
				t.Errorf("%s: %s is at %d, and %s was announced", o.Line(), at, got.At, change.After)
			}
		}
	}
}

func TestAResetCreatesAGroupBeforeKafka3(t *testing.T) {
	f, c := dial(t, kfake.SeedTopics(1, "orders"), kfake.MaxVersions(kversion.V2_8_0()))
	f.ControlKey(int16(kmsg.OffsetFetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		return r.ResponseKind(), nil, true // for an unknown group, Apache's brokers return no item and no error
	})
	o := ResetOffsets{Groups: []string{"billing"}, To: Target{Option: ToEarliest}, Only: []Place{{Topic: "orders"}}}
	if done, err := carryOut(t.Context(), c, o); err != nil || !strings.Contains(done, "billing is new") {
		t.Errorf("%s, %v", done, err)
	}
}

func TestWhatCannotBeDoneToAGroupIsSaid(t *testing.T) {
	c, cl := billing(t, kgo.ConsumerGroup("readers"), kgo.ConsumeTopics("orders"), kgo.ClientID("app"))
	for read := map[int32]bool{}; len(read) < 2; { // the partitions may have different leaders
		fetches := cl.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		fetches.EachRecord(func(r *kgo.Record) { read[r.Partition] = true })
	}
	if err := cl.CommitUncommittedOffsets(t.Context()); err != nil {
		t.Fatal(err)
	}
	earliest, latest := Target{Option: ToEarliest}, Target{Option: ToLatest}
	shift, _ := NewTarget(ShiftBy, "1", time.Now())
	busy := "group readers still has 1 member (app at 127.0.0.1"
	for want, o := range map[string]Operation{
		busy:       ResetOffsets{Groups: []string{"readers"}, To: earliest},
		busy + " ": DeleteGroups{[]string{"readers"}},
		"a member of group readers still reads orders/0: stop it first": DeleteOffsets{"readers", []Place{{Topic: "orders"}}},
		"there is no group none: list all groups with kdrill groups": ResetOffsets{
			Groups: []string{"none"}, To: earliest,
		},
		"there is no topic none: list all topics with kdrill topics": ResetOffsets{
			Groups: []string{"new"}, To: latest, Only: []Place{{Topic: "none"}},
		},
		"there is no partition orders/7: kdrill topics lists all topics with their partitions": ResetOffsets{Groups: []string{"billing"}, To: latest, Only: []Place{{"orders", []int32{7}}}},
		"there is no committed offset to shift in bills/0: name an offset or a time":           ResetOffsets{Groups: []string{"billing"}, To: shift, Only: []Place{{Topic: "bills"}}},
		"group billing has no committed offsets in bills":                                      DeleteOffsets{"billing", []Place{{Topic: "bills"}}},
	} {
		if _, err := planNow(t.Context(), c, o); err == nil || !strings.HasPrefix(err.Error(), strings.TrimSpace(want)) {
			t.Errorf("%s: %v, want %s", o.Line(), err, want)
		}
		if done, err := carryOut(t.Context(), c, o); err == nil {
			t.Errorf("%s: %s", o.Line(), done)
		}
	}
	// Refusals of a broker are in plain words, too.
	const partly = "delete group readers: it still has members: stop them first (billing deleted)"
	if _, err := carryOut(t.Context(), c, DeleteGroups{[]string{"readers", "billing"}}); err == nil || err.Error() != partly {
		t.Error(err)
	}
}

func TestAnInterruptedDeletionNamesTheGroupThatItHadReached(t *testing.T) {
	c, _ := billing(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := carryOut(ctx, c, DeleteGroups{[]string{"billing", "other"}})
	if !errors.Is(err, context.Canceled) || !strings.HasPrefix(err.Error(), "delete group billing:") {
		t.Errorf("%v, want the interruption at the first group", err)
	}
}

func TestGroupsAndOffsetsAreDeleted(t *testing.T) {
	c, cl := billing(t)
	for _, o := range []Operation{DeleteOffsets{"billing", []Place{{"orders", []int32{1}}}}, DeleteGroups{[]string{"billing"}}} {
		if plan, err := planNow(t.Context(), c, o); err != nil || len(plan.Changes) != 1 {
			t.Fatalf("%s: %+v, %v", o.Line(), plan, err)
		}
		if _, err := carryOut(t.Context(), c, o); err != nil {
			t.Fatalf("%s: %v", o.Line(), err)
		}
		now, _ := kadm.NewClient(cl).FetchOffsets(t.Context(), "billing")
		_, first := now.Lookup("orders", 0)
		_, second := now.Lookup("orders", 1)
		if _, whole := o.(DeleteGroups); second || first == whole {
			t.Errorf("after %s: %+v", o.Line(), now)
		}
	}
	if groups, err := kadm.NewClient(cl).ListGroups(t.Context()); err != nil || slices.Contains(groups.Groups(), "billing") {
		t.Errorf("%v, %v", groups, err)
	}
}

func TestTargetsAreRead(t *testing.T) {
	for text, want := range map[string]time.Time{
		"2026-05-04T10:00:00+02:00": noon.Add(-4 * time.Hour),
		"2026-05-04 12:00":          noon,
		"2026-05-04T12:00:00.000":   noon,
		"yesterday 12:00":           noon.Add(-24 * time.Hour),
		"1 h ago":                   noon.Add(-time.Hour),
		"90m":                       noon.Add(-90 * time.Minute),
		"1d12h":                     noon.Add(-36 * time.Hour),
		"P1DT2H30M":                 noon.Add(-26*time.Hour - 30*time.Minute),
	} {
		if got, err := ReadTarget(text, noon); err != nil || !got.at.Equal(want) {
			t.Errorf("%s: %v, %v", text, got.at, err)
		}
	}
	if got, _ := ReadTarget("20:00", noon.In(time.FixedZone("", 9*60*60))); got.flag() != "--to-datetime 2026-05-04T20:00:00+09:00" {
		t.Errorf("a local time gives %s", got.flag())
	}
	if got, err := NewTarget(ByDuration, "-1h", noon); err == nil {
		t.Errorf("a negative duration is %v", got.at)
	}
	for _, wrong := range []string{"", "P", "PT", "soon", "-", "P999999999D"} {
		if got, err := ReadTarget(wrong, noon); err == nil {
			t.Errorf("%q is %+v", wrong, got)
		}
	}
	for _, wrong := range []string{"", ":1", "orders:", "orders:x", "orders:-1", "orders:1,", "/1", "orders/", "orders/1:2"} {
		if got, err := ReadPlace(wrong); err == nil {
			t.Errorf("%q is %+v", wrong, got)
		}
	}
}

// A share group begins at the end, and is reset to the first record.
func TestAShareGroupIsReset(t *testing.T) {
	parallel.InShortRun(t)
	f, c := dial(t, kfake.SeedTopics(1, "orders"))
	cl, err := kgo.NewClient(kgo.SeedBrokers(f.ListenAddrs()...), kgo.ShareGroup("workers"), kgo.ConsumeTopics("orders"), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for read := 0; read == 0; { // it only reads records that are written after it has joined
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		read = cl.PollFetches(ctx).NumRecords()
		cancel()
	}
	cl.MarkAcks(kgo.AckAccept)
	if err := cl.FlushAcks(t.Context()); err != nil {
		t.Fatal(err)
	}
	o := ResetOffsets{Groups: []string{"workers"}, To: Target{Option: ToEarliest}}
	if _, err := carryOut(t.Context(), c, o); err == nil || !strings.HasPrefix(err.Error(), "group workers still has 1 member") {
		t.Error(err)
	}
	cl.Close()
	stage.Eventually(t, time.Minute, "its member has left", func() bool {
		_, err := carryOut(t.Context(), c, o)
		return err == nil
	})
	s, err := observe.Once(t.Context(), c, interests.Interest{Group: "workers"})
	if err != nil {
		t.Fatal(err)
	}
	if g, ok := s.Group("workers"); !ok || g.Partitions[0].Committed != 0 || g.Lag != g.Partitions[0].End {
		t.Errorf("%+v", g)
	}
	if _, err := carryOut(t.Context(), c, DeleteOffsets{"workers", []Place{{Topic: "orders"}}}); err != nil {
		t.Error(err)
	}
}

func TestAGroupThatReadsNoTopicsExists(t *testing.T) {
	f, c := dial(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	f.ControlKey(int16(kmsg.ListGroups), func(req kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
		resp.Groups = []kmsg.ListGroupsResponseGroup{{Group: "etl", ProtocolType: "connect"}, {Group: "registry", ProtocolType: "sr"}}
		return resp, nil, true
	})
	for group, want := range map[string]string{"etl": "etl is a group of Kafka Connect's workers", "registry": `its protocol type is "sr"`} {
		reset := ResetOffsets{Groups: []string{group}, To: Target{Option: ToLatest}, Only: []Place{{Topic: "orders"}}}
		if _, err := planNow(t.Context(), c, reset); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	if plan, err := planNow(t.Context(), c, DeleteGroups{[]string{"etl"}}); err != nil || len(plan.Changes) != 1 {
		t.Error(plan, err)
	}
}

func TestATimeWithoutAZoneGetsANote(t *testing.T) {
	now := time.Date(2026, 5, 5, 13, 0, 0, 0, time.FixedZone("JST", 9*60*60))
	for _, c := range [][3]string{
		{ToDatetime, "2026-05-04T12:00:00", "is read as UTC, which is 2026-05-04 21:00:00 JST"},
		{ToDatetime, "2026-05-04T12:00:00Z", ""},
		{ToOffset, "20260504", ""},
	} {
		checkSentence(t, c[1], Target{Option: c[0], Value: c[1]}.ZoneNote(now), c[2])
	}
}

func TestAPartialResetNamesItsPartitions(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(AddPartitions{"orders", 2})(s)
	answer(s, kmsg.OffsetCommit, func(resp *kmsg.OffsetCommitResponse) {
		partitions := []kmsg.OffsetCommitResponseTopicPartition{{}, {Partition: 1, ErrorCode: kerr.OffsetMetadataTooLarge.Code}}
		resp.Topics = []kmsg.OffsetCommitResponseTopic{{Topic: "orders", Partitions: partitions}}
	})
	_, err := s.try(resetTo("0"))
	checkSentence(t, "orders", fmt.Sprint(err), "(orders/0 reset)")
}

func TestAMemberThatJoinsDuringAResetIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	for refusal, want := range map[error]error{
		kerr.UnknownMemberID: errJoined, kerr.IllegalGeneration: errJoined, kerr.RebalanceInProgress: errJoined,
		kerr.StaleMemberEpoch: errJoined, kerr.NonEmptyGroup: errJoined, kerr.GroupAuthorizationFailed: kerr.GroupAuthorizationFailed,
	} {
		if got := joined(refusal); got != want {
			t.Errorf("%v: got %v, want %v", refusal, got, want)
		}
	}
}
