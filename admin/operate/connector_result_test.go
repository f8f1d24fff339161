package operate

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/values/connectstate"
)

func TestResultsOfConnectors(t *testing.T) {
	running := connect.Task{State: connect.Running, Worker: "w2"}
	failed := connect.Task{ID: 1, State: connect.Failed, Worker: "w2", Trace: "x.IOException: full"}
	result := func(state string, isSettled bool, stale []int, tasks ...connect.Task) connect.Result {
		return connect.Result{Connector: connect.Connector{State: state, Worker: "w1", Tasks: tasks}, IsSettled: isSettled, Stale: stale}
	}
	var restart connect.Expectation
	apply, stop := connect.Expectation{Reconfigures: true}, connect.Expectation{State: connect.Stopped}
	first := []int{0}
	for _, c := range []struct {
		expected connect.Expectation
		now      connect.Result
		want     string
	}{
		{apply, result("RUNNING", true, nil, running), "Connector s3 is RUNNING with 1 task."},
		{apply, result("RUNNING", true, nil, running, failed), "Connector s3 is RUNNING, but task 1 is FAILED: IOException: full."},
		{apply, result("PAUSED", true, first, running), "is PAUSED. Its tasks get the new configuration when it is resumed."},
		{apply, result("FAILED", true, first, running), "Connector s3 is FAILED."},
		{stop, result("STOPPED", true, nil), "Connector s3 is STOPPED."},
		{apply, result("", false, nil), "not yet known: it has not started within 15 s."},
		{apply, result("RUNNING", false, nil), "not yet known: it has started no task within 15 s."},
		{stop, result("RUNNING", false, nil), "not yet known: after 15 s, it is RUNNING."},
		{
			apply, result("RUNNING", false, []int{connect.Itself, 0}, running),
			"no restart of the connector and task 0 was seen within 15 s. Check",
		},
		{restart, result("RUNNING", false, []int{1}, running, failed), "15 s, and task 1 is FAILED as before: IOException: full. Check"},
		{restart, result("RUNNING", false, first, running), "If worker w2 has died, stop and resume the connector"},
		{
			restart, result("RUNNING", false, first, connect.Task{State: connect.Running, Worker: "w1"}),
			"If worker w1 has died, Connect moves",
		},
		{restart, result("RUNNING", false, first, connect.Task{State: connect.Paused}), "was seen within 15 s. Check"},
	} {
		if got := describeResult("s3", c.expected, c.now, nil); !strings.Contains(got, c.want) {
			t.Errorf("%s\nwant %s", got, c.want)
		}
	}
	if got := describeResult("s3", apply, connect.Result{}, errors.New("timeout")); !strings.Contains(got, "not yet known: timeout.") {
		t.Error(got)
	}
}

func TestOnlyAStoppedConnectorIsReset(t *testing.T) {
	const offsets = `{"offsets":[{"partition":{"kafka_topic":"t","kafka_partition":0},"offset":{"kafka_offset":5}}]}`
	for _, c := range []struct{ state, info, offsets, want string }{
		{"STOPPED", `{"type":"sink"}`, offsets, "the sink writes all records of its topics again"},
		{"STOPPED", `{"type":"sink","config":{"consumer.override.auto.offset.reset":"latest"}}`, offsets, "skips all unread records"},
		{"STOPPED", `{"type":"source"}`, offsets, "may write all its data again"},
		{"STOPPED", `{"type":"sink"}`, "{}", "0 changes  <nil>"},
		{"PAUSED", `{"type":"sink"}`, offsets, "is PAUSED, and only a stopped one can be reset: stop it with kdrill connector stop s3"},
	} {
		bodies := map[string]string{"": c.info, "/status": `{"connector":{"state":"` + c.state + `"}}`, "/offsets": c.offsets}
		worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, bodies[strings.TrimPrefix(r.URL.Path, "/connectors/s3")]) // the client reports a lost response
		}))
		client, err := kclient.Open(kclient.Config{Connect: worker.URL})
		if err != nil {
			t.Fatal(err)
		}
		plan, err := planNow(t.Context(), client, ResetConnector{Name: "s3"})
		client.Close()
		worker.Close()
		if got := fmt.Sprintf("%d changes %s %v", len(plan.Changes), plan.Cost()+plan.Warning(), err); !strings.Contains(got, c.want) {
			t.Errorf("%s\nwant %s", got, c.want)
		}
	}
}

func TestARefusedResetNamesTheConnector(t *testing.T) {
	for _, c := range []struct {
		clientID string
		tasks    int
		want     string
	}{
		{"connector-consumer-es-0", 0, "stop it first with kdrill connector stop es"},
		{"archiver", 1, "stop it first with kdrill connector stop s3"},
		{"archiver", 0, "stop them first"},
	} {
		s := &admin.Snapshot{Groups: []admin.Group{{ID: "g", Members: []admin.Member{{ClientID: c.clientID}}}}}
		s.Survey.Connect.Connectors = []connectstate.Connector{{Name: "s3", Group: "g", Tasks: make([]connectstate.ConnectorTask, c.tasks)}}
		if _, err := stopped(s, "g"); !strings.HasSuffix(fmt.Sprint(err), c.want) {
			t.Errorf("%v\nwant %s", err, c.want)
		}
	}
}

func TestASinkCountsAsRunningOnlyAfterItHasRead(t *testing.T) {
	const unknown = -1
	for name, c := range map[string]struct {
		kind    string
		readers []int // in each round; the last one stays
		failsIn int   // a round, or 0
		want    string
	}{
		"it reads at once":         {"sink", []int{1}, 0, "RUNNING after 1"},
		"it joins late":            {"sink", []int{0, 0, 1}, 0, "RUNNING after 3"},
		"its first record fails":   {"sink", []int{0, 0, 1}, 3, "FAILED after 3"},
		"it fails before it joins": {"sink", []int{0}, 2, "FAILED after 2"},
		"its group cannot be read": {
			"sink", []int{unknown}, 0, "RUNNING after 2: its tasks report RUNNING, but group connect-s3 could not be read: denied",
		},
		"it fails while that is so": {"sink", []int{unknown}, 2, "FAILED after 2"},
		"its group is created late": {"sink", []int{unknown, 0, 0, 1}, 0, "RUNNING after 4"},
		"it never joins":            {"sink", []int{0}, 0, "RUNNING after 8: its tasks run, but have not joined group connect-s3"},
		"a source":                  {"source", []int{0}, 0, "RUNNING after 0"},
	} {
		round := 0
		in := func(state string) connect.Result {
			return connect.Result{
				IsSettled: true,
				Connector: connect.Connector{Name: "s3", Type: c.kind, Tasks: []connect.Task{{State: state}}},
			}
		}
		again := func() (connect.Result, error) {
			if round++; round == c.failsIn {
				return in(connect.Failed), nil
			}
			return in(connect.Running), nil
		}
		readers := func() (int, error) {
			if count := c.readers[min(round, len(c.readers)-1)]; count != unknown {
				return count, nil
			}
			return 0, errors.New("denied")
		}

		now, err := awaitFirstRecords(in(connect.Running), again, readers)
		got := fmt.Sprint(now.Tasks[0].State, " after ", round)
		if err != nil {
			got += ": " + err.Error()
		}
		if got != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAFailureWithTheFormerConfigIsNoResultOfAChange(t *testing.T) {
	for _, c := range []struct {
		reconfigures bool
		stale        int
		state        string
		want         bool
	}{
		{true, 1, connect.Running, false},
		{true, 0, connect.Running, true},
		{false, 1, connect.Running, true},
		{false, 0, connect.Paused, false},
		{true, 1, connect.Failed, true},
	} {
		connector := connect.Connector{State: c.state, Tasks: []connect.Task{{ID: 1, State: connect.Failed}}}
		now := connect.Result{Connector: connector, Stale: []int{c.stale}}
		if got := changeHasFailed(connect.Expectation{Reconfigures: c.reconfigures}, now); got != c.want {
			t.Errorf("got %v for %+v", got, c)
		}
	}
}

func TestATaskThatHasLeftItsGroupIsNoRunningSink(t *testing.T) {
	const away = -2 // KIP-848: a static member has left
	g := &admin.Group{Members: []admin.Member{{ClientID: "connector-consumer-es-0", Epoch: away}, {ClientID: "connector-consumer-s3-0"}}}
	if got := fmt.Sprint(sinksIn(&admin.Snapshot{}, g)); got != "[s3]" {
		t.Errorf("got %s, want only s3", got)
	}
}

func TestOneBadOutcomeDecidesTheResultOfSeveral(t *testing.T) {
	fine, failed, unconfirmed := connectorOutcome{}, connectorOutcome{hasFailed: true}, connectorOutcome{isUnconfirmed: true}
	for want, all := range map[string][]connectorOutcome{
		"<nil>": {fine, fine}, "a task has failed": {failed, fine}, "is not confirmed": {unconfirmed, fine},
	} {
		_, err := joinOutcomes(all)
		checkSentence(t, fmt.Sprint(all), fmt.Sprint(err), want)
	}

	running := connect.Connector{State: connect.Running, Tasks: []connect.Task{{State: connect.Running}}}
	if changeHasFailed(connect.Expectation{}, connect.Result{Connector: running}) {
		t.Error("a running task counts as failed")
	}
}

func TestOnlyMembersOfAStableGroupCountAsReaders(t *testing.T) {
	t.Parallel()
	for want, group := range map[string]kmsg.DescribeGroupsResponseGroup{
		"1 <nil>":                     {State: "Stable"},
		"0 <nil>":                     {State: "PreparingRebalance"},
		"0 you may not see the group": {ErrorCode: kerr.GroupAuthorizationFailed.Code},
	} {
		s := newScene(t)
		if n, err := countReaders(t.Context(), s.client, "billing"); n != 0 || err != nil {
			t.Errorf("a missing group: got %d, %v", n, err)
		}
		run(write(1), resetTo("0"))(s)
		group.Group, group.ProtocolType, group.Members = "billing", "consumer", []kmsg.DescribeGroupsResponseGroupMember{{MemberID: "a"}}
		answer(s, kmsg.DescribeGroups, func(resp *kmsg.DescribeGroupsResponse) { resp.Groups = append(resp.Groups, group) })
		checkSentence(t, group.State, fmt.Sprint(countReaders(t.Context(), s.client, "billing")), want)
	}
}
