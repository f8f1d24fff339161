// Package survey reads the facts about a cluster that change slowly and need requests of their own: certificates, the progress of
// moves, throttles, the sizes of compacted replicas, the last writes and the producers of topics, quotas and ACLs.
//
// [Begin] continues the survey before it, which is part of a snapshot. So a console, a recording and single readings from cron all
// keep the same history. A survey sends a few requests to each broker, and draws no conclusions: package findings does that.
// It fetches only the commits of a group whose topic has just fallen silent.
package survey

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/background"
)

// Interval returns the time from a survey to the next one. It is shorter during a move or a repair.
func Interval(last *admin.Survey, isChanging bool) time.Duration {
	if isChanging || len(last.Copies)+len(last.Throttles) > 0 {
		return 10 * time.Second
	}
	return time.Minute
}

// Begin begins to survey the cluster of a snapshot. before is the last survey of this cluster, or zero. The writes have the longest chain
// of requests, and need only the ends of topics, so they are read first. finish reads the rest, and may get a later snapshot.
func Begin(ctx context.Context, c *kclient.Client, s *admin.Snapshot, before admin.Survey) (finish func(*admin.Snapshot) admin.Survey) {
	early := &reader{client: c, cluster: s, before: before, now: time.Now()}
	var writes []admin.Writes
	var reading background.Group
	reading.Go(func() { writes = early.writes(ctx) })
	readACLs := sync.OnceValues(func() ([]access.Rule, error) { return c.ACLs(ctx) })
	if s.Observed.IsZero() && len(s.Topics) > 0 { // a single reading needs them in any case
		reading.Go(func() { _, _ = readACLs() })
	}
	return func(s *admin.Snapshot) admin.Survey {
		r := &reader{client: c, cluster: s, before: before, now: early.now, readACLs: readACLs}
		return r.finish(ctx, func() []admin.Writes {
			reading.Wait()
			for _, gap := range early.gaps {
				r.addGap(gap)
			}
			return writes
		})
	}
}

func (r *reader) finish(ctx context.Context, awaitWrites func() []admin.Writes) admin.Survey {
	next := admin.Survey{At: r.now, Rerouted: r.client.Config().Fallback.Replaced()}
	var parts background.Group
	parts.Go(func() { next.Certificates = r.certificates(ctx) })
	parts.Go(func() { r.readQuotas(ctx, &next) })
	parts.Go(func() {
		next.Writes = awaitWrites()
		next.Grants, next.GrantsAt = r.grants(next.Writes)
		r.confirmDeniedWrites(ctx, &next)
	})
	parts.Go(func() {
		sizes := r.replicaSizes(ctx)
		next.Copies = r.copies(ctx, sizes)
		next.Oversized = r.oversized(ctx, sizes)
		next.Throttles = r.throttles(ctx)
	})
	parts.Wait()
	next.WorksWithoutACL = r.worksWithoutACL(&next)
	slices.SortFunc(r.gaps, func(a, b admin.SurveyGap) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Reason, b.Reason))
	})
	next.Gaps = slices.Compact(r.gaps)
	return next
}

// reader takes one survey.
type reader struct {
	client  *kclient.Client
	cluster *admin.Snapshot
	before  admin.Survey
	now     time.Time

	readACLs func() ([]access.Rule, error)

	mu   sync.Mutex
	gaps []admin.SurveyGap
}

// noteGap records that a subject cannot be judged, because a request has failed.
func (r *reader) noteGap(kind admin.FindingKind, subject string, err error) {
	isFailure := !errors.Is(err, kerr.UnsupportedVersion)
	r.addGap(admin.SurveyGap{Kind: kind, Subject: subject, Reason: kclient.Reason(err), IsFailure: isFailure})
}

// noteLimit records that a subject is beyond the budget of one reading.
func (r *reader) noteLimit(kind admin.FindingKind, subject string, err error) {
	r.addGap(admin.SurveyGap{Kind: kind, Subject: subject, Reason: err.Error()})
}

func (r *reader) addGap(gap admin.SurveyGap) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gaps = append(r.gaps, gap)
}

// keepGaps repeats the failures of a kind whose facts are not read again.
func (r *reader) keepGaps(kind admin.FindingKind) {
	for _, gap := range r.before.Gaps {
		if gap.Kind == kind {
			r.noteGap(kind, gap.Subject, errors.New(gap.Reason))
		}
	}
}

// serves reports whether a broker answered its last request. The others would only delay the survey.
func (r *reader) serves(broker int32) bool {
	b, known := r.cluster.Broker(broker)
	return known && b.Registered && b.Error == "" && r.client.Addr(broker) != ""
}

// askBrokers calls ask for all serving brokers at the same time, and returns the results by broker.
// An error becomes a gap for a kind of finding.
func askBrokers[T any](r *reader, kind admin.FindingKind, ask func(broker int32) (T, error)) map[int32]T {
	results := map[int32]T{}
	var mu sync.Mutex
	var asking background.Group
	for _, b := range r.cluster.Brokers {
		if !r.serves(b.ID) {
			continue
		}
		asking.Go(func() {
			result, err := ask(b.ID)
			if err != nil {
				r.noteGap(kind, admin.NodeName(b.ID), err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			results[b.ID] = result
		})
	}
	asking.Wait()
	return results
}

// ask sends a request to a broker without delaying the requests of a refresh.
func (r *reader) ask(ctx context.Context, broker int32, req kmsg.Request) (kmsg.Response, error) {
	return r.client.AskAside(ctx, r.client.Addr(broker), req)
}

// topicConfigs returns the values of some configs by topic. A topic whose configs cannot be read is missing, and becomes a gap.
func (r *reader) topicConfigs(ctx context.Context, kind admin.FindingKind, topics []string, names ...string) map[string]map[string]string {
	const topicsAtOnce = 2000
	configs := map[string]map[string]string{}
	for some := range slices.Chunk(topics, topicsAtOnce) {
		resp, err := r.client.DescribeConfigs(ctx, some, names...)
		if err != nil {
			r.noteGap(kind, "the configs of topics", err)
			break
		}
		for _, topic := range resp.Resources {
			if err := kclient.ProtocolError(topic.ErrorCode, topic.ErrorMessage); err != nil {
				r.noteGap(kind, "the configs of topics", kclient.Permission(err, resp.Key(), ""))
				continue
			}
			configs[topic.ResourceName] = valuesOf(topic.Configs)
		}
	}
	return configs
}

func valuesOf(configs []kmsg.DescribeConfigsResponseResourceConfig) map[string]string {
	values := map[string]string{}
	for _, config := range configs {
		if config.Value != nil {
			values[config.Name] = *config.Value
		}
	}
	return values
}
