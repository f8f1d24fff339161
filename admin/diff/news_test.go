package diff

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/internal/sample"
	"kdrill/admin/values/configset"
)

type change = func(*admin.Snapshot)

// news has two states of the sample cluster, which may be nil for no change, and the events between them.
type news struct {
	before, after change
	want          string
}

// expectNews applies common to both snapshots. It compares the subject, the values and the note of each event.
func expectNews(t *testing.T, common change, all map[string]news) {
	t.Helper()
	for name, test := range all {
		prev, next := sample.Three(), sample.Later(func(*admin.Snapshot) {})
		for s, own := range map[*admin.Snapshot]change{prev: test.before, next: test.after} {
			for _, apply := range []change{common, own} {
				if apply != nil {
					apply(s)
				}
			}
		}

		var events []string
		for _, e := range Between(prev, next) {
			events = append(events, strings.Join(strings.Fields(e.Subject+" "+e.Words().Old+" "+e.Words().New+" "+e.Words().Note), " "))
		}
		if got := strings.Join(events, "; "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestNewsAboutNodes(t *testing.T) {
	silent := func(s *admin.Snapshot) { s.Problem = "no broker answers" }
	polled := func(s *admin.Snapshot) { s.Watching = false }
	hangs := func(s *admin.Snapshot) { s.Brokers[0].Error = "hangs" }
	noEpoch := func(s *admin.Snapshot) { s.Brokers[0].Epoch = -1 }
	gone := func(epoch int64, at int) change {
		return func(s *admin.Snapshot) { s.Brokers[0] = admin.Broker{ID: 1, Epoch: epoch, GoneAt: sample.At(at)} }
	}
	electing := func(s *admin.Snapshot) { s.Coordinators[1].Role = "" }
	expectNews(t, nil, map[string]news{
		"a starting cluster":   {func(s *admin.Snapshot) { s.ClusterID = "" }, silent, ""},
		"still silent":         {silent, silent, ""},
		"it answers again":     {silent, nil, "cluster answers again"},
		"still polled":         {polled, polled, ""},
		"watched again":        {polled, nil, "coordinators serve requests again"},
		"watched at last":      {func(s *admin.Snapshot) { s.Watching, s.Watched = false, false }, nil, ""},
		"a first epoch":        {noEpoch, nil, ""},
		"a hidden epoch":       {nil, noEpoch, ""},
		"gone with its epoch":  {nil, gone(11, 500), "broker-1 its registration is gone"},
		"still gone":           {gone(10, 0), gone(10, 0), ""},
		"back with a new one":  {gone(9, 0), nil, "broker-1 after 1.0 s outside the cluster"},
		"clocks that disagree": {gone(9, 5000), nil, "broker-1"},
		"it still hangs":       {hangs, hangs, ""},
		"it hangs no more":     {hangs, nil, "broker-1 answers again"},
		"its first answer":     {func(s *admin.Snapshot) { s.Brokers[0].Error, s.Brokers[0].Answered = "hangs", time.Time{} }, nil, ""},
		"a first controller":   {func(s *admin.Snapshot) { s.Controller = -1 }, nil, ""},
		"the same epoch":       {nil, func(s *admin.Snapshot) { s.Controller = 2 }, "controller broker-1 broker-2"},
		"an old former one":    {func(s *admin.Snapshot) { s.FormerController = new(int32(3)) }, nil, ""},
		"an election begins":   {nil, electing, ""},
		"a first leader":       {electing, nil, ""},
	})
	if events := Between(sample.Three(), nil); len(events) > 0 {
		t.Errorf("got %v without a second snapshot", events)
	}
}

func TestNewsAboutControllers(t *testing.T) {
	kraft := func(s *admin.Snapshot) {
		s.Mode, s.Controller = admin.ModeKRaft, 102
		for i := range s.Coordinators {
			s.Coordinators[i].ID = int32(101 + i)
		}
	}
	first := func(role, problem string, end int64) change {
		return func(s *admin.Snapshot) {
			s.Coordinators[0] = admin.Coordinator{ID: 101, Role: role, Error: problem, Zxid: end}
		}
	}
	silent := first("", "is late", 5)
	two := func(s *admin.Snapshot) { s.Coordinators = s.Coordinators[1:] }
	expectNews(t, kraft, map[string]news{
		"it falls silent":    {nil, silent, "controller-101 follower silent is late"},
		"it stays silent":    {silent, silent, ""},
		"it returns":         {silent, nil, "controller-101 silent follower follows the quorum again"},
		"not yet reported":   {nil, first("", "", -1), ""},
		"no leader reports":  {nil, func(s *admin.Snapshot) { s.Controller, s.Coordinators[0].Role = -1, "" }, ""},
		"a leader reports":   {first("", admin.NoLeader, -1), nil, ""},
		"a new voter":        {two, nil, "controller-101 follower became a voter"},
		"a removed voter":    {nil, two, "controller-101 follower no voter is no longer a voter"},
		"the first reading":  {func(s *admin.Snapshot) { s.Coordinators = nil }, nil, ""},
		"the mode was known": {nil, func(s *admin.Snapshot) { s.Mode, s.Coordinators = admin.ModeUnknown, nil }, ""},
		"the mode is known":  {func(s *admin.Snapshot) { s.Mode, s.Coordinators = admin.ModeUnknown, s.Coordinators[1:] }, nil, ""},
		"another leader": {
			nil, func(s *admin.Snapshot) {
				s.Controller, s.Coordinators[0].Role, s.Coordinators[1].Role = 101, "leader", "follower"
			},
			"controller controller-102 controller-101",
		},
	})
}

func TestNewsAboutTopics(t *testing.T) {
	none := func(s *admin.Snapshot) { s.Topics = nil }
	noID := func(s *admin.Snapshot) { s.Topics[0].ID = "" }
	minISR := func(n int) change { return func(s *admin.Snapshot) { s.Topics[0].MinISR = n } }
	first := func(leader, epoch int32, isr ...int32) change {
		return func(s *admin.Snapshot) {
			p := sample.Partition(s, 0)
			p.Leader, p.LeaderEpoch, p.ISR = leader, epoch, isr
		}
	}
	alone := func(leader int32) change {
		return func(s *admin.Snapshot) {
			*sample.Partition(s, 0) = admin.Partition{Leader: leader, Replicas: []int32{1}, ISR: []int32{1}}
			s.Topics[0].MinISR = 1
		}
	}
	short := func(n int) change {
		return func(s *admin.Snapshot) { s.Topics[0].MinISR, sample.Partition(s, 0).ISR = n, []int32{1, 2} }
	}
	expectNews(t, nil, map[string]news{
		"the first list":      {func(s *admin.Snapshot) { s.Topics, s.TopicsAt = nil, time.Time{} }, nil, ""},
		"the last is deleted": {nil, none, "orders"},
		"one before it":       {nil, func(s *admin.Snapshot) { s.Topics = []*admin.Topic{{Name: "a"}, s.Topics[0]} }, "a 0 partitions"},
		"a first id":          {noID, nil, ""},
		"a hidden id":         {nil, noID, ""},
		"an unread partition": {nil, first(-1, -1), ""},
		"a higher min ISR":    {short(2), short(3), "orders/0 2 of 3"},
		"a first min ISR":     {short(0), short(3), ""},
		"still too few":       {short(3), first(1, 3, 1), "orders/0 1,2 1 broker-2 is out of sync"},
		"a lower min ISR":     {nil, minISR(1), ""},
		"before an election":  {nil, first(-1, 4, 1, 2, 3), "orders/0 broker-1 none no leader is elected yet"},
		"the only replica":    {alone(1), alone(-1), "orders/0 broker-1 none it has no other replica"},
		"an outsider leads": {
			first(1, 3, 1), first(2, 4, 2),
			"orders/0 broker-1 broker-2; orders/0 1 2 broker-1 is out of sync, broker-2 leads, but was not in the last known ISR",
		},
		"it rejoins and leads": {first(1, 3, 1), first(2, 4, 1, 2), "orders/0 broker-1 broker-2; orders/0 1 1,2 broker-2 is back in sync"},
		"elections were missed": {
			first(1, 3, 1), first(2, 9, 2), "orders/0 broker-1 broker-2; orders/0 1 2 broker-1 is out of sync, broker-2 is back in sync",
		},
	})
}

func TestALossOrAChangedConfigIsReportedOnce(t *testing.T) {
	lost := func(records int64, at int) change {
		return func(s *admin.Snapshot) {
			loss := admin.Truncation{TopicPartition: admin.TopicPartition{Topic: "orders"}, To: records, At: sample.At(at), Leader: 2}
			s.Truncations = []admin.Truncation{loss}
		}
	}
	configured := func(before, after string, at int) change {
		return func(s *admin.Snapshot) {
			s.ConfigChanges = []configset.ConfigChange{{Config: "retention.ms", Old: before, New: after, At: sample.At(at)}}
		}
	}
	elected := func(s *admin.Snapshot) {
		lost(5, -9)(s)
		sample.Partition(s, 0).Leader = 2
	}
	expectNews(t, nil, map[string]news{
		"a loss":          {nil, lost(5, 9), "orders/0 5 acknowledged records the end went back from at least 5 to 0 under broker-2"},
		"a known loss":    {lost(5, 9), lost(5, 9), ""},
		"an earlier loss": {nil, lost(5, -9), ""},
		"no lost record":  {nil, lost(0, 9), ""},
		"a later leader":  {nil, elected, "orders/0 broker-1 broker-2"},
		"a config":        {nil, configured("", "1000", 9), "default 1 s retention.ms"},
		"a known config":  {configured("", "1000", 9), configured("", "1000", 9), ""},
		"an earlier one":  {nil, configured("", "1000", -9), ""},
	})
}

func TestNewsAboutGroups(t *testing.T) {
	unread := func(s *admin.Snapshot) { s.Groups, s.GroupsAt = nil, time.Time{} }
	failed := func(s *admin.Snapshot) { s.Groups[0] = admin.Group{ID: "billing", Coordinator: -1, Error: "busy"} }
	static := func(id, state string, epoch int32) change {
		return func(s *admin.Snapshot) {
			s.Groups[0].State, s.Groups[0].Epoch = state, epoch
			s.Groups[0].Members = []admin.Member{{ID: id, InstanceID: "pod"}}
		}
	}
	const stable, rebalancing = "Stable", "Assigning"
	const swapped = "pod left, pod joined"
	expectNews(t, nil, map[string]news{
		"the first list":     {unread, nil, ""},
		"no list":            {nil, unread, ""},
		"a failed reading":   {nil, failed, ""},
		"the next reading":   {failed, nil, ""},
		"a new, unread one":  {func(s *admin.Snapshot) { s.Groups = nil }, failed, "billing"},
		"a restart":          {static("a", stable, 0), static("b", stable, 0), "billing Stable Stable pod restarted without a rebalance"},
		"with a new epoch":   {static("a", stable, 1), static("b", stable, 2), "billing 1 member 1 member rebalanced: " + swapped},
		"into a rebalance":   {static("a", stable, 0), static("b", rebalancing, 0), "billing Stable Assigning 1 member: " + swapped},
		"out of a rebalance": {static("a", rebalancing, 0), static("b", stable, 0), "billing Assigning Stable 1 member: " + swapped},
		"the same members":   {static("a", stable, 0), static("a", rebalancing, 0), "billing Stable Assigning 1 member"},
		"all have left": {
			static("a", stable, 0), func(s *admin.Snapshot) { s.Groups[0].State, s.Groups[0].Members = "Empty", nil },
			"billing Stable Empty 1 member -> 0 members: pod left",
		},
	})
}

func TestAFindingIsRecordedOnceItHasLasted(t *testing.T) {
	judged := func(second int, findings ...admin.Finding) change {
		return func(s *admin.Snapshot) {
			s.Judgement = admin.Judgement{At: sample.At(1000 * second), Findings: findings}
		}
	}
	finding := func(kind admin.FindingKind, subject string, second int) admin.Finding {
		return admin.Finding{Kind: kind, Subject: subject, Since: sample.At(1000 * second), Stopped: true}
	}
	stuck, full := finding(admin.Stuck, "billing", 0), finding(admin.Full, "billing", 0)
	unread, behind := finding(admin.Unconsumed, "billing", 0), finding(admin.Behind, "billing", 45)
	behind.Stopped = false
	const ended = "billing stuck after 50 s"
	expectNews(t, nil, map[string]news{
		"it has lasted":         {judged(20, stuck), judged(40, stuck), "billing stuck"},
		"it is too young":       {judged(10), judged(20, stuck), ""},
		"it lasts":              {judged(40, stuck), judged(50, stuck), ""},
		"the first judgement":   {nil, judged(40, stuck), ""},
		"an older judgement":    {judged(40, stuck), judged(35), ""},
		"it ends":               {judged(40, stuck), judged(50), ended},
		"it ends young":         {judged(10, stuck), judged(20), ""},
		"the group works again": {judged(40, stuck), judged(50, behind), ended},
		"another group stops":   {judged(40, stuck), judged(50, finding(admin.Stuck, "mail", 45)), ended},
		"a topic of that name":  {judged(40, stuck), judged(50, finding(admin.Full, "billing", 45)), ended},
		"an older one remains":  {judged(40, stuck, unread), judged(50, unread), ended},
		"it was of no group":    {judged(40, full), judged(50, finding(admin.Stuck, "billing", 45)), "billing full after 50 s"},
	})
}
