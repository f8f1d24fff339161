package check

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
	"kdrill/internal/sleep"
)

// lastReading is the state of the reading of the output.
type lastReading struct {
	began   time.Time // of the last complete reading: everything that was in the output then is counted
	problem error     // of the last attempt
	size    int64     // records in the topics, or bytes that the results command printed
	example string    // the last of these records or lines
}

// outputReader searches topics, the output of the results command or the program's own output for marks.
type outputReader struct {
	state   *state
	cluster *testCluster
	program *program
	codec   *codec

	turn        chan struct{} // held for a reading; it guards the rest
	positions   map[waits.Partition]int64
	logPosition int64
	keyNumbers  map[string]int
	samples     map[string]*sample // by topic, for further stages
}

func newOutputReader(g *program, c *codec) *outputReader {
	return &outputReader{
		state: g.state, cluster: g.cluster, program: g, codec: c,
		turn: make(chan struct{}, 1), positions: map[waits.Partition]int64{}, keyNumbers: map[string]int{},
		samples: map[string]*sample{},
	}
}

// keepReading reads the output until ctx ends.
func (o *outputReader) keepReading(ctx context.Context) {
	pause := 2 * poll
	if o.state.subject.Sink() { // the command costs a process, and may lock the program's database
		pause = 5 * poll
	}
	for {
		began := time.Now()
		_ = o.read(ctx, o.state.currentPace().stallLimit()) // the state keeps the error
		if sleep.For(ctx, max(pause, min(time.Since(began), time.Second))) != nil {
			return
		}
	}
}

// read adds the new marks in the output to the history. After an error, the earlier ones stay.
func (o *outputReader) read(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case o.turn <- struct{}{}:
		defer func() { <-o.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	s := o.state
	began := time.Now()
	err := o.readTopics(ctx)
	switch {
	case err != nil:
	case s.subject.Sink():
		err = o.readResults(ctx)
	case s.holds(func() bool { return s.history.Profile.Prints }):
		err = o.readLog()
	}
	s.update(func() {
		s.reading.problem = err
		if err == nil {
			s.reading.began = began
		}
	})
	return err
}

func (o *outputReader) lastLine(text []byte) string {
	return strings.Join(lastLines(text[max(0, len(text)-1000):], 1, o.program.log.secrets), "")
}

func (o *outputReader) readResults(ctx context.Context) error {
	s := o.state
	text, err := o.program.runCommand(ctx, s.subject.Results)
	if err != nil {
		return fmt.Errorf("the results command failed: %w", err)
	}
	s.Lock()
	defer s.Unlock()
	h := &s.history
	if len(h.Records) == 0 {
		h.Marker = unusedMarker(text)
	}
	counts := map[int]int{}
	for serial := range h.Marker.find(text) {
		counts[serial]++
	}
	now := time.Now()
	for _, r := range h.Records {
		// A record that vanishes during its own case is lost. Later, the store may have removed it for other reasons.
		r.setPrinted(counts[r.Serial], r.Serial >= s.phase.FirstRecord, now)
	}
	s.reading.size = int64(len(text))
	s.reading.example = o.lastLine(text)
	return nil
}

// setPrinted sets the number of copies that the results command prints.
func (r *SentRecord) setPrinted(count int, mayShrink bool, now time.Time) {
	kept := 0
	r.Copies = slices.DeleteFunc(r.Copies, func(c Copy) bool {
		if c.Topic != "" {
			return false
		}
		kept++
		return mayShrink && kept > count
	})
	for ; kept < count; kept++ {
		r.Copies = append(r.Copies, Copy{Seen: now})
	}
}

func (o *outputReader) readLog() error {
	text, err := o.program.log.linesFrom(o.logPosition)
	if err != nil {
		return fmt.Errorf("kdrill could not read the output of the program: %w", err)
	}
	o.logPosition += int64(len(text))
	o.state.update(func() { o.state.addCopies(text, Copy{Seen: time.Now()}) })
	return nil
}

// addCopies adds a copy to each record whose mark is in a text. A record of a topic counts once, however often it contains the mark.
func (s *state) addCopies(text []byte, c Copy) {
	for serial := range s.history.Marker.find(text) {
		if serial >= len(s.history.Records) {
			continue
		}
		if r := s.history.Records[serial]; c.Topic == "" || !slices.Contains(r.Copies, c) {
			r.Copies = append(r.Copies, c)
		}
	}
}

// writtenTopics returns the topics that may get the program's output.
func (s *state) writtenTopics() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.history.Writers)), func(topic string) bool {
		return isInternal(topic) || topic == s.input
	})
}

// readTopics reads all committed records that the program has written since the last call.
func (o *outputReader) readTopics(ctx context.Context) error {
	request := kmsg.NewPtrMetadataRequest()
	for _, topic := range read(o.state, o.state.writtenTopics) {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	if len(request.Topics) == 0 {
		return nil
	}
	m, err := request.RequestWith(ctx, o.cluster.client)
	if err != nil {
		return fmt.Errorf("kdrill could not read the output: %w", err)
	}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			at := waits.Partition{Topic: *t.Topic, Number: p.Partition}
			if err := o.readPartition(ctx, at, t.TopicID, p.Leader); err != nil {
				return fmt.Errorf("kdrill could not read %s: %w", at, err)
			}
		}
	}
	return nil
}

func (o *outputReader) readPartition(ctx context.Context, at waits.Partition, topicID [16]byte, leader int32) error {
	if leader < 0 {
		return kerr.LeaderNotAvailable
	}
	for {
		from := o.positions[at]
		fetched, err := o.fetch(ctx, at, topicID, leader)
		if err != nil {
			return err
		}
		options := kgo.ProcessFetchPartitionOpts{Offset: from, IsolationLevel: kgo.ReadCommitted(), Topic: at.Topic, Partition: at.Number}
		part, next := kgo.ProcessFetchPartition(options, fetched, decompressor, nil)
		if part.Err != nil {
			return part.Err
		}
		if err := o.searchRecords(ctx, part.Records); err != nil {
			return err
		}
		o.positions[at] = next
		if next <= from || next >= fetched.LastStableOffset {
			return nil
		}
	}
}

func (o *outputReader) fetch(
	ctx context.Context, at waits.Partition, id [16]byte, leader int32,
) (*kmsg.FetchResponseTopicPartition, error) {
	const readCommitted, mostBytes = 1, 4 << 20
	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.Partition = at.Number
	wanted.FetchOffset = o.positions[at]
	wanted.PartitionMaxBytes = mostBytes
	request := kmsg.NewPtrFetchRequest()
	request.IsolationLevel = readCommitted
	request.Topics = []kmsg.FetchRequestTopic{{Topic: at.Topic, TopicID: id, Partitions: []kmsg.FetchRequestTopicPartition{wanted}}}
	response, err := request.RequestWith(ctx, o.cluster.client.Broker(int(leader)))
	if err != nil {
		return nil, err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil, errors.Join(errors.New("the broker returned nothing"), kerr.ErrorForCode(response.ErrorCode))
	}
	return &response.Topics[0].Partitions[0], nil
}

// searchRecords adds the marks of all records to the history, or of none.
func (o *outputReader) searchRecords(ctx context.Context, records []*kgo.Record) (err error) {
	texts := make([][]byte, len(records))
	for i, r := range records {
		if texts[i], err = o.codec.text(ctx, r); err != nil {
			return err
		}
	}
	s := o.state
	s.Lock()
	defer s.Unlock()
	now := time.Now()
	for i, r := range records {
		s.addCopies(texts[i], Copy{Route{r.Topic, r.Partition, o.numberKey(r.Key)}, r.Offset, now})
		o.learnFromCalmRecord(r, texts[i])
	}
	if n := len(texts); n > 0 && !s.subject.Sink() {
		value, _, _ := bytes.Cut(texts[n-1], []byte("\n"))
		s.reading.size += int64(n)
		s.reading.example = o.lastLine(value[:min(len(value), 1000)])
	}
	return nil
}

// learnFromCalmRecord keeps a sample of each topic that gets records without a fault. A slow stage may write its topic only after the
// first case has begun, which must not make it one for dead letters.
func (o *outputReader) learnFromCalmRecord(r *kgo.Record, text []byte) {
	s := o.state
	h := &s.history
	for serial := range h.Marker.find(text) {
		if serial >= max(len(h.recordsOf(0)), s.calmEnd) {
			continue
		}
		if s.calmProcess == s.mainProcess() && h.Records[serial].place == s.place && !s.phase.has(writeRefused) {
			h.Expected.UsualTopics = with(h.Expected.UsualTopics, r.Topic)
		}
		if o.samples[r.Topic] != nil {
			continue
		}
		if found := sampleFrom(r, h.Marker.mark(serial)); found != nil {
			o.samples[r.Topic] = found
		}
	}
}

// skipEarlierStages lets the reading begin at the end of all topics.
func (o *outputReader) skipEarlierStages(ctx context.Context) error {
	ends, err := o.cluster.admin.ListEndOffsets(ctx)
	ends.Each(func(end kadm.ListedOffset) {
		o.positions[waits.Partition{Topic: end.Topic, Number: end.Partition}] = max(0, end.Offset)
	})
	return err
}

// numberKey keeps the keys of the output out of the history.
func (o *outputReader) numberKey(key []byte) int {
	if key == nil {
		return 0
	}
	if o.keyNumbers[string(key)] == 0 {
		o.keyNumbers[string(key)] = len(o.keyNumbers) + 1
	}
	return o.keyNumbers[string(key)]
}
