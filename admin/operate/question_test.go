package operate

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/security/access"
	"kdrill/admin/values/logs"
)

// asked returns a question as lines: "!" begins a warning, "|" a row of its table, and "-" another effect.
func asked(q Question) string {
	var lines []string
	for _, w := range q.Warnings {
		text := w.Text
		if w.Kind != "" && len(w.Names) > 1 {
			text = sentences(w.Lead, fmt.Sprintf("%d %s: %s", len(w.Names), w.Kind, strings.Join(w.Names, ", ")))
		}
		lines = append(lines, "! "+text)
	}
	for _, row := range q.Subjects.Rows {
		lines = append(lines, "| "+strings.Join(strings.Fields(strings.Join(row.Cells, " ")), " "))
	}
	for _, effect := range q.Effects {
		lines = append(lines, "- "+effect)
	}
	return strings.Join(lines, "\n")
}

// expectLines compares each line with the beginning of the line that is wanted there.
func expectLines(t *testing.T, got string, want ...string) {
	t.Helper()
	lines := strings.Split(got, "\n")
	isRight := len(lines) == len(want)
	for i := 0; isRight && i < len(want); i++ {
		isRight = strings.HasPrefix(lines[i], want[i])
	}
	if !isRight {
		t.Errorf("got\n%s\nwant lines that begin with\n%s", got, strings.Join(want, "\n"))
	}
}

func questionOf(t *testing.T, o Operation, s *admin.Snapshot) string {
	t.Helper()
	plan, err := planFor(o, s)
	if err != nil {
		return "error: " + err.Error()
	}
	return asked(plan.Question(s))
}

// holding returns a topic with the number of records in each partition, -1 for unknown.
func holding(name string, records ...int64) *admin.Topic {
	t := &admin.Topic{Name: name}
	for id, n := range records {
		t.Partitions = append(t.Partitions, admin.Partition{ID: int32(id), Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, End: n})
	}
	return t
}

// stoppedAt returns a group without members that has committed an offset in the first partition of some topics.
func stoppedAt(id string, offset int64, topics ...string) admin.Group {
	g := admin.Group{ID: id, State: "Empty", At: noon}
	for _, topic := range topics {
		g.Partitions = append(g.Partitions, admin.GroupLag{Topic: topic, Committed: offset, End: 100, Lag: 100 - offset})
	}
	return g
}

func subscribedTo(id string, topics ...string) admin.Group {
	return admin.Group{ID: id, Type: admin.Classic, State: "Stable", At: noon, Members: []admin.Member{{ID: "m", Subscribed: topics}}}
}

// committing makes a group one whose consumer commits without joining it.
func committing(g admin.Group) admin.Group {
	g.IsStandalone = true
	g.History.StandaloneAt = noon
	g.History.ActiveAt = noon
	return g
}

// neverJoined makes a group one whose commits are unknown, and that has never had members.
func neverJoined(g admin.Group) admin.Group {
	g.IsStandalone = true
	g.History.Past = &admin.GroupPast{}
	return g
}

// ordersWith returns a cluster whose topic orders has 100 records.
func ordersWith(groups ...admin.Group) *admin.Snapshot {
	return &admin.Snapshot{At: noon, GroupsAt: noon, Topics: []*admin.Topic{holding("orders", 100)}, Groups: groups}
}

func TestADeletionShowsTheTopicsInUseFirst(t *testing.T) {
	s := ordersWith(
		subscribedTo("billing", "orders", "paid"), neverJoined(stoppedAt("flink", 5, "events")), subscribedTo("mail", "orders"),
		stoppedAt("report", 5, "archive"),
	)
	s.Topics = []*admin.Topic{
		holding("_schemas", 3), holding("archive", 100), holding("clicks", 7), holding("empty", 0), holding("events", 100),
		holding("large", 900), holding("offline", 4, -1), holding("orders", 100), holding("paid", 2),
	}
	s.Topics[2].PerSecond = 20
	var o DeleteTopics
	for _, topic := range s.Topics {
		o.Topics = append(o.Topics, topic.Name)
	}

	expectLines(t, questionOf(t, o, s),
		"! By its name, _schemas", "! 2 groups are reading: billing, mail",
		"! Groups that have offsets there, and may be reading without members: flink.",
		"! Groups that have offsets there, but are not reading now: report.", "! Topic clicks is being written.",
		"| orders 1 100 0/s 2 active groups", "| paid 1 2 0/s billing", "| _schemas 1 3 0/s none", "| clicks 1 7 20/s none",
		"| events 1 100 0/s maybe 1 group", "| archive 1 100 0/s 1 stopped", "| offline 2 ",
		"| large 1 900 0/s none", "| empty 1 0 0/s none",
		"- This permanently deletes")

	plan, _ := o.Plan(s)
	var inUse []string
	for _, row := range plan.Question(s).Subjects.Rows {
		if row.Risk > 0 {
			inUse = append(inUse, sentences(row.Cells[0], row.Brief))
		}
	}
	if got, want := strings.Join(inUse, ", "), "orders, paid 1 active group, _schemas, clicks, events"; got != want {
		t.Errorf("marks %q as in use, want %q", got, want)
	}
	if got := asked(plan.Question(nil)); strings.Contains(got, "/s") || strings.Contains(got, "written") {
		t.Errorf("without observed rates, got\n%s", got)
	}
}

func TestADeletionSaysWhatAGroupReads(t *testing.T) {
	reader := subscribedTo("billing", "orders", "paid")
	for want, test := range map[string]struct {
		topics []string
		group  admin.Group
	}{
		"! Group billing is reading paid.":                {[]string{"paid", "unread"}, reader},
		"! Group billing is reading 2 of these topics.":   {[]string{"orders", "paid", "unread"}, reader},
		"! Group mail is reading __consumer_offsets.":     {[]string{offsetsTopic}, subscribedTo("mail")},
		"! Group flink is reading __consumer_offsets.":    {[]string{offsetsTopic}, committing(stoppedAt("flink", 100, "orders"))},
		"! Group flink is reading orders.":                {justOrders, committing(stoppedAt("flink", 100, "orders"))},
		"but are not reading now: old.":                   {[]string{offsetsTopic}, stoppedAt("old", 100, "orders")},
		"- No consumer group is reading.":                 {[]string{"paid"}, neverJoined(stoppedAt("flink", 5, "orders"))},
		"| paid 1 5 0/s ?\n- This permanently deletes 1 ": {[]string{"paid"}, admin.Group{ID: "hidden", Error: "busy"}},
	} {
		s := ordersWith(test.group)
		s.Topics = []*admin.Topic{holding(offsetsTopic, 5), holding("orders", 100), holding("paid", 5), holding("unread", 5)}
		if got := questionOf(t, DeleteTopics{Topics: test.topics}, s); !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant %s", got, want)
		}
	}

	mixed := subscribedTo("billing", "orders")
	mixed.Partitions = stoppedAt("", 5, "paid").Partitions
	s := ordersWith(mixed)
	s.Topics = append(s.Topics, holding("paid", 5))
	expectLines(t, questionOf(t, TruncateTopics{Topics: []string{"orders", "paid"}}, s),
		"! Group billing is reading orders.", "| orders 1 100 0/s billing", "| paid 1 5 0/s 1 stopped", "- This permanently deletes")
}

func TestAResetShowsSkippedRecordsFirst(t *testing.T) {
	s := ordersWith(stoppedAt("ahead", 90, "orders"), stoppedAt("behind", 45, "orders"), stoppedAt("there", 50, "orders"))
	reset := func(target string, groups ...string) string {
		o := resetTo(target)
		o.Groups = groups
		return questionOf(t, o, s)
	}

	expectLines(t, reset("50", "there", "new", "ahead", "behind"),
		"! This skips 5 unread records.", "! This repeats 40 records.",
		"| behind orders/0 45 50 skips 5", "| ahead orders/0 90 50 repeats 40", "| new orders/0 ", "| there orders/0 50 50 stays", "- ")
	expectLines(t, reset("500", "behind"),
		"! This skips 55 unread records.", "! orders/0 has no offset 500, so group behind gets the nearest one, 100.",
		"| orders/0 45 100 skips 55")
	expectLines(t, reset("earliest", "ahead"), "! This repeats 90 records.", "| orders/0 90 0 repeats 90")
}

func TestOnlyAResetWithPartitionsCreatesAGroup(t *testing.T) {
	s := ordersWith(stoppedAt("billing", 5, "orders"))
	o := resetTo("earliest")
	o.Groups, o.OnlyNew = []string{"new"}, true
	expectLines(t, questionOf(t, o, s), "| orders/0 ", "- ")
	if line := o.Line().String(); !strings.HasSuffix(line, " --only-new") {
		t.Errorf("got %s, want --only-new", line)
	}

	o.Only = nil
	expectLines(t, questionOf(t, o, s), "error: there is no group new")
}

// changesOfBilling has every operation that a commit of the group billing would undo.
func changesOfBilling() []Operation {
	return []Operation{
		resetTo("50"), skipAt(5), DeleteGroups{justBilling}, DeleteOffsets{Group: "billing", Of: []Place{{Topic: "orders"}}},
	}
}

func TestAChangeOfOffsetsWarnsOfAConsumerThatIsNoMember(t *testing.T) {
	billing := stoppedAt("billing", 5, "orders")
	for want, g := range map[string]admin.Group{
		"A consumer commits for group billing without members": committing(billing),
		"Group billing has never had members":                  neverJoined(billing),
		"":                                                     billing,
	} {
		for _, o := range changesOfBilling() {
			plan, err := planFor(o, ordersWith(g))
			if err != nil || !strings.HasPrefix(plan.Warning(), want) || (plan.Warning() == "") != (want == "") {
				t.Errorf("%s: got %q, %v, want %q", o.Line(), plan.Warning(), err, want)
			}
		}
	}

	copied := resetTo("group billing")
	copied.Groups = []string{"new"}
	expectLines(t, questionOf(t, copied, ordersWith(committing(billing))),
		"! A consumer commits for group billing without members, so its offsets may advance", "| orders/0", "- ")
}

// Otherwise the question would return for ever. A skip names one record, so it depends on the commit.
func TestAConfirmationSurvivesOnlyTheCommitsThatItHasWarnedOf(t *testing.T) {
	for _, isWarned := range []bool{true, false} {
		billingAt := func(offset int64) *admin.Snapshot {
			if isWarned {
				return ordersWith(committing(stoppedAt("billing", offset, "orders")))
			}
			return ordersWith(stoppedAt("billing", offset, "orders"))
		}
		for _, o := range changesOfBilling() {
			plan, err := planFor(o, billingAt(5))
			if err == nil {
				_, err = verify(o, plan, func(o Operation) (Plan, error) { return planFor(o, billingAt(9)) })
			}
			if _, isSkip := o.(SkipRecord); (err == nil) != (isWarned && !isSkip) {
				t.Errorf("%s, with a warning: %v: got %v", o.Line(), isWarned, err)
			}
		}
	}
}

func TestMembersThatPreventAChangeComeWithAWayOut(t *testing.T) {
	const remove = "; a static member stays until its session timeout, unless you remove it with kdrill group remove-members billing pod-0"
	for want, member := range map[string]admin.Member{
		"stop them first":          {ID: "m"},
		"stop them first" + remove: {ID: "m", InstanceID: "pod-0"},
		"now closed" + remove:      {ID: "m", InstanceID: "pod-0", Epoch: -2},
	} {
		g := stoppedAt("billing", 5, "orders")
		g.State, g.Members = "Stable", []admin.Member{member}
		for _, o := range []Operation{resetTo("50"), DeleteGroups{justBilling}} {
			if got := questionOf(t, o, ordersWith(g)); !strings.HasSuffix(got, want) {
				t.Errorf("%s: got %q, want the end %q", o.Line(), got, want)
			}
		}
	}
}

func TestRulesAreListedWithDenialsFirst(t *testing.T) {
	o := allowAnn(access.Read)
	o.Denied = []string{"User:eve"}
	o.DenyHosts = []string{"10.0.0.1"}
	o.Pattern = access.Prefixed
	plan, err := o.plan(access.Rules{})
	if err != nil {
		t.Fatal(err)
	}
	const want = "| User:eve Deny Read topic orders* 10.0.0.1\n| User:ann Allow Read topic orders*"
	if got := asked(plan.Question(nil)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	plan, _ = allowAnn(access.Read).plan(access.Rules{})
	expectLines(t, asked(plan.Question(nil)), "| User:ann may read topic orders new")
}

func TestManyUselessRulesAreCounted(t *testing.T) {
	o := allowAnn(access.Read, access.Write)
	o.Topics = []string{"a*", "b*", "c*", "d*", "fine"}
	plan, err := o.plan(access.Rules{})
	if err != nil {
		t.Fatal(err)
	}
	expectLines(t, asked(Question{Warnings: plan.Question(nil).Warnings}),
		"! A rule for the topic a* has no effect", "! A rule for the topic b* has no effect", "! 2 more rules may have no effect")
}

func TestAnUncleanElectionShowsTheGreatestProvenLossFirst(t *testing.T) {
	s := ordersWith(stoppedAt("billing", 70, "orders"))
	s.Topics = []*admin.Topic{holding("orders", -1, 500, 30, 80)}
	ending := func(broker int32, end int64) candidate { return candidate{broker: broker, log: logs.Log{End: end}} }
	candidates := []candidate{ending(2, 60), ending(2, 100), ending(3, 30), ending(3, -1)}
	for i := range candidates {
		candidates[i].TopicPartition = admin.TopicPartition{Topic: "orders", Partition: int32(i)}
	}

	rows := func(all []candidate) string {
		return asked(Question{Subjects: ElectUnclean{}.describe(s, all).Question(nil).Subjects})
	}
	expectLines(t, rows(candidates),
		"| orders/1 broker-2 100 at least 400", "| orders/0 broker-2 60 at least 10", "| orders/2 broker-3 30 ?", "| orders/3 broker-3 ? ?")
	expectLines(t, rows(candidates[:1]), "| leader of orders/0 none broker-2 loses offsets 60 to at least 69: billing has committed 70")
}

func TestAQuestionAboutMovesSeparatesRisksFromNotes(t *testing.T) {
	moving := reassign.Reassignment{TopicPartition: firstOfOrder, From: []int32{1}, To: []int32{2}, Size: 5000}
	inDir := moving
	inDir.Partition, inDir.Size, inDir.Dirs = 1, 9000, []reassign.DirMove{{Broker: 2, To: "/b"}}
	plan := planOfMoves(&reassign.Preview{
		Moves: []reassign.Reassignment{moving, inDir}, Effects: []string{"", ""},
		Checks: []reassign.Check{{Level: reassign.CheckRisk, Text: "A disk fills."}, {Level: reassign.CheckNote, Text: "Leaders stay."}},
	}, nil)
	expectLines(t, asked(plan.Question(nil)), "! A disk fills.", "| orders/1 1 2, 1 new dir 9", "| orders/0 1 2 5", "- Leaders stay.")
}

func TestAPlanWithoutWarningsAsksWithItsCost(t *testing.T) {
	s := ordersWith(subscribedTo("billing", "orders"))
	o := RemoveMembers{Group: "billing", Members: []string{"m"}}
	expectLines(t, questionOf(t, o, s), "| m", "- The other members get its partitions.")

	plan, _ := o.Plan(s)
	expectLines(t, asked(plan.Replacing(plan).Question(nil)), "! "+ChangedNotice, "| m", "- The other members get its partitions.")
}

func TestAPlanShowsNoSecretAndNoChangeThatIsNone(t *testing.T) {
	s := ordersWith()
	s.Topics[0].Configs = map[string]string{"ssl.key.password": "old-secret"}
	o := AlterConfigs{Topic: "orders", Set: map[string]string{"ssl.key.password": "new-secret"}, Unset: []string{"retention.ms"}}
	if got := questionOf(t, o, s); strings.Contains(got, "-secret") || strings.Contains(got, "retention") {
		t.Errorf("got\n%s", got)
	}
}

func TestOnlyAStoreThatIsSetAgainIsReadAgain(t *testing.T) {
	const store = "ssl.keystore.location"
	s := ordersWith()
	s.Topics[0].Configs = map[string]string{store: "/a.p12"}
	for want, o := range map[string]AlterConfigs{"reads the file": {Set: s.Topics[0].Configs}, "": {Unset: []string{store}}} {
		o.Topic = "orders"
		if plan, err := o.Plan(s); err != nil || len(plan.Changes) != 1 || plan.Changes[0].Effect != want {
			t.Errorf("%s: got %+v, %v, want the effect %q", o.Line(), plan.Changes, err, want)
		}
	}
}

func TestTheLineOfACopyKeepsItsConsent(t *testing.T) {
	o := CopyRecords{From: "orders", To: "copy", SkipValidation: true}
	if got := o.Line().String(); !strings.HasSuffix(got, " --skip-validation") {
		t.Errorf("got %s", got)
	}
}

func TestAConfirmedResetDoesNotGoBelowTheOffsetsThatWereShown(t *testing.T) {
	shown := []move{{TopicPartition: firstOfOrder, from: 5, to: 200}}
	if _, err := updateMoves(ordersWith(), map[admin.TopicPartition]int64{firstOfOrder: 5}, shown); !errors.Is(err, ErrChanged) {
		t.Errorf("the log was cut to 100 records: got %v, want another question", err)
	}
}

func TestACountOfDoubtfulGroupsSaysWhatItCounts(t *testing.T) {
	s := ordersWith(neverJoined(stoppedAt("billing", 5, "orders")))
	if got, want := warnOfStandalone(s, "billing").Kind, "groups may have a consumer that commits without members"; got != want {
		t.Errorf("got %q, want %q: other groups that never had members are not counted", got, want)
	}
}
