package timelines

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
)

// describeFirst returns what a first "kdrill group describe billing" knows, as text.
func describeFirst(t *testing.T, events string) string {
	s, _ := readOnce(t, events, func(c *kclient.Client) (*admin.Snapshot, error) {
		return observe.Examine(context.Background(), c, interests.Interest{Group: "billing"}, nil)
	})
	lines := []string{fmt.Sprintf("whole cluster %v", !s.Survey.At.IsZero())}
	for i := range s.Judgement.Findings {
		if f := &s.Judgement.Findings[i]; listing.ConcernsGroup(&s.Judgement, f, "billing") {
			lines = append(lines, describe(f))
		}
	}
	g, exists := s.Group("billing")
	if !exists {
		return strings.Join(lines, "\n")
	}

	lines = append(lines, fmt.Sprintf("missed %d", g.Missed), fmt.Sprint(phrases.ExplainFigures(s, g, time.Time.UTC)))
	for _, row := range phrases.GroupRows(g.CurrentPast(), time.Time.UTC) {
		lines = append(lines, row.String())
	}
	return strings.Join(lines, "\n")
}

func TestAFirstDescriptionExplainsItsFigures(t *testing.T) {
	const stops = "group billing\n0s group billing members=none\n"
	for name, c := range map[string]struct{ events, want string }{
		"healthy": {"group billing", `"whole cluster false" "missed 0" !"rewound"`},
		"expired": {stops + "30s group billing expire", `"is gone with its offsets"`},
		"expired and skipped": {
			stops + "30s group billing expire\n60s group billing latest", `"it skipped about 7" "missed -1"`,
		},
		"expired long after its last commit": {
			"-4h group billing\n-230m group billing members=none\n30s group billing expire\n60s group billing latest",
			`"the number of skipped records is unknown" "missed -1"`,
		},
		"expired and repeated": {
			stops + "30s group billing expire\n60s group billing speed=10", `"repeats its work" !"skipped" "missed 0"`,
		},
		"static restart":  {"group billing members=a,b static\n30s group billing restart=b", `"1 restart" !"1 rebalance"`},
		"dynamic restart": {"group billing members=a,b\n30s group billing restart=b", `"1 rebalance" !"restart"`},
		"reset":           {stops + "60s group billing lag=100\n100s group billing lag=10", `"jumped at" "-> 0/s" !"reads less"`},
		"one outage": {
			"-290s group billing\n-230s group billing members=none\n20s group billing members=app", `"commits  every 5 s"`,
		},
		"compacted": {"topic orders cleanup.policy=compact\n" + stops, `"counts offsets, not records"`},
		"open transaction": {
			"group billing\n0s topic orders begin=importer", `"orders/0" "transaction of importer" "open for 2 min" "timeout 15 min"`,
		},
		"short transaction": {"group billing\n110s topic orders begin=importer", `!"transaction"`},
		"last offset":       {"group billing commits-last\n0s topic orders rate=0", `"1 in each partition" "instead of the next"`},
		"last record":       {"group billing\n0s topic orders rate=0\n117s topic orders write=1", `!"instead of the next"`},
		"idle": {
			"-5m group billing commit-every=1s\n0s group billing stops-in=orders", `"commits  the last at" "until then every 1 s"`,
		},
		"deleted before the commit": {
			"group billing\n0s group billing commit-every=0s\n60s topic orders rate=0\n70s topic orders keep=0",
			`"deleted before it committed them" "Kafka only shows commits" "stop its members" !"before it read"`,
		},
		"denied": {
			"acl billing reads=orders writes=orders\ngroup billing\n0s acl billing reads=none\n0s group billing blocked=app",
			`"no ACL allows Read on topic orders"`,
		},
	} {
		got := describeFirst(t, c.events)
		if e := (expectation{texts: quoted.FindAllString(c.want, -1)}); !e.matches(got, false) {
			t.Errorf("%s: want %s in:\n%s", name, c.want, got)
		}
	}
}

var quoted = regexp.MustCompile(`!?"[^"]*"`)

// planner is an [operate.Driver] that reads real plans, but changes nothing.
type planner struct{ client *kclient.Client }

func (planner) Allowed() error { return nil }

func (p planner) Plan(ctx context.Context, o operate.Operation) (operate.Plan, error) {
	prepared, err := operate.Prepare(ctx, operate.Env{Client: p.client}, o)
	if err != nil {
		return operate.Plan{}, err
	}
	return prepared.Plan(), nil
}

func (planner) Apply(context.Context, operate.Operation) (operate.Result, error) {
	return operate.Result{}, nil
}

func TestChangesOfOffsetsWarnOfAJobWithoutMembers(t *testing.T) {
	const job = "group billing members=none memberless no-epoch"
	orders := admin.TopicPartition{Topic: "orders"}
	all := []operate.Operation{
		operate.ResetOffsets{Groups: []string{"billing"}, To: operate.Target{Option: operate.ToEarliest}},
		operate.DeleteGroups{Groups: []string{"billing"}},
		operate.DeleteOffsets{Group: "billing", Of: []operate.Place{{Topic: "orders"}}},
		operate.SkipRecord{Group: "billing", Position: admin.Position{TopicPartition: orders}},
	}
	for events, want := range map[string]string{
		job:                                      "its next commit overwrites it",
		job + " commit-every=5m":                 "its next commit overwrites it",
		"cluster hides-commits\n" + job:          "too little is known about its commits",
		"10s " + job + " commit-every=5m lag=20": "too little is known about its commits",

		job + "\n0s group billing memberless=false":      "",
		"group billing\n100s group billing members=none": "",
	} {
		for _, o := range all {
			var plan operate.Plan
			var err error
			readOnce(t, events, func(c *kclient.Client) (*admin.Snapshot, error) {
				if skip, ok := o.(operate.SkipRecord); ok { // a later record has a warning of its own
					s, err := observe.Once(context.Background(), c, interests.Interest{Group: "billing"})
					if err != nil {
						return nil, err
					}
					g, _ := s.Group("billing")
					skip.Offset = g.Partitions[0].Committed
					o = skip
				}
				plan, err = planner{c}.Plan(context.Background(), o)
				return nil, nil
			})
			isWarned := strings.Contains(plan.Warning(), want) && strings.Contains(plan.Cost(), want)
			if err != nil || !isWarned || (want == "") != (plan.Warning() == "") {
				t.Errorf("%s: %s: the warning is %q, and the error %v; want %q", events, o.Line(), plan.Warning(), err, want)
			}
		}
	}
}

func TestAConfirmationOutlastsTheCommitsOfAJob(t *testing.T) {
	for _, o := range []operate.Operation{
		operate.ResetOffsets{Groups: []string{"billing"}, To: operate.Target{Option: operate.ToEarliest}},
		operate.DeleteGroups{Groups: []string{"billing"}},
		operate.DeleteOffsets{Group: "billing", Of: []operate.Place{{Topic: "orders"}}},
	} {
		readOnce(t, "group billing members=none memberless", func(c *kclient.Client) (*admin.Snapshot, error) {
			plan, err := planner{c}.Plan(context.Background(), o)
			if err != nil {
				return nil, err
			}
			time.Sleep(20 * time.Second) // in virtual time, while the question is open
			_, err = operate.PrepareExternal(planner{c}, o).Run(context.Background(), operate.Confirmed{Plan: plan})
			return nil, err
		})
	}
}

func TestARefusedResetNamesStaticMembers(t *testing.T) {
	o := operate.ResetOffsets{Groups: []string{"billing"}, To: operate.Target{Option: operate.ToEarliest}}
	for events, isStatic := range map[string]bool{"group billing members=a,b static": true, "group billing members=a,b": false} {
		var err error
		readOnce(t, events, func(c *kclient.Client) (*admin.Snapshot, error) {
			_, err = planner{c}.Plan(context.Background(), o)
			return nil, nil
		})
		const advice = "session timeout, unless you remove it with kdrill group remove-members billing a b"
		if err == nil || strings.HasSuffix(err.Error(), advice) != isStatic {
			t.Errorf("%s: %v", events, err)
		}
	}
}
