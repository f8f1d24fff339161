package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/internal/human"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

func TestAPlanForManyTopicsGroupsEqualValues(t *testing.T) {
	s := &admin.Snapshot{}
	inherited := map[string]string{"retention.ms": "604800000", cleanupPolicy: "delete"}
	var names []string
	for _, topic := range [][2]string{{"_schemas", "7200000"}, {"a", ""}, {"b", "-1"}, {"c", ""}, {"d", "3600000"}, {"e", "60000"}} {
		configs := map[string]string{}
		if topic[1] != "" {
			configs["retention.ms"] = topic[1]
		}
		s.Topics = append(s.Topics, &admin.Topic{Name: topic[0], Configs: configs, Inherited: inherited})
		names = append(names, topic[0])
	}

	plan, err := AlterTopics{Topics: names, Set: retain("1h").Set}.Plan(s)
	if err != nil {
		t.Fatal(err)
	}
	q := plan.Question(nil)
	var rows []string
	for _, row := range q.Subjects.Rows {
		rows = append(rows, strings.Join(strings.Fields(strings.Join(row.Cells, " ")), " "))
	}
	want := []string{
		"_schemas 2 h 1 h", "b no limit 1 h", "a 7 d (the broker's) 1 h", "c 7 d (the broker's) 1 h", "e 1 min 1 h", "d no change",
	}
	if !slices.Equal(rows, want) {
		t.Errorf("got the rows %q, want %q", rows, want)
	}
	if got, want := q.Effects[0], "retention.ms: 7 d (the broker's) -> 1 h in 2 topics."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	var warned [][]string
	for _, w := range q.Warnings {
		warned = append(warned, w.Names)
	}
	if got, want := fmt.Sprint(warned), "[[_schemas] [_schemas a b c]]"; got != want {
		t.Errorf("got warnings about %s, want %s", got, want)
	}
}

func TestRefusedTopicsAreNamedAndTheOthersChanged(t *testing.T) {
	s := newScene(t)
	run(CreateTopic{Topic: "payments", Partitions: 1})(s)
	answer(s, kmsg.IncrementalAlterConfigs, func(resp *kmsg.IncrementalAlterConfigsResponse) {
		resp.Resources = []kmsg.IncrementalAlterConfigsResponseResource{
			{ResourceName: "orders", ErrorCode: kerr.TopicAuthorizationFailed.Code}, {ResourceName: "payments"},
		}
	})
	o := AlterTopics{Topics: []string{"orders", "payments"}, Set: retain("1h").Set, Partitions: 2}
	if cost := s.plan(o).Cost(); !strings.Contains(cost, "The brokers refuse the change of orders.") {
		t.Errorf("the plan says: %s", cost)
	}

	_, err := s.try(o)
	result, _ := errors.AsType[*TopicsError](err)
	if fmt.Sprint(err) != "alter topics: 1 of 2 topics failed: orders" || !slices.Equal(result.Changed, []string{"payments"}) {
		t.Fatalf("got %v", err)
	}
	for name, want := range map[string]int{"orders": 1, "payments": 2} {
		if topic, _ := s.read().Topic(name); len(topic.Partitions) != want {
			t.Errorf("%s has %d partitions, want %d", name, len(topic.Partitions), want)
		}
	}
}

func TestACopyOfOffsetsRefusesAGroupThatAppearsDuringTheQuestion(t *testing.T) {
	s := newScene(t)
	run(write(100), resetTo("42"))(s)
	o := ResetOffsets{Groups: []string{"billing-v2"}, To: Target{Option: ToGroup, Value: "billing"}, OnlyNew: true}
	bound := s.confirm(o, run())

	other := resetTo("7")
	other.Groups = o.Groups
	run(other)(s)
	if _, err := s.try(bound); !strings.Contains(fmt.Sprint(err), "there is already a group billing-v2") {
		t.Errorf("got %v", err)
	}
}

func TestATopicWithoutAnAnswerIsNotReportedAsChanged(t *testing.T) {
	o := AlterTopics{Set: retain("1h").Set}
	for i := range alteredAtOnce + 2 {
		o.Topics = append(o.Topics, fmt.Sprint("t", i))
	}
	for answered, want := range map[int]string{
		0:                 "The change may have been applied: check before you try again",
		alteredAtOnce:     "alter topics: 2 of 102 topics failed: t100 and t101",
		alteredAtOnce + 1: "alter topics: 1 of 102 topics failed: t101",
		alteredAtOnce + 2: "retention.ms of 102 topics changed.",
	} {
		s := newScene(t)
		s.brokers.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			s.brokers.KeepControl()
			resp := r.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
			for _, asked := range r.(*kmsg.IncrementalAlterConfigsRequest).Resources {
				if slices.Contains(o.Topics[:answered], asked.ResourceName) {
					resp.Resources = append(resp.Resources, kmsg.IncrementalAlterConfigsResponseResource{ResourceName: asked.ResourceName})
				}
			}
			return resp, nil, true
		})
		if got := messageOf(s.try(o)); !strings.HasSuffix(got, want) {
			t.Errorf("with answers for %d topics: got %q, want %q", answered, got, want)
		}
	}
}

// messageOf returns the message at the end of an operation.
func messageOf(done string, err error) string {
	if err != nil {
		return err.Error()
	}
	return done
}

func TestSeveralTopicsAreAlteredTogether(t *testing.T) {
	s := newScene(t)
	run(CreateTopic{Topic: "payments", Partitions: 2}, retain("2h"))(s)
	both := []string{"orders", "payments"}

	unset := AlterTopics{Topics: both, Unset: []string{"retention.ms"}}
	expectLines(t, asked(s.plan(unset).Question(nil)),
		"| orders 2 h 7 d (the broker's)", "| payments no change", "- retention.ms: 2 h -> 7 d", "- No change in 1 topic.")
	if _, err := s.preview(AlterTopics{Topics: []string{"orders", "paiments"}, Partitions: 3}); err == nil {
		t.Error("there is a plan for a missing topic")
	}

	for _, step := range []struct {
		change AlterTopics
		want   string
	}{
		{AlterTopics{Set: retain("1h").Set, Partitions: 3}, "retention.ms and partitions of 2 topics changed."},
		{AlterTopics{Partitions: 4}, "partitions of 2 topics changed."},
		{AlterTopics{Partitions: 2}, "2 failed"},
		{AlterTopics{Set: retain("3h").Set, Partitions: 2}, "2 failed (its configs were changed)"},
	} {
		step.change.Topics = both
		got, err := s.try(step.change)
		if result, isPartial := errors.AsType[*TopicsError](err); isPartial {
			_, note, hasNote := strings.Cut(result.Failures[0].Err.Error(), " (its")
			got = fmt.Sprint(len(result.Failures), " failed")
			if hasNote {
				got += " (its" + note
			}
		}
		if got != step.want {
			t.Errorf("%s: got %q, %v, want %q", step.change.Line(), got, err, step.want)
		}
	}

	answer(s, kmsg.IncrementalAlterConfigs, func(resp *kmsg.IncrementalAlterConfigsResponse) {
		for _, name := range both {
			refusal := kmsg.IncrementalAlterConfigsResponseResource{ResourceName: name, ErrorCode: kerr.PolicyViolation.Code}
			resp.Resources = append(resp.Resources, refusal)
		}
	})
	if _, err := s.preview(unset); !errors.Is(err, kerr.PolicyViolation) {
		t.Errorf("the brokers refuse all topics, but the plan has the error %v", err)
	}
}

func TestAPlanForManyTopicsNamesEachChangeAndRefusal(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{holding("a", 0), holding("b", 0), holding("c", 0)}}
	for _, topic := range s.Topics {
		topic.Configs = map[string]string{"segment.jitter.ms": "1000"}
	}
	o := AlterTopics{Topics: []string{"a", "b", "c"}, Set: map[string]string{"segment.jitter.ms": "2s"}, Partitions: 2}
	if got, want := o.Line().String(), "kdrill topic alter a b c --config segment.jitter.ms=2s --partitions 2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	topics, _ := o.find(s)
	plan, err := o.plan(s, topics, map[string]error{"a": errors.New("it is locked")})
	if err != nil {
		t.Fatal(err)
	}
	expectLines(t, asked(plan.Question(nil)),
		"! New records may go to a different partition than older records with the same key. 2 topics: b, c",
		"! The brokers refuse the change of a.",
		"| b partitions 1 2", "| c partitions 1 2", "| b segment.jitter.ms 1 s 2 s", "| c segment.jitter.ms 1 s 2 s", "| a refused",
		"- partitions: 1 -> 2 in 2 topics.", "- segment.jitter.ms: 1 s -> 2 s in 2 topics.")

	expectLines(t, questionOf(t, AlterTopics{Topics: []string{"a"}, Set: o.Set}, nil), "| a ? 2 s", "- segment.jitter.ms: ? -> 2 s")
	same := AlterTopics{Topics: []string{"a"}, Set: map[string]string{"segment.jitter.ms": "1s"}}
	expectLines(t, questionOf(t, same, s), "| a no change", "- No change in 1 topic.")
}

func TestAPlanForManyTopicsListsAtMostFiveValues(t *testing.T) {
	for topics, last := range map[int]string{5: "partitions: 1 -> 9 in 1 topic.", 7: "Other topics have 3 other values."} {
		s := &admin.Snapshot{}
		o := AlterTopics{Partitions: 9}
		for i := range topics {
			o.Topics = append(o.Topics, fmt.Sprint("t", i))
			s.Topics = append(s.Topics, holding(o.Topics[i], make([]int64, i+1)...))
		}
		plan, err := o.Plan(s)
		if effects := plan.Question(nil).Effects; err != nil || len(effects) != 5 || effects[4] != last {
			t.Errorf("%d topics: got %q, %v, want five lines that end with %q", topics, effects, err, last)
		}
	}
}

func TestTopicsWithoutAnAnswerAreNotChanged(t *testing.T) {
	_, c := dial(t, kfake.SeedTopics(1, "orders"))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	o := AlterTopics{Topics: []string{"orders"}, Set: map[string]string{"retention.ms": "1000"}}
	if _, err := o.sendConfigs(ctx, c, false); err == nil {
		t.Error("the topic counts as changed")
	}
	if failed, err := (AlterTopics{Topics: o.Topics}).sendConfigs(ctx, c, false); len(failed) > 0 || err != nil {
		t.Errorf("without configs, a request was sent: %v, %v", failed, err)
	}
}

func TestPartitionsArePlannedBeforeTheClusterWasRead(t *testing.T) {
	plan, err := AddPartitions{Topic: "orders", Total: 5}.Plan(nil)
	want := Change{What: "partitions of orders", Before: human.Unknown, After: "5"}
	if err != nil || len(plan.Changes) != 1 || plan.Changes[0] != want {
		t.Errorf("got %+v, %v, want %+v", plan.Changes, err, want)
	}
}
