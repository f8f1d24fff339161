package cmd

import (
	"errors"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/cmd/cli"
	"kdrill/cmd/testkit"
)

// shop is a cluster with the topic orders, which has five records.
type shop struct {
	*testing.T
	kafka  *kfake.Cluster
	client *kgo.Client
}

func newShop(t *testing.T, topics ...string) shop {
	newComputer(t)
	t.Chdir(t.TempDir())
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, append(topics, "orders")...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(kafka.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(kafka.ListenAddrs()...), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	for range 5 {
		if err := client.ProduceSync(t.Context(), kgo.StringRecord("tea")).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	return shop{t, kafka, client}
}

func (s shop) expect(calls ...testkit.Call) {
	s.Helper()
	for _, call := range calls {
		topicsAndGroups.Expect(s.T, call, "-b", s.kafka.ListenAddrs()[0])
	}
}

func (s shop) commit(offset int64, groups ...string) {
	for _, group := range groups {
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, offset, -1)
		if err := kadm.NewClient(s.client).CommitAllOffsets(s.Context(), group, offsets); err != nil {
			s.Fatal(err)
		}
	}
}

func (s shop) has(topics, groups string) {
	s.Helper()
	fresh, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.ListenAddrs()...)) // a client caches the topics
	if err != nil {
		s.Fatal(err)
	}
	defer fresh.Close()
	listed, err := kadm.NewClient(fresh).ListTopicsWithInternal(s.Context())
	known, failed := kadm.NewClient(fresh).ListGroups(s.Context())
	got := strings.Join(listed.Names(), " ") + "; " + strings.Join(known.Groups(), " ")
	if err = errors.Join(err, failed); err != nil || got != topics+"; "+groups {
		s.Errorf("the cluster has %s, want %s; %s (%v)", got, topics, groups, err)
	}
}

// answer replaces all responses to a kind of request.
func answer[R kmsg.Response](s shop, key kmsg.Key, fill func(R)) {
	s.kafka.ControlKey(int16(key), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.kafka.KeepControl()
		resp := r.ResponseKind()
		fill(resp.(R))
		return resp, nil, true
	})
}

func TestAScriptCanRunTwice(t *testing.T) {
	s := newShop(t, "old")
	s.commit(1, "billing", "audit")
	for range 2 {
		s.expect([]testkit.Call{
			{Command: "topic create parcels -p 2 -r 1 --config retention.ms=1d --if-not-exists --yes", Want: "parcels"},
			{Command: "topic alter parcels missing --partitions 2 --config segment.ms=1d --if-exists", Want: "no topic missing\naltered"},
			{Command: "topic alter orders parcels --partitions 2 --config segment.ms=2d", Want: "altered orders\naltered parcels"},
			{Command: "topic delete old missing --if-exists -y"},
			{Command: "group delete billing missing --if-exists"},
			{Command: "group delete-offsets audit --topic orders --if-exists"},
			{Command: "group reset missing --topic orders --to-latest --if-exists", Want: "Nothing to change"},
		}...)
	}
	s.expect([]testkit.Call{
		{Command: "topic describe parcels", Want: "2 partitions\nsegment.ms=172800000"},
		{Command: "topic alter parcels --partitions 1", Fails: "cannot be removed"},
		{Command: "topic create parcels", Fails: "exists"},
		{Command: "topic delete old --yes", Fails: "there is no topic old"},
		{Command: "group delete billing", Fails: "there is no group billing"},
		{
			Command: "topic create parcels -p 2 --config retention.ms=24h --config segment.ms=2d --if-not-exists -o json",
			Want:    `"existed":true}`,
		},
		{Command: "topic create parcels --config retention.ms=24h --if-not-exists", Want: "it has segment.ms 2 d instead of the default"},
		{
			Command: "topic create parcels -p 3 --config retention.ms=2d --if-not-exists",
			Want:    "it has 2 partitions instead of 3, retention.ms 1 d instead of 2 d\nkept the existing topic parcels",
		},
		{Command: "group delete audit --if-exists"},
	}...)
	s.has("orders parcels", "")
}

// While a coordinator changes, no broker lists its groups, and only a request by name fails.
func TestAGroupWhoseCoordinatorChangesIsNotTakenForMissing(t *testing.T) {
	s := newShop(t, admin.OffsetsTopic)
	s.commit(1, "billing")
	answer(s, kmsg.ListGroups, func(*kmsg.ListGroupsResponse) {})
	answer(s, kmsg.DescribeGroups, func(resp *kmsg.DescribeGroupsResponse) {
		resp.Groups = []kmsg.DescribeGroupsResponseGroup{{Group: "billing", ErrorCode: kerr.NotCoordinator.Code}}
	})
	s.expect([]testkit.Call{
		{Command: "group list", Fails: "incomplete"},
		{Command: "group reset * --export", Fails: "a pattern may match more groups"},
		{Command: "group delete billing --if-exists", Fails: "could not look up group billing"},
	}...)
}

func TestANewGroupIsConfirmedByItsCoordinator(t *testing.T) {
	s := newShop(t)
	s.commit(1, "billing")
	answer(s, kmsg.ListGroups, func(*kmsg.ListGroupsResponse) {})
	var previous int16 // only a request that follows the coordinator succeeds
	s.kafka.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.kafka.KeepControl()
		isAtCoordinator := previous == int16(kmsg.FindCoordinator)
		if r.Key() != int16(kmsg.ApiVersions) {
			previous = r.Key()
		}
		if r.Key() != int16(kmsg.OffsetFetch) || isAtCoordinator {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.OffsetFetchResponse)
		resp.Groups = []kmsg.OffsetFetchResponseGroup{{Group: "billing", ErrorCode: kerr.NotCoordinator.Code}}
		return resp, nil, true
	})
	s.expect([]testkit.Call{
		{Command: "group reset billing --topic orders --to-latest --only-new", Fails: "has offsets, but no broker has listed it"},
	}...)
}

func TestAPatternSparesWhatItMayNotMean(t *testing.T) {
	s := newShop(t, "shop.a", "shop.b", "shopping", "_schemas", "_tmp", admin.OffsetsTopic)
	s.expect([]testkit.Call{
		{Command: "topic alter shop.* --config segment.ms=1d --dry-run", Want: "segment.ms of shop.a\nsegment.ms of shop.b"},
		{Command: "topic alter shop.* shop.a --config segment.ms=1d", Want: "matches 2 topics\naltered shop.a\naltered shop.b"},
		{Command: "topic describe shop.?", Want: "shop.a\nsegment.ms=86400000\nshop.b\nsegment.ms=86400000"},
		{Command: "topic alter * --config retention.ms=1", Fails: "add --yes"},
		{Command: "topic delete shop.* tmp.* --yes", Fails: `no topic matches "tmp.*"`},
		{Command: "topic delete shopp.* --yes --if-exists", Want: "no regular expression here"},
		{Command: "topic delete shop.[ --yes --if-exists", Fails: "neither a name nor a pattern"},
		{Command: "topic delete shop.*", Fails: "add --yes"},
		{Command: "topic delete * --yes", Fails: "unset variable"},
		{Command: "topic delete * --dry-run", Want: "leaves out _schemas and _tmp\ntopic orders"},
		{Command: "topic delete shop.* --yes --read-only", Fails: "--read-only allows no changes"},
		{Command: "topic delete tmp.* --yes --if-exists", Want: "Nothing to change"},
	}...)
	s.has("__consumer_offsets _schemas _tmp orders shop.a shop.b shopping", "")
	s.expect(testkit.Call{Command: "topic delete shop.* --yes"})
	s.has("__consumer_offsets _schemas _tmp orders shopping", "")
	s.expect(testkit.Call{Command: "topic delete ?* --yes"})
	s.has("__consumer_offsets _schemas _tmp", "")
	s.expect(testkit.Call{Command: "topic delete _* --yes", Fails: "unset variable"}, testkit.Call{Command: "topic delete _s* _t* --yes"})
	s.has("__consumer_offsets", "")
}

func TestTheNameOfAGroupIsNoPattern(t *testing.T) {
	s := newShop(t)
	s.commit(1, "job[1]", "job1", "a*", "ab", "tmp/x", "tmp-y")
	s.expect([]testkit.Call{
		{Command: "group delete job[1] a* --if-exists"},
		{Command: "group delete job[1] --if-exists --yes", Fails: "only a word with * or ? is a pattern"},
		{Command: "group delete job[2] --if-exists --yes", Want: "Nothing to change"},
		{Command: "group delete a* --if-exists", Fails: "add --yes"},
		{Command: "group delete * --yes", Fails: "unset variable"},
		{Command: "group reset tmp* --to-latest", Fails: "add --yes"},
		{Command: "group reset new* --topic orders --to-latest --yes", Fails: "no group with offsets in orders matches"},
		{Command: "group reset tmp-y --topic * --to-latest", Fails: "add --yes to confirm"},
		{Command: "group reset tmp* --topic ord* --to-latest --yes", Want: "tmp-y orders/0 1 5\ntmp/x orders/0 1 5"},
		{Command: "group describe tmp* job1 -o json", Want: `"tmp-y"` + "\n" + `"tmp/x"` + "\n" + `"job1"`},
		{Command: "group delete tmp* --yes", Want: "2 groups deleted"},
	}...)
	s.has("orders", "ab job1")
}

func TestAnIncompleteListOfGroupsPermitsNothing(t *testing.T) {
	s := newShop(t)
	s.commit(1, "tmp-a")
	answer(s, kmsg.ListGroups, func(r *kmsg.ListGroupsResponse) { r.ErrorCode = kerr.CoordinatorLoadInProgress.Code })
	s.expect([]testkit.Call{
		{Command: "group delete tmp-* --if-exists --yes", Fails: "a pattern may match more groups"},
		{Command: "group delete tmp-b --if-exists", Fails: "could not look up group tmp-b"},
		{Command: "group reset tmp-* --export", Fails: "a pattern may match more groups"},
		{Command: "group describe tmp-*", Fails: "incomplete"},
	}...)
}

func TestATeamKnowsOnlyOfItsOwnGroupsThatTheyAreMissing(t *testing.T) {
	s := newShop(t)
	answer(s, kmsg.DescribeCluster, func(r *kmsg.DescribeClusterResponse) { r.ClusterAuthorizedOperations = 0 })
	answer(s, kmsg.DescribeACLs, func(r *kmsg.DescribeACLsResponse) { r.ErrorCode = kerr.ClusterAuthorizationFailed.Code })
	testkit.WriteFile(t, ".", "saved.csv", "orders,0,3")
	s.expect([]testkit.Call{
		{Command: "group delete own", Fails: "or you are not allowed to see it"},
		{Command: "group delete own --if-exists", Want: "Nothing to change"},
		{Command: "group reset own --from-file saved.csv", Want: "Group own is new"},
	}...)

	answer(s, kmsg.FindCoordinator, func(r *kmsg.FindCoordinatorResponse) {
		r.Coordinators = []kmsg.FindCoordinatorResponseCoordinator{{Key: "other", ErrorCode: kerr.GroupAuthorizationFailed.Code}}
	})
	s.expect([]testkit.Call{
		{Command: "group delete other --if-exists", Fails: "--group other"},
		{Command: "group reset other --from-file saved.csv", Fails: "or you are not allowed to see it"},
	}...)
}

func TestOffsetsAreSavedAndRestored(t *testing.T) {
	s := newShop(t)
	s.commit(2, "billing", "a,b")
	s.expect([]testkit.Call{
		{Command: "group reset billing --to-latest --export", Want: "billing,orders,0,5"},
		{Command: "group reset * --export --read-only", Want: "\"a,b\",orders,0,2\nbilling,orders,0,2"},
	}...)

	for text, call := range map[string]testkit.Call{
		"orders,0,3\n\n":                  {Command: "billing", Want: "billing orders/0 2 3"},
		"\ufefforders,0,3\r\n,,\r\n \r\n": {Command: "billing", Want: "billing orders/0 2 3"},

		"\xff\xfeo\x00r\x00d\x00e\x00r\x00s\x00,\x000\x00,\x003\x00": {Command: "billing", Want: "billing orders/0 2 3"},
		"Topic;Partition;Offset\norders; 0; 3":                       {Command: "billing", Want: "billing orders/0 2 3"},
		"other,orders,0,1\nbilling,orders,0,4":                       {Command: "billing", Want: "billing orders/0 2 4"},
		"\"a,b\",orders,0,1\n_new,orders,0,4":                        {Command: "* --yes", Want: "_new orders/0 none 4\na,b orders/0 2 1"},
		"orders,0,99":                                                {Command: "billing", Want: "has no offset 99\nbilling orders/0 2 5"},

		"":                       {Command: "billing", Fails: "has no offsets"},
		"orders,0,1":             {Command: "bill* --yes", Fails: "name exactly one group"},
		"other,orders,0,1":       {Command: "billing", Fails: "saved.csv has no offsets of group billing"},
		"orders,0,1\norders,0,3": {Command: "billing", Fails: "saved.csv:2: an earlier row"},
		"orders,0,1\norders,1,3": {Command: "billing", Fails: "orders/1"},
		"orders,0,-1":            {Command: "billing", Fails: `saved.csv:1: "-1" is no offset`},
		"orders,0,1.2E+07":       {Command: "billing", Fails: `saved.csv:1: "1.2E+07" is no offset`},

		"billing\torders\t0\t3\t\n":            {Command: "billing", Want: "billing orders/0 2 3"},
		"a,orders,0,1\n billing ,orders,0,3":   {Command: "billing", Want: "billing orders/0 2 3"},
		"\"billing \",orders,0,3":              {Command: "billing", Fails: `rows of the group "billing "`},
		"billing,orders,0,3,checked":           {Command: "billing", Fails: "the row has 5 columns"},
		"orders 0 3":                           {Command: "billing", Fails: "commas, semicolons or tabs"},
		"billing,gone,0,1\nbilling,orders,0,3": {Command: "billing", Fails: "--if-exists skips"},
		"billing,gone,0,1\nbilling,orders,0,4": {Command: "billing --if-exists", Want: "there is no topic gone\nbilling orders/0 2 4"},
		"billing,gone,0,1":                     {Command: "billing --if-exists", Want: "Nothing to change"},
	} {
		testkit.WriteFile(t, ".", "saved.csv", text)
		call.Command = "group reset --from-file saved.csv " + call.Command
		s.expect(call)
		if call.Fails != "" {
			s.expect(testkit.Call{Command: "group reset billing --export", Want: "orders,0,2"})
		}
		s.commit(2, "billing", "a,b")
	}
	s.has("orders", "_new a,b billing")
}

func TestTheConfigsOfAGroup(t *testing.T) {
	s := newShop(t)
	s.commit(1, "billing")
	s.expect([]testkit.Call{
		{Command: "group alter jobs --config share.auto.offset.reset=earliest --dry-run", Want: "of group jobs\nearliest"},
		{Command: "group describe jobs", Fails: "there is no group jobs"},
		{Command: "group alter jobs --config share.auto.offset.reset=earliest"},
		{Command: "group describe jobs", Want: "only configs\nshare.auto.offset.reset=earliest"},
		{Command: "group alter billing --config share.auto.offset.reset=earliest", Want: "of group billing changed"},
		{Command: "group describe billing", Want: "share.auto.offset.reset=earliest"},
		{Command: "group alter billing --delete-config share.auto.ofset.reset", Fails: "groups have no config"},
		{Command: "group alter bill* --config share.auto.offset.reset=latest", Fails: "takes no pattern"},
		{Command: "group alter billing --delete-config share.auto.offset.reset"},
		{Command: "group describe billing -o json", Want: `"configs":{}`},
	}...)
}

func TestEveryCommandTakesYesAndObeysReadOnly(t *testing.T) {
	c := newComputer(t)
	var readers []string
	for command, scope := range commandsWithCluster() {
		a, _, err := c.tryToChoose(append(strings.Fields(command), "-y", "--read-only")...)
		if err == nil && scope != cli.Brokers && scope != cli.Services {
			readers = append(readers, command)
		}
		if err == nil {
			err = a.Allowed()
		}
		isConsole := command == "" // it has its own guard
		if !isConsole && (err == nil || !strings.Contains(err.Error(), "--read-only allows no changes")) {
			t.Errorf("%s may change the cluster: %v", command, err)
		}
	}
	const want = "drill check,drill init,drill list,drill show,events,faults,logs,proxy clients,proxy waits,ps,record"
	if slices.Sort(readers); strings.Join(readers, ",") != want {
		t.Errorf("these commands about processes run: %q, want %s", readers, want)
	}
}

func TestAMissingClusterPointsToAKafkaThatAnswers(t *testing.T) {
	kafka := newShop(t).kafka.ListenAddrs()[0]
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	for _, test := range []struct{ line, address, want string }{
		{"topics", kafka, "a Kafka answers at " + kafka + ": to use that one, add -b " + kafka},
		{"topics", silent.Addr().String(), ""},
		{"topics --cluster default", kafka, ""},
		{"kill", kafka, ""},
	} {
		a, _ := newComputer(t).choose(strings.Fields(test.line)...)
		_, err := a.AdminConfig(t.Context())
		if got := cli.PointToKafka(t.Context(), a, err, test.address); got != test.want {
			t.Errorf("%s: got %q, want %q", test.line, got, test.want)
		}
	}
}
