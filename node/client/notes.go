package client

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin/apps/waits"
)

// Note is one line in a client's notes. Each process of a client has its own run, and numbers its records from 0.
type Note struct {
	Run int64     `json:"run"` // start of the process, in nanoseconds
	At  time.Time `json:"at"`

	// Fields of a writer. Sent is written before the records are sent: it is an upper limit for their number until the
	// next note with a higher one.
	Sent  int64         `json:"sent,omitempty"`
	Usual time.Duration `json:"usual,omitempty"` // the slowest response in its first quiet seconds
	Acked []Span        `json:"acked,omitempty"`
	// Refused records were certainly not stored. Unknown records may have been stored, because the writer got no clear
	// response.
	Refused []Span  `json:"refused,omitempty"`
	Unknown []Span  `json:"unknown,omitempty"`
	Why     string  `json:"why,omitempty"`    // reason of the last refusal
	Stalls  []Stall `json:"stalls,omitempty"` // stalls that began or ended
	// LoginRefused is true once after each refused login. The writer then waits for other credentials.
	LoginRefused bool `json:"login_refused,omitempty"`
	// Probed contains the last offsets of the probe's records, if the writer itself receives no offsets.
	Probed []Span `json:"probed,omitempty"`

	// Fields of a reader. Its first note contains the group and the topics. Spans contain offsets.
	Group  string   `json:"group,omitempty"`
	Topics []string `json:"topics,omitempty"`
	Read   []Span   `json:"read,omitempty"`
	// Limited is true in that note if the reader is slow or ends early on purpose. Its waits then say nothing about the cluster.
	Limited bool `json:"limited,omitempty"`
	// Steps are those since its last note. They explain why it got records late.
	Steps []waits.Step `json:"steps,omitempty"`

	Serves bool          `json:"serves,omitempty"` // the client is ready
	Stood  time.Duration `json:"stood,omitempty"`  // duration of a pause of the process or the machine
	Ended  bool          `json:"ended,omitempty"`  // last line of a stopped client
}

// Span is a range of consecutive records of one partition, given by their numbers in a run or by their offsets.
type Span struct {
	Partition string        `json:"partition"` // orders/0
	First     int64         `json:"first"`
	Last      int64         `json:"last"`
	Offset    int64         `json:"offset,omitempty"`  // offset of the last acknowledged record
	Slowest   time.Duration `json:"slowest,omitempty"` // slowest response
}

// Stall is a [waits.Wait] of a writer, as its notes store it.
type Stall struct {
	Partition string        `json:"partition"`
	Since     time.Time     `json:"since"`             // send time of the first late record
	Length    time.Duration `json:"length,omitempty"`  // until its response; 0 during the stall
	Cluster   bool          `json:"cluster,omitempty"` // the probe could not write either
	Steps     []waits.Step  `json:"steps,omitempty"`
}

// Wait returns the wait of the client with a name.
func (s Stall) Wait(client string) waits.Wait {
	return waits.Wait{
		Client: client, Software: waits.OwnClient, Does: waits.Write, Partition: waits.PartitionNamed(s.Partition), From: s.Since, Seconds: s.Length.Seconds(),
		Steps: s.Steps, Cluster: s.Cluster,
	}
}

// follow adds a record to the spans. If it is the next record of its partition, it extends the last span.
func follow(spans []Span, next Span) []Span {
	for i := range slices.Backward(spans) {
		s := &spans[i]
		if s.Partition != next.Partition {
			continue
		}
		if next.First == s.Last+1 {
			s.Last, s.Offset, s.Slowest = next.Last, next.Offset, max(s.Slowest, next.Slowest)
			return spans
		}
		break
	}
	return append(spans, next)
}

// NotesFile is the name of the file with a client's notes, in the folder of its configuration.
const NotesFile = "notes.jsonl"

// notes is the file to which a client writes its notes.
type notes struct {
	writing sync.Mutex
	file    *os.File
	size    int64
	run     int64
	// records is the number of acknowledged or read records in the notes, also those of earlier processes.
	records atomic.Int64
}

// maxNotesSize is the size at which a client stops, after hours at the usual rate.
const maxNotesSize = 256 << 20

func openNotes(folder string) (*notes, error) {
	f, err := os.OpenFile(filepath.Join(folder, NotesFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err == nil && size > 0 {
		_, err = f.Write([]byte{'\n'}) // an earlier process may have left an incomplete line
	}
	return &notes{file: f, size: size, run: time.Now().UnixNano()}, err
}

// countEarlier counts the records of earlier processes, so that a client continues after its restart.
func (n *notes) countEarlier() error {
	f, err := os.Open(n.file.Name())
	if err != nil {
		return err
	}
	defer f.Close()

	lines := bufio.NewScanner(f)
	lines.Buffer(nil, maxNotesSize)
	for lines.Scan() {
		var line Note
		if json.Unmarshal(lines.Bytes(), &line) == nil { // a killed process may have left an incomplete line
			n.count(line)
		}
	}
	return lines.Err()
}

func (n *notes) count(line Note) {
	for _, s := range slices.Concat(line.Acked, line.Read) {
		n.records.Add(s.Last - s.First + 1)
	}
}

func (n *notes) close() { n.file.Close() }

func (n *notes) write(line Note) error {
	n.writing.Lock()
	defer n.writing.Unlock()
	line.Run, line.At = n.run, time.Now()
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	if n.size += int64(len(text)) + 1; n.size > maxNotesSize {
		return fmt.Errorf("%s is full: kdrill client stop shows the verdict so far", n.file.Name())
	}
	n.count(line)
	_, err = n.file.Write(append(text, '\n'))
	return err
}

// Pulse is the interval between notes, and therefore the resolution of all times derived from them.
const Pulse = 100 * time.Millisecond

// minPause is the delay of a timer from which the process or the machine counts as paused.
const minPause = 500 * time.Millisecond

// everyPulse calls flush at every pulse, and a last time when done is closed. stood is the length of a pause of the
// process since the previous call.
func everyPulse(done <-chan struct{}, flush func(stood time.Duration) error) error {
	tick := time.NewTicker(Pulse)
	defer tick.Stop()
	for last := time.Now(); ; {
		select {
		case <-done:
			return flush(0)
		case <-tick.C:
		}
		late := time.Since(last) - Pulse
		if last = time.Now(); late < minPause {
			late = 0
		}
		if err := flush(late); err != nil {
			return err
		}
	}
}
