// Package metrics reads the records in flight of share groups from the Prometheus metrics of brokers.
package metrics

import (
	"context"
	"errors"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/internal/memo"
	"kdrill/internal/plain"
)

const (
	// scrapeEvery is the pause after a scrape. A JMX exporter takes seconds of its broker's processor for each.
	scrapeEvery = time.Minute
	// scrapeTimeout limits the wait for a scrape.
	scrapeTimeout = 20 * time.Second
	// longestScrape is how long an exporter may keep working on a scrape that the client has given up.
	longestScrape = 5 * time.Minute
)

// lastScrape is the latest scrape of a URL by any process of the user.
type lastScrape struct {
	Next     time.Time        `json:"next"`
	Error    string           `json:"error,omitempty"`
	InFlight []scrapedRecords `json:"in_flight"`
}

type scrapedRecords struct {
	Group     string `json:"group"`
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Count     int64  `json:"count"`
}

// MetricsReader rations scrapes. One goroutine uses it at a time.
type MetricsReader struct {
	cfg  kclient.Config
	last map[string]*memo.Memo[lastScrape] // by URL
}

func NewMetricsReader(cfg kclient.Config) *MetricsReader {
	return &MetricsReader{cfg: cfg, last: map[string]*memo.Memo[lastScrape]{}}
}

// Read scrapes a URL if that is due, and otherwise returns the last result.
func (r *MetricsReader) Read(ctx context.Context, url string) (history.InFlight, error) {
	timeout := scrapeTimeout
	if r.cfg.Local {
		timeout = InFlightEvery
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if r.cfg.Local {
		return scrape(ctx, r.cfg.Route, url)
	}
	if r.last[url] == nil {
		r.last[url] = memo.In[lastScrape](r.cfg.Memos, "metrics", plain.URLs(url))
	}
	last := r.last[url]
	var isDue bool
	_ = last.Update(func(s *lastScrape) { isDue = s.begin(time.Now()) }) // without a file, it still limits this process
	if !isDue {
		return last.Load().result()
	}
	found, err := scrape(ctx, r.cfg.Route, url)
	pause := scrapeEvery
	switch {
	case ctx.Err() != nil:
		pause = longestScrape
	case errors.Is(err, errLoginRefused):
		pause = 0 // that cost nothing, and the next command may have the right password
	}
	_ = last.Update(func(s *lastScrape) { *s = scraped(found, err, time.Now().Add(pause)) })
	return found, err
}

// begin reports whether a scrape is due, and if so keeps other processes from starting one.
func (s *lastScrape) begin(now time.Time) bool {
	if wait := s.Next.Sub(now); wait > 0 && wait <= longestScrape {
		return false
	}
	*s = lastScrape{Next: now.Add(longestScrape), Error: "another process of kdrill is reading the metrics"}
	return true
}

func scraped(found history.InFlight, err error, next time.Time) lastScrape {
	s := lastScrape{Next: next}
	if err != nil {
		s.Error = err.Error()
	}
	for at, count := range found {
		s.InFlight = append(s.InFlight, scrapedRecords{at.Group, at.Topic, at.Partition, count})
	}
	return s
}

func (s lastScrape) result() (history.InFlight, error) {
	if s.Error != "" {
		return nil, errors.New(s.Error)
	}
	found := history.InFlight{}
	for _, r := range s.InFlight {
		at := admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}
		found[history.SharePartition{Group: r.Group, TopicPartition: at}] = r.Count
	}
	return found, nil
}
