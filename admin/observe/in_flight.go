package observe

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/metrics"
)

// askInFlight is the name of this query in observation.busy and due.
const askInFlight = "in-flight"

// readInFlight reads the records in flight of a group from the metrics of all brokers. Each broker reports the
// partitions that it leads.
func readInFlight(ctx context.Context, reader *metrics.MetricsReader, group string, urls []string, post func(func(*world))) {
	all := history.InFlight{}
	var errs []error
	for _, url := range urls {
		found, err := reader.Read(ctx, url)
		errs = append(errs, err)
		maps.Copy(all, found)
	}
	post(func(w *world) {
		w.groupHistory.InFlight = all
		if g := w.Groups[group]; g != nil {
			g.Group = w.groupHistory.Lag(g.Group)
		}
		w.noteUnread("records in flight", errors.Join(errs...))
	})
}

// metricsURLs returns the metrics URLs of the brokers, or none if the group is not a share group. {host} in a URL is
// replaced by the host of each broker.
func (w *world) metricsURLs(group string, patterns []string) (urls []string) {
	if g := w.Groups[group]; g == nil || g.Type != admin.Share {
		return nil
	}
	for _, pattern := range patterns {
		if !strings.Contains(pattern, hostOfEach) {
			urls = append(urls, pattern)
			continue
		}
		for _, b := range w.Brokers {
			host := b.Host
			if strings.Contains(host, ":") {
				host = "[" + host + "]"
			}
			urls = append(urls, strings.ReplaceAll(pattern, hostOfEach, host))
		}
	}
	slices.Sort(urls)
	return slices.Compact(urls)
}

const hostOfEach = "{host}"
