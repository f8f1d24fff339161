package observe

import (
	"context"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// noteRestarts lets the next poll read all that a restart can change: settings, the version, and permissions. A local cluster also
// reads them when a broker leaves, because min ISR then decides its answer.
func (o *observation) noteRestarts(news []admin.Event) {
	mayHaveRestarted := func(e admin.Event) bool {
		isBack := e.Kind() == admin.KindJoined || e.Kind() == admin.KindObserver && e.AnswersAgain() && o.hasJustJoined(e.Broker())
		return isBack || e.Kind() == admin.KindSession && o.cfg.Local && o.world.mode == admin.ModeKRaft
	}
	if !slices.ContainsFunc(news, mayHaveRestarted) {
		return
	}

	o.hasRestarts = true
	for _, query := range []string{askMode, askVersions, askRights, askConfigSets, askRetention} {
		delete(o.due, query)
	}
}

// hasJustJoined reports whether a broker may have been silent because it was starting.
func (o *observation) hasJustJoined(id int32) bool {
	b := o.world.Brokers[id]
	return b != nil && time.Since(b.RegisteredAt) < time.Minute
}

// brokersForMinISR returns the brokers to ask for their own min ISR. On other people's clusters, that takes a reason.
func (o *observation) brokersForMinISR() []int32 {
	hasReason := o.hasRestarts || o.cfg.Local || o.world.unevenMinISR() != nil
	o.hasRestarts = false
	if !hasReason {
		return nil
	}
	return o.world.answeringIDs()
}

// readBrokerMinISR reads the default of some brokers. One that does not answer keeps its last value.
func readBrokerMinISR(ctx context.Context, c *kclient.Client, brokers []int32, post func(func(*world))) {
	values := make([]int, len(brokers))
	var asking background.Group
	for i, id := range brokers {
		asking.Go(func() { values[i] = minISROfBroker(ctx, c, id) })
	}
	asking.Wait()

	post(func(w *world) {
		next := map[int32]int{} // snapshots share the earlier map
		maps.Copy(next, w.brokerMinISR)
		for i, id := range brokers {
			if values[i] > 0 {
				next[id] = values[i]
			}
		}
		w.brokerMinISR = next
	})
}

// unevenMinISR returns the default of each broker, or nil if they agree.
func (w *world) unevenMinISR() map[int32]int {
	first := 0
	for _, value := range w.brokerMinISR {
		if first != 0 && value != first {
			return w.brokerMinISR
		}
		first = value
	}
	return nil
}
