package check

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records"
	"kdrill/admin/waits"
	"kdrill/cluster/drill/script"
	"kdrill/internal/sleep"
)

const (
	lanesOfPartition = 2
	sourceLanes      = 6
)

// lanes returns the number of different keys. The caller holds the mutex.
func (s *Session) lanes() int {
	if s.Subject.Source() {
		return sourceLanes
	}
	return lanesOfPartition * len(s.partitions)
}

// record returns what the program gets for an entry.
func (s *Session) record(e *entry) records.Record {
	return s.sample.marked(e.place, s.marker.mark(e.serial), e.lane)
}

// send sends marked records, evenly to all lanes. Records for a URL are only queued.
func (s *Session) send(ctx context.Context, at place, a script.Action) (batch []*entry, err error) {
	s.sending.Lock()
	defer s.sending.Unlock()
	s.update(func() {
		if len(s.entries)+a.Count > mostMarks {
			err = fmt.Errorf("one run can send %d records: use fewer cases or repetitions", mostMarks)
			return
		}
		for range a.Count {
			e := &entry{serial: len(s.entries), lane: len(s.entries) % s.lanes(), place: at}
			if s.Subject.Post != "" {
				s.posts[e.lane] = append(s.posts[e.lane], e)
			} else if !s.Subject.Source() {
				e.at = waits.Partition{Topic: s.input, Number: s.partitions[e.lane/lanesOfPartition]}
			}
			s.entries, batch = append(s.entries, e), append(batch, e)
		}
	})
	switch {
	case err != nil, s.Subject.Post != "":
	case s.Subject.Append != "":
		err = s.append(batch)
	default:
		err = s.produce(ctx, batch, a)
	}
	return batch, err
}

// produce writes records in one batch for each partition. An extra record gets good ones before and behind it, because a program may drop the rest of
// a poll.
func (s *Session) produce(ctx context.Context, batch []*entry, a script.Action) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	results := make(chan error, len(batch)+1)
	count := 0
	write := func(r records.Record, to waits.Partition, stored func(offset int64)) {
		count++
		out := &kgo.Record{Topic: to.Topic, Partition: to.Number, Key: r.Key, Value: r.Value}
		for _, h := range r.Headers {
			out.Headers = append(out.Headers, kgo.RecordHeader(h))
		}
		s.client.Produce(ctx, out, func(r *kgo.Record, err error) {
			if err == nil {
				s.update(func() { stored(r.Offset) })
			}
			results <- err
		})
	}
	for i, e := range batch {
		r := s.record(e)
		if err := s.codec.encode(ctx, &r); err != nil {
			return err
		}
		write(r, e.at, func(offset int64) { e.state, e.offset = accepted, offset })
		if a.Extra != "" && i == len(batch)/3 {
			what := "a tombstone"
			switch r.Value = nil; a.Extra {
			case script.Unreadable:
				what, r.Value = "an unreadable record", s.codec.unreadable(s.sample.Value)
			case script.Given:
				what, r.Value = "the given record", []byte(a.Text)
			}
			const unusedLane = 99 // a tombstone must delete no marked record
			r.Key, r.Headers = s.sample.key(unusedLane), s.sample.Headers
			write(r, e.at, func(offset int64) {
				s.now.extra = &Record{Topic: e.at.Topic, Partition: &e.at.Number, Offset: &offset, Key: string(r.Key), Value: printable(r.Value)}
				s.note(event{text: fmt.Sprintf("kdrill wrote %s to %s at %d", what, e.at, offset)})
			})
		}
	}
	err := s.client.Flush(ctx)
	for ; count > 0 && err == nil; count-- {
		select {
		case err = <-results:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if err != nil {
		return fmt.Errorf("kdrill could not write to %s: %w", batch[0].at.Topic, err)
	}
	return nil
}

func (s *Session) append(batch []*entry) error {
	var lines []byte
	for _, e := range batch {
		lines = append(append(lines, s.record(e).Value...), '\n')
	}
	file, err := os.OpenFile(inFolder(s.Subject, s.Subject.Append), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err == nil {
		_, err = file.Write(lines)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("kdrill could not append records: %w", err)
	}
	s.update(func() {
		for _, e := range batch {
			e.state = accepted
		}
	})
	return nil
}

// postAll posts the records of a lane, one at a time. A record counts only after a response with a status 2xx.
func (s *Session) postAll(lane int) {
	client := &http.Client{
		Transport:     &http.Transport{DisableKeepAlives: true}, // a kept connection may belong to a process that was killed
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       2 * time.Minute,
	}
	for s.ctx.Err() == nil {
		var e *entry
		var value []byte
		var p *process
		s.update(func() {
			s.posts[lane] = slices.DeleteFunc(s.posts[lane], func(e *entry) bool { return e.state != queued })
			if p = s.instances[0].process; len(s.posts[lane]) > 0 && p.runs() {
				e = s.posts[lane][0]
				value = s.record(e).Value
			}
		})
		if e == nil {
			_ = sleep.For(s.ctx, poll)
			continue
		}
		err := s.post(client, value)
		if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" { // the program is starting
			_ = sleep.For(s.ctx, poll)
			continue
		}
		s.update(func() {
			if p.ready.IsZero() {
				p.ready = time.Now()
			}
			if e.state = accepted; err != nil {
				e.state, s.now.rejection = excused, err.Error()
			}
		})
	}
}

func (s *Session) post(client *http.Client, value []byte) error {
	request, err := http.NewRequestWithContext(s.ctx, http.MethodPost, s.Subject.Post, bytes.NewReader(value))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "text/plain")
	if json.Valid(value) {
		request.Header.Set("Content-Type", "application/json")
	}
	for _, h := range s.sample.Headers {
		request.Header.Set(h.Key, string(h.Value))
	}
	response, err := client.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL, which may contain a password
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, 1<<20))
	if response.StatusCode/100 != 2 {
		return errors.New("status " + response.Status)
	}
	return nil
}

const (
	loadTick  = 50 * time.Millisecond
	fullLoad  = 6 * time.Second // a little more than the usual time between automatic commits; then the load becomes light
	mostLoad  = 20_000          // records of a case
	lightLoad = 6               // records of a tick
)

// keepSending keeps the program busy until done is closed. Its queues are then never empty, and new records follow those that are on their way.
func (s *Session) keepSending(ctx context.Context, done <-chan struct{}) error {
	for began, sent := time.Now(), 0; sent < mostLoad; {
		count := 0
		s.update(func() {
			waiting := len(filter(s.entries[s.now.first:], s.missing))
			if waiting < 2*s.backlog() {
				count = lightLoad
			}
			if time.Since(began) < fullLoad && !s.now.light {
				count = max(count, s.backlog()-waiting)
			}
		})
		if sent += count; count > 0 {
			if _, err := s.send(ctx, s.place, script.Action{Count: count}); err != nil {
				return err
			}
		}
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(loadTick):
		}
	}
	return nil
}
