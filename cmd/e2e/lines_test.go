package e2e

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/inspect"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/admin/security/access"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/cmd"
	"kdrill/cmd/cli"
	"kdrill/internal/shell"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
)

// Users copy the command lines that the console shows into a shell. There they must refer to the same objects, even if
// these have awkward names.
func TestShownCommandLinesWorkInShell(t *testing.T) {
	t.Parallel()
	const awkward, dashed, quoted = "orders copy", "-rf", "it's $(a) `b` \"c\" \\ *\n#"
	const person, people = "User:CN=Jo Doe,O=shop", `["User:CN=Jo Doe,O=shop"]`
	partition, broker := int32(3), int32(2)
	dashedPartition := []admin.TopicPartition{{Topic: dashed, Partition: 1}}
	actions := []struct {
		action contract.Action
		names  []string
		flags  map[string]string
	}{
		{operate.CreateTopic{Topic: dashed, Partitions: 3, ReplicationFactor: 2, Configs: map[string]string{"retention.ms": "-1"}}, []string{dashed}, map[string]string{"partitions": "3", "replication-factor": "2", "config": "[retention.ms=-1]"}},
		{operate.AlterConfigs{Topic: dashed, Set: map[string]string{"a": quoted}, Unset: []string{"b"}}, []string{dashed}, map[string]string{"delete-config": "[b]"}},
		{operate.AlterConfigs{Broker: "1", Set: map[string]string{"ssl.key.password": "hunter2"}, Unset: []string{"b"}}, []string{"1"}, map[string]string{"config": "[ssl.key.password=SECRET]", "delete-config": "[b]"}},
		{operate.AlterConfigs{Broker: kclient.AllBrokers, Unset: []string{"b"}}, nil, map[string]string{"entity-default": "true"}},
		{
			operate.AlterTopics{Topics: []string{"a", dashed}, Unset: []string{"b"}, Partitions: 3},
			[]string{"a", dashed},
			map[string]string{"delete-config": "[b]", "partitions": "3"},
		},
		{operate.AlterTopic{Configs: operate.AlterConfigs{Topic: dashed}, Partitions: 3}, []string{dashed}, nil},
		{operate.Undo{Entry: journal.Entry{ID: 12}}, []string{"12"}, nil},
		{operate.VerifyMoves{Verification: reassign.Verification{AllThrottles: true}}, nil, map[string]string{"all-throttles": "true"}},
		{operate.AddPartitions{Topic: awkward, Total: 6}, []string{awkward}, map[string]string{"partitions": "6"}},
		{operate.DeleteTopics{Topics: []string{"a", dashed}}, []string{"a", dashed}, map[string]string{"yes": "true"}},
		{operate.TruncateTopics{Topics: []string{awkward, quoted}}, []string{awkward, quoted}, map[string]string{"yes": "true"}},
		{
			operate.TruncateTopics{Topics: []string{dashed}, Partitions: []int32{0, 2}, BeforeOffset: new(int64(0))},
			[]string{dashed},
			map[string]string{"partition": "0,2", "before-offset": "0", "yes": "true"},
		},
		{
			operate.CreateTopics{Names: []string{"a", dashed}, Saved: &operate.SavedTopics{Path: awkward}, IfNotExists: true},
			[]string{"a", dashed},
			map[string]string{"from-file": awkward, "if-not-exists": "true"},
		},
		{operate.Amend{Amendment: reassign.Steering{Pause: true, Throttle: 50}}, nil, map[string]string{"pause": "true", "throttle": "50"}},
		{
			operate.Mover{Work: reassign.Request{Topics: []string{dashed}, Brokers: []int32{1, 2}, Throttle: 50}},
			[]string{dashed},
			map[string]string{"brokers": "1,2", "throttle": "50"},
		},
		{
			operate.Mover{Work: reassign.Retirement{Brokers: []int32{3, 4}, Throttle: 5}},
			[]string{"broker-3", "broker-4"},
			map[string]string{"throttle": "5"},
		},
		{operate.Mover{Work: reassign.DirBalance{Brokers: []int32{3}}}, nil, map[string]string{"balance": "true", "broker-list": "[3]"}},
		{
			operate.Amend{Amendment: reassign.RetirementCancellation{Brokers: []int32{3}}},
			[]string{"broker-3"},
			map[string]string{"cancel": "true"},
		},
		{contract.AddClient{Topic: dashed, IsWriter: true}, []string{dashed}, map[string]string{"writer": "true"}},
		{contract.AddClient{Topic: dashed, IsWriter: true, Rate: 3}, []string{dashed}, map[string]string{"rate": "3/s"}},
		{
			measure.Addition{Topic: dashed, IsWriter: true, Count: 5000, Sample: &samples.Sample{Key: "-{{random}}", Value: `"it's"`}},
			[]string{dashed},
			map[string]string{"count": "5000", "key": "-{{random}}", "value": `"it's"`},
		},
		{measure.RateChange{Client: "consumer-1", Rate: 5}, []string{"consumer-1", "5/s"}, nil},
		{measure.RateChange{Client: "consumer-1"}, []string{"consumer-1", "none"}, nil},
		{measure.Addition{Topic: dashed, Group: "-g", FromBeginning: true}, []string{dashed}, map[string]string{"group": "-g"}},
		{operate.Mover{Work: reassign.Request{Balance: true, MovesPerBroker: 3}}, nil, map[string]string{"moves-per-broker": "3"}},
		{
			operate.Amend{Amendment: reassign.Steering{Resume: true, MovesPerBroker: 3}},
			nil,
			map[string]string{"continue": "true", "moves-per-broker": "3"},
		},
		{
			operate.Mover{Work: reassign.Retirement{Brokers: []int32{3}, MovesPerBroker: 3}},
			[]string{"broker-3"},
			map[string]string{"moves-per-broker": "3"},
		},
		{operate.Mover{Work: reassign.DirBalance{MovesPerBroker: 3}}, nil, map[string]string{"moves-per-broker": "3"}},
		{
			operate.Amend{Amendment: reassign.RetirementCancellation{Brokers: []int32{3}}},
			[]string{"broker-3"},
			map[string]string{"cancel": "true"},
		},
		{operate.CancelMoves{Force: true}, nil, map[string]string{"cancel": "true", "force": "true"}},
		{operate.CancelMoves{}, nil, map[string]string{"cancel": "true"}},
		{operate.CopyRecords{From: dashed, To: awkward, Filters: []string{quoted, "-x"}, Create: true}, []string{dashed, awkward}, map[string]string{"create": "true"}},
		{operate.CopyRecords{From: "a", Route: ".beat.hostname", Since: "1h"}, []string{"a"}, map[string]string{"to": ".beat.hostname", "since": "1h"}},
		{operate.Produce{Topic: dashed, Partition: &partition, Record: records.Record{Value: []byte(quoted)}}, []string{dashed}, map[string]string{"input": "whole", "partition": "3"}},
		{
			operate.Outline{Produce: operate.Produce{
				Topic: dashed, Record: records.Record{Key: []byte("it's"), Value: []byte("7"), Headers: []records.Header{{Key: awkward}}},
			}},
			[]string{dashed},
			map[string]string{"input": "whole", "key": "it's", "header": "[orders copy=]"},
		},
		{operate.DeleteGroups{Groups: []string{awkward, dashed}}, []string{awkward, dashed}, nil},
		{operate.DeleteOffsets{Group: dashed, Of: []operate.Place{{Topic: awkward, Partitions: []int32{1, 2}}}}, []string{dashed}, nil},
		{operate.ResetOffsets{Groups: []string{quoted}, To: operate.Target{Option: operate.ShiftBy, Value: "-100"}}, []string{quoted}, map[string]string{"shift-by": "-100"}},
		{operate.Elect{Partitions: []admin.TopicPartition{{Topic: dashed, Partition: 1}}}, []string{dashed + "/1"}, nil},
		{operate.ElectUnclean{Partitions: dashedPartition}, []string{dashed + "/1"}, map[string]string{"unclean": "true"}},
		{operate.ElectAway{Broker: 2, Partitions: dashedPartition}, []string{dashed + "/1"}, map[string]string{"away-from": "broker-2"}},
		{cluster.Order{Verb: cluster.Start, Nodes: []string{"a"}, EmptyDisk: true}, []string{"a"}, map[string]string{"empty-disk": "true"}},
		{operate.RemoveMembers{Group: dashed, Members: []string{awkward, quoted}}, []string{dashed, awkward, quoted}, nil},
		{
			operate.SkipRecord{
				Group: dashed, Position: admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: 4}, Offset: 42},
			},
			[]string{dashed, "orders/4", "42"},
			map[string]string{"wait": "0"},
		},
		{operate.SetPassword{User: dashed, Mechanisms: []string{"SCRAM-SHA-256"}, Iterations: 5000, Password: "hunter2"}, []string{dashed}, map[string]string{"mechanism": "[SCRAM-SHA-256]", "iterations": "5000"}},
		{operate.DeleteUsers{Users: []string{dashed, "CN=Jo,O=shop"}}, []string{dashed, "CN=Jo,O=shop"}, nil},
		{operate.AddACLs{Options: access.Options{Allowed: []string{person}, Operations: []string{"Read"}, Targets: access.Targets{Topics: []string{dashed}, Groups: []string{"a,b"}, Pattern: access.Prefixed}}}, nil, map[string]string{"allow-principal": people, "operation": "[Read]", "topic": "[-rf]", "group": `["a,b"]`, "resource-pattern-type": "prefixed"}},
		{operate.DeleteACLs{Exactly: access.Options{Denied: []string{person}, Producer: true, Targets: access.Targets{TransactionalIDs: []string{awkward}, Cluster: true, Pattern: access.Literal}}}, nil, map[string]string{"deny-principal": people, "producer": "true", "transactional-id": "[orders copy]", "kafka-cluster": "true"}},
		{operate.DeleteACLs{Matching: access.Filter{Principals: []string{person}, Targets: access.Targets{Topics: []string{dashed}, Pattern: access.Match}}}, nil, map[string]string{"principal": people, "topic": "[-rf]", "resource-pattern-type": "match"}},
		{operate.AlterQuota{Of: access.Client{User: awkward, ClientID: dashed}, Set: map[string]float64{"producer_byte_rate": 1e6}, Remove: []string{"request_percentage"}}, nil, map[string]string{"user": awkward, "client": dashed, "add-config": "[producer_byte_rate=1000000]", "delete-config": "[request_percentage]"}},
		{operate.AlterQuota{Of: access.Client{User: access.Default}, All: true}, nil, map[string]string{"user-defaults": "true"}},
		{operate.AbortTransaction{TopicPartition: admin.TopicPartition{Topic: dashed, Partition: 3}, StartOffset: 12}, nil, map[string]string{"topic": dashed, "partition": "3", "start-offset": "12"}},
		{operate.AbortTransaction{TopicPartition: admin.TopicPartition{Topic: dashed}, Producer: &inspect.Producer{ID: 7, Epoch: 1, CoordinatorEpoch: 2}}, nil, map[string]string{"producer-id": "7", "producer-epoch": "1", "coordinator-epoch": "2"}},
		{operate.TerminateTransactions{IDs: []string{dashed, quoted}}, []string{dashed, quoted}, nil},
		{operate.UpdateFeatures{Levels: map[string]int16{"group.version": 1}}, []string{"group.version=1"}, nil},
		{operate.UpdateFeatures{Levels: map[string]int16{"group.version": 0}, Down: true, Unsafe: true}, []string{"group.version=0"}, map[string]string{"unsafe": "true"}},
		{operate.RegisterSchema{Subject: dashed, File: awkward, Schema: sr.Schema{References: []sr.SchemaReference{{Name: "a,b", Subject: awkward, Version: 2}}}}, []string{dashed, awkward}, map[string]string{"reference": `["a,b=orders copy:2"]`}},
		{operate.SetCompatibility{Subject: dashed, Level: "FULL"}, []string{dashed}, map[string]string{"set": "FULL"}},
		{operate.SetCompatibility{}, nil, map[string]string{"unset": "true"}},
		{operate.DeleteSchema{Subjects: []string{dashed}, Versions: []int{1, 2}, Permanent: true}, []string{dashed}, map[string]string{"version": "[1,2]", "permanent": "true"}},
		{operate.TurnConnectors{Names: []string{awkward, dashed}, To: connect.Paused}, []string{awkward, dashed}, nil},
		{operate.RestartConnectors{Names: []string{dashed}, Tasks: true, OnlyFailed: true}, []string{dashed}, map[string]string{"tasks": "true", "only-failed": "true"}},
		{operate.ResetConnector{Name: dashed}, []string{dashed}, nil},
		{
			operate.AlterConnector{Name: dashed, Set: map[string]string{"a": "b c"}, Unset: []string{"d"}},
			[]string{dashed},
			map[string]string{"config": "[a=b c]", "delete-config": "[d]"},
		},
		{operate.DeleteConnectors{Names: []string{quoted}}, []string{quoted}, nil},
		{operate.ConfigureConnector{Name: dashed, File: awkward}, []string{awkward}, map[string]string{"name": dashed}},
		{operate.CreateZnode{Path: "/a b", Data: []byte(dashed)}, []string{"/a b", dashed}, nil},
		{operate.SetZnode{Path: "/a", Data: []byte(quoted), Version: 4}, []string{"/a", quoted}, map[string]string{"version": "4"}},
		{contract.Confirmed{Preview: contract.Preview{Of: operate.CreateZnode{Path: "/a b"}}}, []string{"/a b"}, nil},
		{operate.DeleteZnode{Path: "/a b", Recursive: true}, []string{"/a b"}, map[string]string{"recursive": "true"}},
		{cluster.Order{Verb: cluster.Kill, Nodes: []string{"broker-1"}, Words: []string{"group-coordinator:" + awkward}}, []string{"group-coordinator:" + awkward}, nil},
		{cluster.Order{Verb: cluster.Kill, Nodes: []string{"broker-1", "broker-2"}}, []string{"broker-1", "broker-2"}, nil},
		{contract.Heal{Nodes: []string{"broker-1"}}, []string{"broker-1"}, nil},
		{contract.HealClients{Proxy: "proxy-1"}, []string{"proxy-1"}, nil},
		{contract.StartProxy{}, nil, nil},
		{contract.AddNode{Role: cluster.Coordinator}, nil, nil},
		{contract.StartCluster{Name: "next", Flags: []string{"--racks", "3"}}, nil, map[string]string{"cluster": "next", "racks": "3"}},
		{clusters.Stop{Name: "next"}, nil, map[string]string{"cluster": "next", "purge": "false"}},
		{clusters.Remove{Entry: clusters.Entry{Name: "next", Kind: clusters.Local}}, nil, map[string]string{"cluster": "next"}},
		{clusters.Remove{Entry: clusters.Entry{Name: "next", Kind: clusters.Saved}}, []string{"next"}, nil},
		{contract.Demo{Stop: true}, nil, nil},
		{apps.Injection{
			Request: "fetch", Client: dashed, Group: quoted, Topic: awkward, Delay: 200, Share: 20, Times: 3,
			For: 30_000,
		}, []string{"fetch"}, map[string]string{
			"client": dashed, "group": quoted, "topic": awkward,
			"delay": "200ms", "share": "20%", "times": "3", "for": "30s",
		}},
		{
			apps.Injection{Broker: &broker, Error: "REQUEST_TIMED_OUT", Rate: 1e6, After: true, Times: 1},
			[]string{"broker-2"},
			map[string]string{"error": "REQUEST_TIMED_OUT", "rate": "1000000", "after": "true", "once": "true"},
		},
		{contract.Measure{Topic: dashed}, []string{dashed}, nil},
		{contract.Mark{Node: "broker-2", What: quoted}, []string{"broker-2", quoted}, nil},
		{contract.PlayDrill{Drill: awkward, Cases: []string{"the leader's death"}}, []string{awkward}, nil},
	}
	without := actionTypes(t)
	const file = "/home/o'neil/my file.yaml"
	data := contract.Data{Flags: "--targets " + shell.Quote(file)}
	for _, c := range actions {
		delete(without, fmt.Sprintf("%T", c.action))
		delete(without, fmt.Sprintf("%T", contentOf(c.action)))
		line := data.Line(c.action)
		out, err := exec.CommandContext(t.Context(), "sh", "-c", `kdrill() { printf '%s\0' "$@"; }; `+line).CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v\n%s", line, err, out)
			continue
		}
		root := cmd.Commands()
		command, rest, err := root.Find(strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"))
		if err == nil {
			err = command.ParseFlags(rest)
		}
		if err == nil {
			err = errors.Join(command.ValidateArgs(command.Flags().Args()), cli.RefuseEmpty(command, command.Flags().Args()))
		}
		if got := command.Flags().Args(); err != nil || !slices.Equal(got, c.names) {
			t.Errorf("%s\nrefers to %q, want %q: %v", line, got, c.names, err)
		}
		_, isElsewhere := c.action.(contract.Elsewhere)
		if got := command.Flag("targets"); got == nil || (got.Value.String() == file) == isElsewhere {
			t.Errorf("%s\n--targets is %v", line, got)
		}
		for name, want := range c.flags {
			if f := command.Flag(name); f == nil || f.Value.String() != want {
				t.Errorf("%s\n--%s is %v, want %s", line, name, f, want)
			}
		}
	}
	for name := range without {
		t.Errorf("%s has a command line, but no case here", name)
	}
}

// contentOf returns the value of package reassign in an action, or nil.
func contentOf(a contract.Action) any {
	switch a := a.(type) {
	case operate.Mover:
		return a.Work
	case operate.Amend:
		return a.Amendment
	}
	return nil
}

// actionTypes finds the types that have a command line.
func actionTypes(t *testing.T) map[string]bool {
	t.Helper()
	method := regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w*)\) (?:Line|Command)\(\) shell\.Line`)
	types := map[string]bool{}
	for path, text := range sources(t) {
		for _, found := range method.FindAllStringSubmatch(text, -1) {
			types[filepath.Base(filepath.Dir(path))+"."+found[1]] = true
		}
	}
	if len(types) == 0 {
		t.Error("no type has a command line")
	}
	return types
}

// sources returns the files that may contain command lines, without tests.
func sources(t *testing.T) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, folder := range []string{"admin", "cluster", "cmd", "tui"} {
		err := filepath.WalkDir(filepath.Join("../..", folder), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			texts[path] = string(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return texts
}

// Advice in messages refers to users' names, too.
func TestAdviceQuotesNames(t *testing.T) {
	t.Parallel()
	unquoted := regexp.MustCompile(`kdrill ((?:[A-Za-z0-9-]+[ =])+)(?:%(?:\[\d+\])?[sqv]|" ?\+)`)
	ours := []string{"doctor", "down", "engine", "heal", "logs", "record", "restart", "resume", "start", "stop", "up"} // kdrill names nodes, engines and clusters, and quotes flags
	root := cmd.Commands()
	for path, text := range sources(t) {
		text = strings.ReplaceAll(text, `shell.Command("kdrill `, "")
		for _, found := range unquoted.FindAllStringSubmatch(text, -1) {
			command, _, err := root.Find(strings.Fields(found[1]))
			if err == nil && command != root && !slices.Contains(ours, strings.Fields(found[1])[0]) {
				t.Errorf("%s: %q does not quote the name: use shell.Command", path, found[0])
			}
		}
	}
}
