package observe

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/testkit/authority"
)

func startCluster(t *testing.T, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	cluster, err := kfake.NewCluster(opts...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster
}

// examine reads a cluster as kdrill status does. last is the reading before, or nil.
func examine(t *testing.T, cfg kclient.Config, last *admin.Snapshot) *admin.Snapshot {
	t.Helper()
	cfg.Deadline = 30 * time.Second
	client, err := kclient.Dial(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	s, err := Examine(t.Context(), client, interests.Everything(), last)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// summaries returns the findings of a kind as "subject: summary".
func summaries(s *admin.Snapshot, kind admin.FindingKind) []string {
	var all []string
	for _, f := range s.Judgement.Findings {
		if f.Kind == kind {
			all = append(all, f.Subject+": "+f.Summary)
		}
	}
	return all
}

func expectOnly(t *testing.T, s *admin.Snapshot, kind admin.FindingKind, parts ...string) {
	t.Helper()
	got := summaries(s, kind)
	if len(got) != 1 || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(got[0], part) }) {
		t.Errorf("%s is %q, want one with %q; not judged: %q", kind, got, parts, s.Judgement.Unjudged)
	}
}

// run is a time in which a topic got records at a fixed interval. Its ends are distances from now.
type run struct{ from, until, every time.Duration }

func writeRuns(t *testing.T, cluster *kfake.Cluster, topic string, runs ...run) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	now := time.Now()
	var all []*kgo.Record
	for _, r := range runs {
		for at := r.from; at <= r.until; at += r.every {
			all = append(all, &kgo.Record{Topic: topic, Timestamp: now.Add(at)})
		}
	}
	if err := client.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

func TestOneReadingFindsTheTopicsWhoseWritesAreWrong(t *testing.T) {
	t.Parallel()
	const minute, hour, day, busy = time.Minute, time.Hour, 24 * time.Hour, 200 * time.Millisecond
	topics := map[string][]run{
		"clicks":        {{-25 * minute, -5 * minute, busy}},
		"flowing":       {{-20 * minute, 0, busy}},
		"nightly":       {{-day - 15*minute, -day - 5*minute, busy}, {-15 * minute, -5 * minute, busy}},
		"burst":         {{-5*minute - 20*time.Second, -5 * minute, 10 * time.Millisecond}},
		"trickle":       {{-2 * hour, -5 * minute, 5 * time.Second}},
		"old-load-test": {{-3*hour - 5*minute, -3 * hour, busy}},
		"clock-ahead":   {{3 * hour, 3 * hour, busy}},
		"microseconds":  {{0, 0, busy}, {400 * day, 400 * day, busy}},
		"empty":         nil,
	}
	var opts []kfake.Opt
	for name := range topics {
		opts = append(opts, kfake.SeedTopics(3, name))
	}
	cluster := startCluster(t, opts...)
	for name, runs := range topics {
		writeRuns(t, cluster, name, runs...)
	}
	cfg := kclient.Config{Bootstrap: cluster.ListenAddrs()}
	s := examine(t, cfg, nil)
	expectOnly(t, s, admin.Silent, "clicks: no record for ", "after 5.0/s")
	expectOnly(t, s, admin.Undeleted, "microseconds: ", time.Now().Add(400*day).UTC().Format("2006-"))

	writeRuns(t, cluster, "clicks", run{-4 * minute, -4 * minute, busy}) // as a mirror does, with an old timestamp
	if got := summaries(examine(t, cfg, s), admin.Silent); got != nil {
		t.Errorf("after a record has arrived: %q", got)
	}
}

func TestProducersMultiply(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "each-request", "fleet", "short-jobs"))
	producers := map[string]struct {
		apart    time.Duration
		sequence int32
	}{"each-request": {time.Second, 0}, "fleet": {time.Millisecond, 90_000}, "short-jobs": {10 * time.Second, 0}}
	for name := range producers {
		writeRuns(t, cluster, name, run{0, 0, time.Second})
	}
	cluster.ControlKey(int16(kmsg.DescribeProducers), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeProducersResponse)
		for _, topic := range r.(*kmsg.DescribeProducersRequest).Topics {
			var p kmsg.DescribeProducersResponseTopicPartition
			for id := range 500 {
				last := time.Now().Add(-time.Duration(id) * producers[topic.Topic].apart)
				p.ActiveProducers = append(p.ActiveProducers, kmsg.DescribeProducersResponseTopicPartitionActiveProducer{
					ProducerID: int64(id), LastSequence: producers[topic.Topic].sequence,
					LastTimestamp: last.UnixMilli(), CurrentTxnStartOffset: -1,
				})
			}
			resp.Topics = append(resp.Topics, kmsg.DescribeProducersResponseTopic{
				Topic: topic.Topic, Partitions: []kmsg.DescribeProducersResponseTopicPartition{p},
			})
		}
		return resp, nil, true
	})
	expectOnly(t, examine(t, kclient.Config{Bootstrap: cluster.ListenAddrs()}, nil), admin.Multiplying,
		"each-request: 500 producers in 8 min")
}

func TestCertificatesThatEndSoon(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for want, validity := range map[string]struct{ broker, login time.Duration }{
		"broker-0: its certificate ends in 5 d": {6 * day, 300 * day},
		"login: your certificate ends in 1 d":   {300 * day, 2 * day},
		"login: your certificate ended 30 min":  {300 * day, -30 * time.Minute},
		"":                                      {30 * day, 30 * day},
	} {
		ca := authority.New(t, t.TempDir())
		ca.Validity = validity.broker
		store := ca.Issue(pkix.Name{CommonName: "broker"})
		pair, err := tls.LoadX509KeyPair(store, store)
		if err != nil {
			t.Fatal(err)
		}
		cluster := startCluster(t, kfake.NumBrokers(1), kfake.TLS(&tls.Config{Certificates: []tls.Certificate{pair}}))
		ca.Validity = validity.login
		const settings = "security.protocol=SSL\nssl.ca.location=%s\nssl.keystore.location=%s\n"
		properties := ca.Write("client.properties", fmt.Appendf(nil, settings,
			filepath.Join(ca.Dir, "ca.pem"), ca.Issue(pkix.Name{CommonName: "ann"})))
		s := examine(t, kclient.Config{Bootstrap: cluster.ListenAddrs(), Properties: properties}, nil)
		if min(validity.broker, validity.login) >= 30*day {
			if got := summaries(s, admin.Expiring); got != nil || len(s.Survey.Certificates) != 2 {
				t.Errorf("certificates %v: %q", s.Survey.Certificates, got)
			}
			continue
		}
		expectOnly(t, s, admin.Expiring, want)
		if urgent := s.Judgement.Findings[0].Urgent; urgent != (validity.login < 0) {
			t.Errorf("%s: urgent is %t", want, urgent)
		}
	}
}

func TestAFailedTaskIsNamedWithItsException(t *testing.T) {
	t.Parallel()
	const connectors = `{
		"archive": {"info": {"type": "sink", "config": {"connection.password": "hunter2-secret"}}, "status": {
			"connector": {"state": "RUNNING"},
			"tasks": [{"id": 0, "state": "RUNNING"}, {"id": 1, "state": "FAILED", "worker_id": "w:8083",
				"trace": "x.ConnectException: unrecoverable exception\nCaused by: java.sql.SQLException: hunter2-secret is wrong"}]}},
		"paused": {"info": {"type": "source"}, "status": {"connector": {"state": "PAUSED"}, "tasks": [{"id": 0, "state": "PAUSED"}]}}}`
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := `["archive", "paused"]`
		if r.URL.RawQuery != "" {
			body = connectors
		}
		_, _ = w.Write([]byte(body))
	}))
	defer worker.Close()
	cfg := kclient.Config{Bootstrap: startCluster(t).ListenAddrs(), Connect: worker.URL}
	s := examine(t, cfg, nil)
	expectOnly(t, s, admin.Failed, "archive: 1 of 2 tasks failed: SQLException: ", " is wrong")
	if text := fmt.Sprint(s.Survey, s.Judgement); strings.Contains(text, "hunter2") {
		t.Errorf("a secret is shown: %s", text)
	}

	worker.Close()
	later := examine(t, cfg, s)
	expectOnly(t, later, admin.Failed, "archive: last read ")
	if !strings.Contains(strings.Join(later.Judgement.Unjudged, "\n"), "does not answer") {
		t.Errorf("the silent worker is not reported: %q", later.Judgement.Unjudged)
	}
}
