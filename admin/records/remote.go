package records

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/security"
)

// remoteGap is a range of offsets that only a remote store has, and that the leader could not read from there.
type remoteGap struct{ from, localStart int64 }

// findRemoteGap reports whether the error of a request for an offset comes from tiered storage. Apache's brokers answer with
// UNKNOWN_SERVER_ERROR if the remote store fails, so the evidence is that the local log begins after that offset (KIP-405).
func findRemoteGap(ctx context.Context, client kafkaClient, leader int32, at partitionName, offset int64, err error) (remoteGap, bool) {
	if !errors.Is(err, kerr.UnknownServerError) {
		return remoteGap{}, false
	}
	ctx, cancel := security.WithTimeout(ctx, answerWithin)
	defer cancel()
	query := listoffsets.Query{Partitions: listoffsets.InTopic(at.topic, []int32{at.partition}), Time: listoffsets.EarliestLocal}
	results, _ := query.Read(ctx, client.Broker(int(leader)).Request) // without results, the first error is reported
	for local := range results.All {
		if local.ErrorCode == 0 && local.Timestamp < 0 && local.Offset > offset { // a broker without tiers may return its oldest record
			return remoteGap{offset, local.Offset}, true
		}
	}
	return remoteGap{}, false
}

func (g remoteGap) Error() string {
	const text = "offsets %d to %d are only in remote storage, and its leader failed to read them (UNKNOWN_SERVER_ERROR): " +
		"see the broker's log; the local records begin at offset %d"
	return fmt.Sprintf(text, g.from, g.localStart-1, g.localStart)
}

// skipRemote continues with the local records of a partition if err comes from its remote store. Otherwise the partition fails.
func (r *reading) skipRemote(ctx context.Context, c *cursor, err error) error {
	gap, isRemote := findRemoteGap(ctx, r.client, c.leader, c.partitionName, c.next, err)
	switch {
	case !isRemote:
		return r.fail(c, err)
	case r.spec.needsAll:
		return r.fail(c, gap)
	}
	r.skippedRemote = fmt.Errorf("%s: %w", c, gap)
	if r.spec.Partial || r.spec.Follow {
		r.lost(r.skippedRemote.Error())
	}
	c.start = gap.localStart // a backward search ends here
	r.advance(c, gap.localStart)
	return nil
}
