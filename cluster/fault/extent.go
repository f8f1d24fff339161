package fault

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// defaultShare is the share of the CPU for a starved node, in percent.
const defaultShare = 10

// Parse returns the order for a verb and the words after it, on a command line or in a drill. The order has words, and no nodes yet.
func Parse(verb cluster.Verb, words []string) (o cluster.Order, err error) {
	o.Verb = verb
	if i := slices.Index(words, cluster.ReplicationFlag); i >= 0 && verb == cluster.Pause {
		o.Verb = cluster.PauseReplication
		words = slices.Delete(slices.Clone(words), i, i+1)
	}

	o.Words, o.Extent, err = Of(o.Verb).Read(words)
	return o, err
}

// Read returns the affected nodes and the extent of the fault, from the words after its verb.
func (f Kind) Read(words []string) (nodes []string, e cluster.Extent, err error) {
	words = slices.Clone(words)
	last := func() (word string) {
		if len(words) > 1 {
			word, words = words[len(words)-1], words[:len(words)-1]
		}
		return word
	}
	switch f.Verb {
	case cluster.PauseReplication:
		return readReplicas(words)
	case cluster.Resume:
		return readResumed(words)
	case cluster.Starve:
		e.Share = defaultShare
		given := len(words)
		if given > 0 && strings.HasSuffix(words[given-1], "%") {
			e.Share, err = strconv.Atoi(strings.TrimSuffix(last(), "%"))
		}
		lacksPercent := len(words) > 1 && len(words) == given && withoutBareID(words[given-1]) != words[given-1] // starve broker-1 2
		if err != nil || e.Share < 1 || e.Share > 99 || lacksPercent {
			err = Misnamed("starve: the share of the CPU must be between 1% and 99%, such as 10%")
		}
		return words, e, err
	case cluster.Cut, cluster.Slow, cluster.Throttle, cluster.Reset:
	default:
		return words, e, nil
	}
	if i := slices.Index(words, "--one-way"); i >= 0 {
		words, e.OneWay = slices.Delete(words, i, i+1), true
	}
	switch f.Verb {
	case cluster.Slow:
		if e.Delay, err = human.ParseDuration(last()); err != nil || e.Delay <= 0 {
			return nil, e, Misnamed("slow: the delay is missing or wrong: write it last, such as kdrill slow broker-1 100ms")
		}
	case cluster.Throttle:
		if e.Rate, err = human.ParseBytes(last()); err != nil || e.Rate <= 0 {
			return nil, e, Misnamed("throttle: the limit is missing or wrong: write the bytes per second last, such as kdrill throttle broker-1 1MB")
		}
	}
	if len(words) > 0 {
		nodes, e.Peers = words[:1], words[1:]
	}
	return nodes, e, nil
}

// Became describes a node after the fault: killed, cut off from broker-2, slowed by 100 ms.
func (f Kind) Became(e cluster.Extent) string {
	others := "all others"
	if len(e.Peers) > 0 {
		others = list(e.Peers)
	}
	to := ""
	if len(e.Peers) > 0 {
		to = " between it and " + others
	}
	switch f.Verb {
	case cluster.Cut:
		if e.OneWay {
			return "unable to send to " + others
		}
		return "cut off from " + others
	case cluster.Slow:
		return "slowed by " + human.Seconds(e.Delay) + to
	case cluster.Throttle:
		return "throttled to " + human.Bytes(e.Rate) + "/s" + to
	case cluster.Reset:
		return "lost its connections to " + others
	case cluster.Starve:
		return fmt.Sprintf("limited to %d%% of the CPU", e.Share)
	case cluster.Fill:
		return "out of disk space"
	case cluster.PauseReplication:
		return f.Past + ofPartitions(e)
	case cluster.Resume:
		if len(e.Partitions) > 0 {
			return "resumed as a follower" + ofPartitions(e)
		}
	}
	return f.Past
}

// imperative returns the fault as a request: Cut broker-1 off from broker-2.
func (f Kind) imperative(nodes string, e cluster.Extent) string {
	e = Reach(nodes, e)
	others, with := "all others", ""
	if len(e.Peers) > 0 {
		others = list(e.Peers)
		with = " with " + others
	}
	switch f.Verb {
	case cluster.Cut:
		if e.OneWay {
			return "Block the traffic from " + nodes + " to " + others
		}
		return "Cut " + nodes + " off from " + others
	case cluster.Slow:
		return "Delay the traffic of " + nodes + with + " by " + human.Seconds(e.Delay)
	case cluster.Throttle:
		return "Limit the traffic of " + nodes + with + " to " + human.Bytes(e.Rate) + "/s"
	case cluster.Reset:
		return "Reset the connections between " + nodes + " and " + others
	case cluster.Starve:
		return fmt.Sprintf("Limit %s to %s of the CPU", nodes, human.Percent(e.Share))
	case cluster.PauseReplication:
		return "Pause " + nodes + " as a follower" + ofPartitions(e)
	}
	return "Make the disk look full to " + nodes
}

// peers returns the words for the other end of links, with the nodes that have a role now instead of the role.
func peers(ctx context.Context, status cluster.Status, words []string) (peers []string, err error) {
	for _, word := range words {
		if !selector.IsRole(word) || cluster.IsGroup(word) { // the supervisor knows the groups
			peers = append(peers, word)
			continue
		}
		targets, err := Resolve(ctx, status, []string{word})
		if err != nil {
			return nil, err
		}
		peers = append(peers, Names(targets)...)
	}
	return peers, nil
}

// effect describes the consequences of a fault for a node that keeps running.
func effect(f Kind, e cluster.Extent) Fact {
	const undo = "; kdrill heal ends it"
	switch {
	case f.Verb == cluster.Fill:
		return Fact{"its disk", "the node exits at its next write, and cannot start before kdrill heal", Warn}
	case CourseOf(f, e) == Isolated:
		return Fact{"its clients", "can still reach it, although the cluster considers it dead" + undo, Warn}
	case f.Verb == cluster.Cut:
		return Fact{"acks=all writes", "wait until unreachable replicas leave the ISR (replica.lag.time.max.ms)" + undo, Plain}
	case f.Verb == cluster.Reset:
		return Fact{"", "Nodes repeat interrupted requests over new connections.", Plain}
	case f.Verb == cluster.Starve:
		return Fact{"", "It answers clients and other nodes more slowly" + undo + ".", Plain}
	}
	return Fact{"", "Replication takes longer, and so do writes with acks=all. Connections to clients are not affected" + undo + ".", Plain}
}

// ExtentOf returns the extent of a recorded fault.
func ExtentOf(e admin.Event) cluster.Extent {
	_, extent, _ := Of(cluster.VerbOf(e)).Read(append([]string{e.Subject}, strings.Fields(e.Faulted().Extent)...))
	return extent
}

// Reach returns the extent of a fault for its texts. The links between ZooKeeper nodes do not pass the relay.
func Reach(node string, e cluster.Extent) cluster.Extent {
	if len(e.Peers) == 0 && strings.HasPrefix(node, string(cluster.Coordinator)+"-") {
		e.Peers = []string{"the brokers"}
	}
	return e
}
