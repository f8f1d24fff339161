package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/shell"
)

// ThrottleRemoval selects the throttles to remove after moves. The zero value selects the settings that this user's last move has
// noted. Without them, it selects the lists of the topics whose moves the command has seen, as Apache's tool does for the topics of its
// plan. Lists of other topics may look the same, but limit a broker that catches up, or a move that another tool is about to start.
type ThrottleRemoval struct {
	All       bool // also throttles that an operator has set
	OnlyNoted bool
	DryRun    bool

	ignoresDamage bool            // of the note
	topics        map[string]bool // whose moves the command has run, awaited or cancelled
}

// RemovedThrottles is the result of a [ThrottleRemoval].
type RemovedThrottles struct {
	Changes  []Step
	Settings []ThrottleSetting // the values of Changes
	Removed  []string          // topics
	Kept     []string          // topics that are still throttled, and do not move
	InUse    []string          // topics whose moves still need their throttle, and the rates
	Silent   []int32           // brokers that are down or do not answer, and keep a rate
}

// ThrottleSetting is a config of a topic, or else of a broker, that a removal changes. An empty value is not set.
type ThrottleSetting struct {
	Topic                 string
	Broker                int32
	Config, Before, After string
}

// String describes the result, and is empty if there was no throttle.
func (r RemovedThrottles) String() string {
	text := ""
	if len(r.Removed) > 0 {
		text = "The throttle of " + someTopics(r.Removed) + " is removed."
	}
	if len(r.Kept) > 0 {
		const kept = "The replication of %s keeps a throttle that kdrill did not set: %s removes it."
		text = sentences(text, fmt.Sprintf(kept, someTopics(r.Kept), r.RemovalOfKept()))
	}
	return sentences(text, r.describePostponed())
}

// DescribeRest names all throttles that remain. One that was not removed may be an operator's, or that of a move that has ended.
func (r RemovedThrottles) DescribeRest() string {
	if len(r.Kept) == 0 {
		return r.describePostponed()
	}
	const text = "The throttle of %s remains, with the brokers' rates: if a move has set it, %s removes it."
	return sentences(fmt.Sprintf(text, someTopics(r.Kept), r.RemovalOfKept()), r.describePostponed())
}

// RemovalOfKept returns the command that ends the throttle of the kept topics, and no other. A rate limits only the replicas in the lists.
func (r RemovedThrottles) RemovalOfKept() shell.Line {
	return shell.Command("kdrill topic alter", r.Kept...).With("--delete-config", leaderReplicas+","+followerReplicas)
}

func (r RemovedThrottles) describePostponed() (text string) {
	if len(r.InUse) > 0 {
		text = "The throttle remains for the move of " + someTopics(r.InUse) + ": " + verifyRemoves
	}
	if len(r.Silent) > 0 {
		const silent = "A throttle rate remains on %s: after the restart, kdrill topic move --verify removes it."
		text = sentences(text, fmt.Sprintf(silent, BrokerNames(r.Silent)))
	}
	return text
}

// throttleUse has the moves that need throttles. A rate belongs to its broker, so the moves of all tools share it.
type throttleUse struct {
	moving  map[admin.TopicPartition]bool // between brokers
	topics  map[string]bool               // that move with a throttle
	copying map[int32]bool                // brokers that may be copying between their directories
}

func (u throttleUse) needsRate(key throttleKey) bool {
	if key.Config == dirRate {
		return u.copying[key.Broker]
	}
	return len(u.topics) > 0
}

// neededReplicas returns the entries of a topic's list whose partitions move.
func (u throttleUse) neededReplicas(topic, list string) string {
	return strings.Join(slices.DeleteFunc(strings.FieldsFunc(list, isSeparator), func(entry string) bool {
		partition, _, _ := strings.Cut(entry, ":")
		id, err := strconv.ParseInt(partition, 10, 32)
		return err != nil || !u.moving[admin.TopicPartition{Topic: topic, Partition: int32(id)}]
	}), ",")
}

// readThrottleUse comes after the settings were read, so that it includes a move that has begun with them.
func (e Executor) readThrottleUse(ctx context.Context, now throttleSettings) (throttleUse, []string, error) {
	use := throttleUse{moving: map[admin.TopicPartition]bool{}, topics: map[string]bool{}, copying: map[int32]bool{}}
	listed, err := e.listReassignments(ctx)
	if err != nil {
		return use, nil, err
	}
	for _, o := range listed {
		use.moving[o.TopicPartition] = true
	}
	for key, list := range now {
		isForAll := list == allReplicas && slices.ContainsFunc(listed, func(o Ongoing) bool { return o.Topic == key.Topic })
		if !key.isRate() && (isForAll || use.neededReplicas(key.Topic, list) != "") {
			use.topics[key.Topic] = true
		}
	}
	limited := map[int32][]admin.TopicPartition{}
	for key, rate := range now {
		if key.Config == dirRate && rate != "" {
			limited[key.Broker] = nil
		}
	}
	names := slices.Collect(maps.Keys(use.topics))
	for id, answer := range e.Cluster.LogDirs(ctx, limited) {
		use.copying[id] = answer.Err != nil || len(answer.Futures) > 0
		names = append(names, topicsOf(answer.Futures)...)
	}
	slices.Sort(names)
	return use, slices.Compact(names), nil
}

// RemoveThrottles leaves what a move still needs. A broker that does not answer keeps its rates, and is no error.
func (e Executor) RemoveThrottles(ctx context.Context, o ThrottleRemoval) (RemovedThrottles, error) {
	result, err := e.removeThrottles(ctx, o)
	if err != nil && !o.DryRun {
		err = fmt.Errorf("a throttle may remain (kdrill topic move --verify removes it): %w", err)
	}
	return result, err
}

func (e Executor) removeThrottles(ctx context.Context, o ThrottleRemoval) (result RemovedThrottles, err error) {
	note, err := e.lockNoteFor(ctx, o)
	if err != nil {
		return result, err
	}
	defer note.unlock()
	now, err := e.readThrottledReplicas(ctx)
	if err != nil {
		return result, err
	}
	values, _ := o.values(now, note, throttleUse{})
	if len(values) == 0 && len(note.Changes) == 0 && !o.All { // the rates need a further permission
		return describeRemoval(now, values, nil), nil
	}
	failures, err := e.readRates(ctx, now)
	if err != nil && (!o.DryRun || !kclient.Denied(err)) {
		return result, err
	}
	if o.DryRun { // it shows the result after the end of all moves
		values, _ = o.values(now, note, throttleUse{})
		return describeRemoval(now, values, nil), nil
	}
	use, inUse, err := e.readThrottleUse(ctx, now)
	if err != nil {
		return result, err
	}
	values, postponed := o.values(now, note, use)
	if !o.OnlyNoted && !note.isInForce(now) {
		postponed = append(postponed, adoptAbsentRates(now, values, postponed)...)
	}
	failed, err := e.writeThrottles(ctx, values)
	if err != nil && (kclient.Denied(err) || ctx.Err() != nil || hasTopic(failed)) {
		return result, err
	}
	result = describeRemoval(now, values, inUse)
	result.Silent = findSilent(now, postponed, failed)
	if len(result.Removed) > 0 && len(note.Changes) == 0 { // without a note, any broker may have a rate
		result.Silent = append(result.Silent, without(slices.Sorted(maps.Keys(failures)), result.Silent)...)
	}
	unchanged := slices.DeleteFunc(slices.Clone(note.Changes), func(change throttleChange) bool { return !failed[change.throttleKey] })
	return result, note.replace(append(postponed, unchanged...))
}

func (e Executor) lockNoteFor(ctx context.Context, o ThrottleRemoval) (*throttleNote, error) {
	key, err := e.readClusterKey(ctx)
	if err != nil {
		return nil, err
	}
	note, err := e.lockThrottleNote(ctx, key)
	if _, isDamaged := errors.AsType[damagedNoteError](err); isDamaged && (o.ignoresDamage || o.All) {
		return &throttleNote{unlock: func() {}}, nil
	}
	return note, err
}

func hasTopic(keys map[throttleKey]bool) bool {
	for key, isIncluded := range keys {
		if isIncluded && !key.isRate() {
			return true
		}
	}
	return false
}

// adoptAbsentRates returns notes for the brokers that another tool's lists name, and whose rates cannot be read. Apache's tool gives all
// brokers of a move the same rate, so a later call removes it if such a broker returns with the one that the others lose now.
func adoptAbsentRates(now, values throttleSettings, noted []throttleChange) (adopted []throttleChange) {
	removed := map[string]string{}
	listed := map[int32]bool{}
	for key, value := range values {
		switch {
		case value != "" || now[key] == "" || key.Config == dirRate:
		case key.isRate():
			removed[key.Config] = max(removed[key.Config], now[key])
		default:
			addListedBrokers(listed, now[key])
		}
	}
	for _, id := range slices.Sorted(maps.Keys(listed)) {
		for _, config := range slices.Sorted(maps.Keys(removed)) {
			key := throttleKey{Broker: id, Config: config}
			isNoted := slices.ContainsFunc(noted, func(c throttleChange) bool { return c.throttleKey == key })
			if _, isKnown := now[key]; !isKnown && !isNoted {
				adopted = append(adopted, throttleChange{throttleKey: key, After: removed[config]})
			}
		}
	}
	return adopted
}

func addListedBrokers(brokers map[int32]bool, list string) {
	for entry := range strings.FieldsFuncSeq(list, isSeparator) {
		_, broker, _ := strings.Cut(entry, ":")
		if id, err := strconv.ParseInt(broker, 10, 32); err == nil {
			brokers[int32(id)] = true
		}
	}
}

// findSilent returns the brokers whose rates could not be read or written.
func findSilent(now throttleSettings, postponed []throttleChange, failed map[throttleKey]bool) []int32 {
	silent := map[int32]bool{}
	for _, change := range postponed {
		if _, isKnown := now[change.throttleKey]; !isKnown && change.isRate() {
			silent[change.Broker] = true
		}
	}
	for key, hasFailed := range failed {
		if hasFailed && key.isRate() {
			silent[key.Broker] = true
		}
	}
	return slices.Sorted(maps.Keys(silent))
}

// values returns the settings to write, and the noted changes that have to wait.
func (o ThrottleRemoval) values(now throttleSettings, note *throttleNote, use throttleUse) (throttleSettings, []throttleChange) {
	values, postponed := note.undo(now, use)
	hasNote := note.isInForce(now) || o.OnlyNoted && note.path != ""
	if hasNote && !o.All {
		return values, postponed
	}
	throttled := now.topics()
	selected := slices.DeleteFunc(slices.Clone(throttled), func(topic string) bool { return use.topics[topic] || !o.selects(now, topic) })
	for _, topic := range selected {
		values[throttleKey{Topic: topic, Config: leaderReplicas}] = ""
		values[throttleKey{Topic: topic, Config: followerReplicas}] = ""
	}
	removesRates := o.All || len(selected) > 0 && len(selected) == len(throttled)
	for key := range now {
		isSelected := key.Config != dirRate || o.All && now[key] != ""
		if key.isRate() && removesRates && isSelected && !use.needsRate(key) {
			values[key] = ""
		}
	}
	return values, postponed
}

// selects reports whether to remove lists that were not noted. A move always names single replicas, in both lists.
func (o ThrottleRemoval) selects(now throttleSettings, topic string) bool {
	namesReplicas := func(config string) bool {
		list := now[throttleKey{Topic: topic, Config: config}]
		return list != "" && list != allReplicas
	}
	isOfMove := namesReplicas(leaderReplicas) && namesReplicas(followerReplicas)
	return o.All || isOfMove && o.topics[topic]
}

func describeRemoval(now, values throttleSettings, inUse []string) RemovedThrottles {
	after := maps.Clone(now)
	maps.Copy(after, values)
	remaining := after.topics()
	result := RemovedThrottles{InUse: inUse}
	result.Kept = slices.DeleteFunc(slices.Clone(remaining), func(topic string) bool { return slices.Contains(inUse, topic) })
	result.Removed = slices.DeleteFunc(now.topics(), func(topic string) bool { return slices.Contains(remaining, topic) })
	for key, value := range values {
		if value != now[key] {
			what := key.Config + " of " + key.owner()
			result.Changes = append(result.Changes, Step{What: what, Before: now[key], After: cmp.Or(value, "not set")})
			result.Settings = append(result.Settings, ThrottleSetting{key.Topic, key.Broker, key.Config, now[key], value})
		}
	}
	slices.SortFunc(result.Changes, func(a, b Step) int { return cmp.Compare(a.What, b.What) })
	return result
}

// describeDirRates names the brokers that still limit moves between directories. Without a note, that may be an operator's lasting setting.
func (e Executor) describeDirRates(ctx context.Context, removed RemovedThrottles) string {
	now := throttleSettings{}
	switch _, err := e.readRates(ctx, now); {
	case kclient.Denied(err), len(removed.InUse) > 0: // the rates need a further permission
		return ""
	case err != nil:
		return "It is unknown whether a throttle for moves between directories remains: " + err.Error() + "."
	}
	var brokers []int32
	for key, rate := range now {
		if key.Config == dirRate && rate != "" && !slices.Contains(removed.Silent, key.Broker) {
			brokers = append(brokers, key.Broker)
		}
	}
	if len(brokers) == 0 {
		return ""
	}
	slices.Sort(brokers)
	const text = "A throttle for moves between directories remains on %s, because this computer has not set it: " +
		"kdrill topic move --verify --all-throttles removes it."
	return fmt.Sprintf(text, BrokerNames(brokers))
}
