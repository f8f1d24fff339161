package combined

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/checkpoint"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
	"kdrill/node/testkit/apache"
)

// A node of ours joins one of Apache's, both of them broker and controller. Then ours is the only controller, and Apache's
// broker continues with it.
func TestBesideApache(t *testing.T) {
	ours := nodes(t, 1, "")[0]
	text, err := os.ReadFile(ours.config)
	if err != nil {
		t.Fatal(err)
	}
	address := regexp.MustCompile(`CONTROLLER://(\S+)`).FindSubmatch(text)[1]
	a := apache.Start(t, 1, "min.insync.replicas=1", "controller.quorum.bootstrap.servers="+string(address)) // where it looks once it is no voter
	text = regexp.MustCompile(`kdrill\.\S+\n`).ReplaceAll(text, nil)
	text = bytes.Replace(text, []byte("node.id=1"), []byte("node.id=2"), 1)
	text = regexp.MustCompile(`bootstrap.servers=\S+`).ReplaceAll(text, fmt.Appendf(nil, "bootstrap.servers=%s,%s", a.Controller, address))
	directory := [16]byte{1, 2, 3}
	meta := fmt.Sprintf("version=1\ncluster.id=%s\nnode.id=2\ndirectory.id=AQIDAAAAAAAAAAAAAAAAAA\n", apache.ClusterID)
	for path, content := range map[string][]byte{ours.config: text, filepath.Join(ours.dir, "a", "meta.properties"): []byte(meta)} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ours.start()
	a.AwaitBrokers(2)
	admin, ctx := a.Admin(), t.Context()
	client := a.Client()

	add := kmsg.NewPtrAddRaftVoterRequest()
	host, port, _ := strings.Cut(string(address), ":")
	add.ClusterID, add.VoterID, add.VoterDirectoryID, add.TimeoutMillis = new(apache.ClusterID), 2, directory, 60_000
	listener := kmsg.NewAddRaftVoterRequestListener()
	listener.Name, listener.Host = "CONTROLLER", host
	if _, err := fmt.Sscan(port, &listener.Port); err != nil {
		t.Fatal(err)
	}
	add.Listeners = append(add.Listeners, listener)
	if resp, err := add.RequestWith(ctx, client); err != nil || resp.ErrorCode != 0 {
		t.Fatalf("add our controller: %v %+v", err, resp)
	}
	if resp, err := admin.CreateTopics(ctx, 4, 2, map[string]*string{"min.insync.replicas": new("2")}, "orders"); err != nil || resp["orders"].Err != nil {
		t.Fatalf("%v %v", err, resp)
	}
	inSync := func() bool {
		topics, err := admin.ListTopics(ctx, "orders")
		for _, p := range topics["orders"].Partitions {
			if len(p.ISR) != 2 {
				return false
			}
		}
		return err == nil && len(topics["orders"].Partitions) == 4
	}
	a.Await("both have all records", inSync)
	produce(ctx, t, client, "one")

	ours.stop() // Apache's controller has no majority without it
	if !strings.Contains(ours.text(), "leadership handed over") {
		t.Error("ours ended without the permission of Apache's controller")
	}
	again := func(times int) { // until then, the old ISR is still known
		a.Await("ours is registered again", func() bool { return strings.Count(ours.text(), "msg=registered") == times })
	}
	ours.start()
	again(2)
	a.Await("both have all records again", inSync)
	produce(ctx, t, client, "two")
	ours.stop()
	for _, dir := range []string{"a", "b"} { // now it looks like a crash
		if err := os.Remove(filepath.Join(ours.dir, dir, ".kafka_cleanshutdown")); err != nil {
			t.Error(err)
		}
	}
	ours.start()
	again(3)
	a.Await("both have all records after a crash", inSync)
	if got := lostEligibility(t, filepath.Join(a.Dir, "1"), 2); !slices.Equal(got, []int{0, 0, 4}) {
		t.Errorf("at its registrations, our broker was eligible as leader of %d partitions less", got)
	}

	quorum := func() kmsg.DescribeQuorumResponseTopicPartition { // as Apache's broker sees it
		topic := kmsg.NewDescribeQuorumRequestTopic()
		topic.Topic, topic.Partitions = "__cluster_metadata", make([]kmsg.DescribeQuorumRequestTopicPartition, 1)
		req := kmsg.NewPtrDescribeQuorumRequest()
		req.Topics = append(req.Topics, topic)
		resp, err := req.RequestWith(ctx, client)
		if err != nil || len(resp.Topics) != 1 {
			t.Fatalf("%v %+v", err, resp)
		}
		return resp.Topics[0].Partitions[0]
	}
	remove := kmsg.NewPtrRemoveRaftVoterRequest()
	remove.ClusterID, remove.VoterID = new(apache.ClusterID), 1
	for _, v := range quorum().CurrentVoters {
		if v.ReplicaID == 1 {
			remove.VoterDirectoryID = v.ReplicaDirectoryID
		}
	}
	a.Await("ours is the only voter", func() bool { // a new leader refuses changes until it has committed a record
		resp, err := remove.RequestWith(ctx, client)
		return err == nil && (resp.ErrorCode == 0 || resp.ErrorCode == kerr.VoterNotFound.Code)
	})
	a.Await("ours is active", func() bool { return strings.Count(ours.text(), "this node is the active controller") > 0 })
	if resp, err := admin.CreateTopics(ctx, 1, 2, nil, "payments"); err != nil || resp["payments"].Err != nil {
		t.Fatalf("%v %v", err, resp)
	}
	produce(ctx, t, client, "three")
	if q := quorum(); q.LeaderID != 2 || len(q.CurrentVoters) != 1 {
		t.Errorf("Apache's broker shows another quorum: %+v", q)
	}
	if all, err := admin.ListEndOffsets(ctx, "orders"); err != nil || total(all) != 3 {
		t.Errorf("%d records, %v", total(all), err)
	}
}

func total(all kadm.ListedOffsets) (sum int64) {
	all.Each(func(o kadm.ListedOffset) { sum += o.Offset })
	return sum
}

// lostEligibility returns for each registration of a broker how many partitions lost it as an eligible leader replica. The
// controller writes both in one batch.
func lostEligibility(t *testing.T, dir string, broker int32) (all []int) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "__cluster_metadata-0", "00000000000000000000.log"))
	if err != nil {
		t.Fatal(err)
	}
	for b, err := range log.Batches(raw) {
		if err != nil {
			break // the file is preallocated, or being written
		}
		batch, err := checkpoint.Decode(b)
		if err != nil {
			t.Fatal(err)
		}
		lost := 0
		for _, value := range batch.Records {
			switch r, _ := record.Decode(value); r := r.(type) {
			case *record.PartitionChange:
				if r.EligibleLeaderReplicas != nil && !slices.Contains(r.EligibleLeaderReplicas, broker) {
					lost++
				}
			case *record.RegisterBroker:
				if r.BrokerID == broker {
					all = append(all, lost)
				}
			}
		}
	}
	return all
}
