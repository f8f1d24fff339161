package survey

import (
	"context"
	"slices"

	"kdrill/admin"
	"kdrill/admin/observe/lookback"
)

// isRecentSilence reports whether a topic was written steadily until a time that package lookback covers.
func (r *reader) isRecentSilence(w *admin.Writes, before *admin.Activity) bool {
	isBusy := float64(before.Records) >= before.For.Seconds()
	return isBusy && before.For >= looksBack[1] && r.now.Sub(w.QuietSince()) < admin.PastWindow
}

// examineSilences looks for two harmless reasons of recent silences: earlier pauses of the producer, and late timestamps.
func (r *reader) examineSilences(ctx context.Context, quiet []*admin.Writes) {
	if r.client.Config().WithoutPast {
		return
	}
	quiet = slices.DeleteFunc(quiet, func(w *admin.Writes) bool { return !r.isRecentSilence(w, &w.Before) })
	quiet = quiet[:min(len(quiet), mostSilences)]
	var topics []string
	var readers []*admin.Group
	for _, w := range quiet {
		topics = append(topics, w.Topic)
		if g := r.readerAtEnd(w.Topic); g != nil && !slices.Contains(readers, g) {
			readers = append(readers, g)
		}
	}
	found := lookback.Read(ctx, r.client, r.cluster, readers, topics)
	for _, w := range quiet {
		t, _ := r.cluster.Topic(w.Topic)
		w.Before.LongestPause = max(w.Before.LongestPause, found.LongestPause(t))
		if g := r.readerAtEnd(w.Topic); g != nil {
			noteLastRead(w, found.Logs[g.ID])
		}
	}
}

// mostSilences limits the topics whose past one survey reads.
const mostSilences = 4

// readerAtEnd returns a group with members that has read all records of a topic, or nil.
func (r *reader) readerAtEnd(topic string) *admin.Group {
	for i := range r.cluster.Groups {
		if g := &r.cluster.Groups[i]; g.HasFinished(topic) {
			return g
		}
	}
	return nil
}

func noteLastRead(w *admin.Writes, log *lookback.Log) {
	for commit, step := range log.Moves {
		if commit.Topic == w.Topic && step > 0 {
			w.Before.ReadAt = commit.At
		}
	}
}
