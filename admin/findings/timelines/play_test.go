package timelines

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/observe"
	"kdrill/cluster/recording"
	"kdrill/cluster/recording/delta"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/synctest"
)

// way is a series of calls. In an incident, it ends with its last expectation.
type way struct {
	name             string
	every            time.Duration
	from, healthyEnd time.Duration
	hasHistory       bool
}

const (
	earliestCall = -15 * time.Minute
	// denseFrom is the time before which no way has more than one call a minute. The number of calls decides the time of the test.
	denseFrom = -80 * time.Second
)

var ways = []way{
	{name: "first", every: time.Minute, healthyEnd: 3 * time.Minute},
	{name: "5s", every: 5 * time.Second, from: denseFrom - 2*time.Minute, healthyEnd: 90 * time.Second, hasHistory: true},
	{name: "1m", every: time.Minute, from: -4 * time.Minute, healthyEnd: 5 * time.Minute, hasHistory: true},
	{name: "5m", every: 5 * time.Minute, from: earliestCall, healthyEnd: 15 * time.Minute, hasHistory: true},
}

func (w way) next(at time.Duration) time.Duration {
	if at < denseFrom {
		return at + max(w.every, time.Minute)
	}
	return at + w.every
}

// play returns the mistakes in all ways, each at its first call.
func play(t *testing.T, c *timeline) []string {
	t.Helper()
	mistakes := make([][]string, len(ways))
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, c.events, time.Now().Add(-earliestCall))
		cfg := m.clientConfig()
		var running sync.WaitGroup
		for i, w := range ways {
			o := &operator{t: t, way: w, model: m, cfg: cfg, decoder: codec.Decoder(codec.Columns())}
			running.Go(func() { mistakes[i] = o.follow(c) })
		}
		running.Wait()
		time.Sleep(time.Minute) // in virtual time, for the responses that are still on their way
	})
	return slices.Concat(mistakes...)
}

// operator makes the calls of one way.
type operator struct {
	way
	t       *testing.T
	model   *model
	cfg     kclient.Config
	decoder *delta.Decoder[recording.Moment]
	stored  *admin.Snapshot
	titles  []string // of the last call's lines
}

func (o *operator) follow(c *timeline) (mistakes []string) {
	expected := slices.DeleteFunc(slices.Clone(c.expectations), func(e expectation) bool { return e.way != o.name })
	isReported := map[string]bool{}
	previous := fromBeginning
	for at, end := o.from, o.end(c); previous < end; at = o.next(at) {
		wait := time.Until(o.model.zero.Add(at))
		if wait < 0 || o.model.isAway(at) {
			continue
		}
		time.Sleep(wait)
		s, err := o.call()
		if err != nil {
			return append(mistakes, fmt.Sprintf("%s at %s: %v", o.name, at, err))
		}
		o.logChange(at, s)
		for _, mistake := range findMistakes(expected, s, previous, at) {
			if !isReported[mistake] {
				isReported[mistake] = true
				mistakes = append(mistakes, fmt.Sprintf("%s at %s: %s\n%s", o.name, at, mistake, describeAll(&s.Judgement)))
			}
		}
		previous = at
	}
	return mistakes
}

func (w way) end(c *timeline) time.Duration {
	end := c.until
	if c.twin == "" {
		end = max(end, need.Rounds(w.healthyEnd, 4*w.healthyEnd))
	}
	for _, e := range c.expectations {
		if e.way == w.name {
			end = max(end, e.at)
		}
	}
	return end
}

// call does what "kdrill status" does.
func (o *operator) call() (*admin.Snapshot, error) {
	client, err := kclient.NewClient(o.cfg)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	s, err := observe.Examine(o.t.Context(), client, interests.Everything(), o.stored)
	if err != nil || !o.hasHistory {
		return s, err
	}
	o.stored, err = o.store(*s)
	return s, err
}

var codec = recording.Codec()

// store returns what [recording.LastReading] keeps of a snapshot, without a file.
func (o *operator) store(s admin.Snapshot) (*admin.Snapshot, error) {
	if s.Observed.IsZero() {
		s.Observed = s.At
	}
	var loaded recording.Moment
	data := codec.Diff(&recording.Moment{}, &recording.Moment{Snapshot: &s})
	if err := o.decoder.Apply(&loaded, data, new(math.MaxInt)); err != nil {
		return nil, err
	}
	loaded.Snapshot.Count()
	return loaded.Snapshot, nil
}

func (o *operator) logChange(at time.Duration, s *admin.Snapshot) {
	var titles []string
	for _, f := range listing.Lines(&s.Judgement) {
		titles = append(titles, titleOf(f))
	}
	if !slices.Equal(titles, o.titles) {
		o.t.Logf("%s at %s shows %q", o.name, at, titles)
	}
	o.titles = titles
}

func describeAll(j *admin.Judgement) string {
	var lines []string
	for _, f := range listing.Lines(j) {
		lines = append(lines, describe(f))
	}
	for _, doubt := range j.Unjudged {
		lines = append(lines, "not judged: "+doubt)
	}
	return strings.Join(lines, "\n")
}
