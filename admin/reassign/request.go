package reassign

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/shell"
)

// Request asks to move replicas of partitions to other brokers, or to change their number. Package planner chooses the moves.
type Request struct {
	Topics     []string // names, or patterns such as shop.*; all topics if empty
	Partitions []int32  // of a single topic; all its partitions if empty
	To         []int32  // exactly these brokers, the first one as leader; excludes the other options
	Brokers    []int32  // distribute evenly over these
	Off        []int32  // away from these
	Factor     int      // number of replicas for each partition; 0 keeps the current number
	Balance    bool     // even out the bytes and leaders of the brokers

	DiskLimit      int   // percent; 0 for [planner.DefaultDiskLimit]
	Throttle       int64 // limit in bytes per second for each broker; 0: no limit
	MovesPerBroker int   // in one batch; 0 for [DefaultMovesPerBroker]
	AtOnce         bool  // all moves begin together, and nothing waits for their end

	Except      []admin.TopicPartition // these stay as they are
	File        string                 // of kafka-reassign-partitions; like Back and Continue, it replaces topics and brokers
	Assignments []Assignment           // the content of File, nil until it is read
	Back        bool                   // restore the placement before the stored plan
	Continue    bool                   // finish the stored plan

	writes  map[admin.TopicPartition]float64 // bytes per second; nil until a throttle needs them
	recent  map[admin.TopicPartition]float64 // the same over the last minutes; nil until a balance needs them
	only    []admin.TopicPartition           // replaces the selection, unless it is nil
	title   string                           // of the work that the request is a part of
	retires []int32                          // the brokers whose retirement it belongs to
	foreign []Reassignment                   // the moves that Back leaves out, because another tool has moved their partitions since

	// A preview binds the request.
	fixed      []Reassignment // later previews have only these moves
	notes      []string       // of the planner, which has none for fixed moves
	confirmed  *Preview
	isRepeated bool // a preview has set Continue, and the user expects the result of the plan
}

// Title names the work for a heading: "Balance".
func (o Request) Title() string {
	switch {
	case o.title != "":
		return o.title
	case o.Continue:
		return "Continue"
	case o.Back:
		return "Go back"
	case o.File != "":
		return "Run " + o.File
	case o.Balance:
		return "Balance"
	case len(o.Topics) == 0:
		return "Empty " + BrokerNames(o.Off)
	}
	return "Move " + someTopics(o.Topics)
}

// ForCopy returns the request for a copy of its cluster. A bound request keeps its moves, but no measurement and no directory.
func (o Request) ForCopy() Request {
	o.writes = nil
	o.recent = nil
	o.confirmed = nil
	o.Assignments = slices.Clone(o.Assignments)
	for i := range o.Assignments {
		o.Assignments[i].LogDirs = nil
	}
	o.fixed = slices.Clone(o.fixed)
	for i := range o.fixed {
		o.fixed[i].Dirs = nil
	}
	return o
}

// ReadBrokers parses a list of brokers: 2,3,1 or broker-2 broker-3.
func ReadBrokers(text string) (ids []int32, err error) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		id, err := strconv.ParseInt(strings.TrimPrefix(word, "broker-"), 10, 32)
		if err != nil || id < 0 {
			return nil, fmt.Errorf("%q is not a broker: write numbers, such as 2,3,1", word)
		}
		if slices.Contains(ids, int32(id)) {
			return nil, fmt.Errorf("%s is listed twice: a broker can have only one replica of a partition", admin.NodeName(int32(id)))
		}
		ids = append(ids, int32(id))
	}
	return ids, nil
}

// ReadThrottle parses a rate in bytes per second, such as 10MB. An empty text means no limit.
func ReadThrottle(text string) (int64, error) {
	if strings.TrimSpace(text) == "" {
		return 0, nil
	}
	value, err := phrases.ParseConfig("throttle.bytes", text)
	n, failed := strconv.ParseInt(value, 10, 64)
	if err != nil || failed != nil || n < 1 {
		return 0, fmt.Errorf("throttle %q: write bytes a second, such as 10MB or 10000000", text)
	}
	return n, nil
}

// ReadDiskLimit parses a percentage, such as 90 or 90%. An empty text means the default.
func ReadDiskLimit(text string) (int, error) {
	if text == "" {
		return 0, nil
	}
	percent, err := strconv.Atoi(strings.TrimSpace(strings.TrimSuffix(text, "%")))
	if err != nil || percent < 1 || percent > 100 {
		return 0, fmt.Errorf("disk limit %q: write a percentage from 1 to 100, such as 90", text)
	}
	return percent, nil
}

// ReadMovesPerBroker parses the number of moves that a broker has at a time. An empty text means the default.
func ReadMovesPerBroker(text string) (int, error) {
	if text == "" {
		return 0, nil
	}
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || n < 1 || n > maxPerRequest {
		return 0, fmt.Errorf("moves per broker %q: write a number from 1 to %d", text, maxPerRequest)
	}
	return n, nil
}

// Command returns the command line of the request.
func (o Request) Command() shell.Line {
	line := shell.Command("kdrill topic move", o.Topics...)
	for _, list := range []struct {
		flag string
		ids  []int32
	}{{"partition", o.Partitions}, {"to", o.To}, {"brokers", o.Brokers}, {"off", o.Off}} {
		if len(list.ids) > 0 {
			line = line.With("--"+list.flag, admin.IDs(list.ids))
		}
	}
	if o.Factor > 0 {
		line = line.With("--replication-factor", strconv.Itoa(o.Factor))
	}
	if o.Balance {
		line = line.Add("--balance")
	}
	if o.File != "" {
		line = line.With("--file", o.File)
	}
	if o.Back {
		line = line.Add("--back")
	}
	if o.Continue {
		line = line.Add("--continue")
	}
	for _, at := range o.Except {
		line = line.With("--except", at.String())
	}
	return withLimits(line, o.DiskLimit, o.Throttle, o.MovesPerBroker)
}

// withLimits adds the flags for the limits of moves.
func withLimits(line shell.Line, diskLimit int, throttle int64, movesPerBroker int) shell.Line {
	if diskLimit > 0 {
		line = line.With("--disk-limit", strconv.Itoa(diskLimit))
	}
	if throttle > 0 {
		line = line.With("--throttle", strconv.FormatInt(throttle, 10))
	}
	if movesPerBroker > 0 {
		line = line.With("--moves-per-broker", strconv.Itoa(movesPerBroker))
	}
	return line
}

// command identifies the request of a plan.
func (o Request) command() string {
	o.Throttle = 0
	o.DiskLimit = 0
	o.MovesPerBroker = 0
	return o.Command().String()
}

// Check returns an error, in one sentence, if the request is invalid in every cluster.
func (o Request) Check() error {
	spread := len(o.Brokers)+len(o.Off)+o.Factor > 0 || o.Balance
	isGiven := o.File != "" || o.Back || o.Continue
	selects := spread || len(o.To)+len(o.Topics)+len(o.Partitions) > 0
	switch {
	case isGiven && selects:
		return errors.New("--file, --back and --continue name the moves themselves, for all their topics: " +
			"use either one of them, or topics and a destination")
	case isGiven:
	case len(o.To) == 0 && !spread:
		return errors.New("the destination is missing: name the brokers that get the replicas, share them, or lose them")
	case len(o.To) > 0 && spread:
		return errors.New("give either an exact list of brokers for the replicas, or the options that spread them")
	case len(o.Topics) != 1 && len(o.Partitions) > 0:
		return errors.New("partitions need one topic: name it")
	case len(o.Topics) == 0 && len(o.Off) == 0 && !o.Balance:
		return errors.New("the topic is missing: name it, or write '*' for all topics")
	}
	return nil
}
