package fault

import (
	"slices"
	"strings"

	"kdrill/admin/apps/library"
	"kdrill/internal/human"
)

// A fault costs clients more time than the cluster. How much depends on the client library.
// Package library has the defaults and their sources.

// toFindLeaders returns how long clients may take to find new leaders: 1 s (Java, librdkafka) or 5 s (franz-go).
func toFindLeaders() string {
	var times []string
	titles := map[string][]string{}
	for _, l := range library.Imitated() {
		t := human.ExactSeconds(l.MetadataAge)
		if !slices.Contains(times, t) {
			times = append(times, t)
		}
		titles[t] = append(titles[t], l.Title)
	}
	for i, t := range times {
		times[i] = t + " (" + strings.Join(titles[t], ", ") + ")"
	}
	return strings.Join(times, " or ")
}

// Unanswered returns how long clients wait for a response that does not come, with the setting that decides it.
func Unanswered() string {
	var times []string
	for _, l := range library.Imitated() {
		text := human.ExactSeconds(max(l.RequestTimeout, l.LongestTimeout)) + " with " + l.Title
		if l.LongestTimeout == 0 { // otherwise several settings decide
			text += " (" + l.Settings.RequestTimeout + ")"
		}
		times = append(times, text)
	}
	return strings.Join(times, ", ")
}
