package operate

import (
	"context"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
)

// warnOfKeyless returns a harm if compaction begins in a topic whose latest records have no key, or else the zero value.
func (o AlterConfigs) warnOfKeyless(ctx context.Context, c *kclient.Client, t *admin.Topic) Consequence {
	n, isCounted := recordsOf(t)
	if !strings.Contains(o.valueAfter(t, cleanupPolicy), "compact") || isCompacted(t) || (n == 0 && isCounted) {
		return Consequence{}
	}
	latest, err := recordio.NewSample(c, t.Name, recordio.SampleTimeout).Records(ctx)
	switch {
	case err != nil:
		return Consequence{Text: "The records of " + t.Name + " could not be read, so its writers may use no keys.", Harm: Unexamined}
	case slices.ContainsFunc(latest, func(r records.Record) bool { return r.Key == nil }):
		return Consequence{Text: "Topic " + t.Name + " has recent records without a key, so their writers will fail.", Harm: StopsWork}
	}
	return Consequence{}
}

func isCompacted(t *admin.Topic) bool {
	return strings.Contains(AlterConfigs{}.valueAfter(t, cleanupPolicy), "compact")
}

// warnOfMovedKeys returns the consequence of more partitions for the keys of a topic. t may be nil.
func warnOfMovedKeys(t *admin.Topic) Consequence {
	moved := Consequence{Text: "New records may go to a different partition than older records with the same key."}
	if t == nil || !isCompacted(t) {
		return moved
	}
	if n, isCounted := recordsOf(t); n > 0 || !isCounted {
		moved.Text, moved.Harm = moved.Text+" Compaction then keeps old and deleted values.", LosesData
	}
	return moved
}
