package observe

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// readMode determines where the cluster keeps its metadata, unless the user has set it, and the features of a KRaft
// cluster.
func readMode(ctx context.Context, c *kclient.Client, post func(func(*world))) {
	resp, err := c.AskAny(ctx, kclient.APIVersions, kclient.Answered)
	post(func(w *world) {
		w.noteUnread(whereMetadataIs, err)
		if err != nil {
			return
		}
		versions := resp.(*kmsg.ApiVersionsResponse)
		w.applyStrictness(!admin.ClampsMinISR(versions))
		w.dropUnusedZooKeeper(versions)
		if w.mode == admin.ModeUnknown {
			w.mode = modeOf(versions)
			if w.mode == admin.ModeKRaft && !offers(versions, describeQuorum) {
				w.missQuorum(kclient.Unsupported(kmsg.NewPtrDescribeQuorumRequest()))
			}
			w.believeClaimed()
		}
		if w.mode == admin.ModeKRaft {
			w.features = featuresOf(versions)
		}
	})
}

// readVersions reads the release of some brokers. One that does not answer keeps its last value. Redpanda is no release of Kafka.
func readVersions(ctx context.Context, c *kclient.Client, brokers []int32, post func(func(*world))) {
	var asking background.Group
	for _, id := range brokers {
		asking.Go(func() {
			resp, err := c.OfferedBy(ctx, id)
			post(func(w *world) {
				if b := w.Brokers[id]; err == nil && b != nil && admin.RecogniseStorage(w.clusterID, nil).Replication == admin.ByISR {
					b.Version = kclient.KafkaVersion(resp)
				}
			})
		})
	}
	asking.Wait()
}

// answeringIDs returns the members of the cluster whose last request has not failed.
func (w *world) answeringIDs() []int32 {
	return slices.DeleteFunc(w.registeredIDs(), func(id int32) bool { return w.Brokers[id].Error != "" })
}

// dropUnusedZooKeeper believes brokers that use KRaft although the user has named a ZooKeeper, as after a migration.
func (w *world) dropUnusedZooKeeper(versions *kmsg.ApiVersionsResponse) {
	usesKRaft := modeOf(versions) == admin.ModeKRaft && offers(versions, describeQuorum)
	isUnconfirmed := w.mode == admin.ModeZooKeeper && w.zookeeper.isNamedByUser && !w.zookeeper.online
	if usesKRaft && isUnconfirmed {
		w.mode = admin.ModeKRaft
		w.quorum.controller = -1
		w.quorum.coordinators = nil
		w.zookeeper.ignored = "the brokers use KRaft, so --zookeeper is ignored"
	}
}

// applyStrictness records how the brokers interpret min.insync.replicas. During an upgrade, the newest broker decides.
func (w *world) applyStrictness(strict bool) {
	w.clamps = w.clamps || !strict
	if strict = !w.clamps; strict == w.Strict {
		return
	}
	w.Strict = strict
	for name := range w.Topics {
		w.Topic(name).Strict = strict
	}
}

// featuresOf returns the levels of the features that the broker supports.
func featuresOf(resp *kmsg.ApiVersionsResponse) (features []admin.Feature) {
	for _, s := range resp.SupportedFeatures {
		f := admin.Feature{Name: s.Name, Most: s.MaxVersion}
		for _, done := range resp.FinalizedFeatures {
			if done.Name == s.Name {
				f.Level = done.MaxVersionLevel
			}
		}
		features = append(features, f)
	}
	slices.SortFunc(features, func(a, b admin.Feature) int { return cmp.Compare(a.Name, b.Name) })
	return features
}

// whereMetadataIs is the name of this data in admin.Snapshot.Unread.
const whereMetadataIs = "where metadata is kept"

// modeOf determines the mode.
func modeOf(resp *kmsg.ApiVersionsResponse) admin.Mode {
	if kclient.UsesZooKeeper(resp) {
		return admin.ModeZooKeeper
	}
	return admin.ModeKRaft
}

// offersQuorum reports whether the brokers describe a quorum of KRaft. It seldom needs a request.
func offersQuorum(ctx context.Context, c *kclient.Client) bool {
	versions, err := c.Offered(ctx)
	return err == nil && modeOf(versions) == admin.ModeKRaft && offers(versions, describeQuorum)
}

const describeQuorum = 55 // the API key

func offers(resp *kmsg.ApiVersionsResponse, key int16) bool {
	return slices.ContainsFunc(resp.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == key })
}
