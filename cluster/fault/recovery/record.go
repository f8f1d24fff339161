package recovery

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/internal/stored"
)

// Record is all that is known about one failure: the fault of one command, which may have hit several nodes.
type Record struct {
	// Clock has the times at which all nodes had reached a step, and the sums of their partitions and losses.
	Clock
	Began  admin.Beginning `json:"began"`
	Nodes  []string        `json:"nodes"`
	Clocks []Clock         `json:"clocks"` // of each node

	// Outages is its share of the story's, and Clock.Answer their sum.
	Outages     outage.History `json:"-"`
	Standstills []Standstill   `json:"standstills,omitempty"`
	// Groups has those whose coordinator the fault has hit, and Waits the waits of measured clients.
	Groups []GroupCost  `json:"groups,omitempty"`
	Waits  []waits.Wait `json:"waits,omitempty"`
	// NoQuorum has the times during the fault in which nothing could fail over. Fault.Setup has its other circumstances.
	NoQuorum []Period `json:"no_quorum,omitempty"`
	// Absence has what only Kafka's logs show, or nil. Such a record comes from [RecordsOf], and is never stored.
	Absence *admin.Absence `json:"-"`
	// Saved is an answer of which only the words are left.
	Saved string `json:"saved,omitempty"`

	// AsOf is the time until which all this is known. Whatever is still open counts until then.
	AsOf time.Time `json:"-"`
}

// Period is a time. To is zero while it lasts.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

func (p Period) overlaps(from, to time.Time) bool {
	return (p.To.IsZero() || p.To.After(from)) && (to.IsZero() || p.From.Before(to))
}

// ID returns the id of the first fault, such as f3. It is empty if only a console has seen it.
func (r *Record) ID() string { return r.Clocks[0].IDs()[0] }

// Includes reports whether a clock is one of the record's.
func (r *Record) Includes(c *Clock) bool { return slices.ContainsFunc(r.Clocks, c.isSame) }

// Cause returns the fault as a possible cause of outages.
func (r *Record) Cause() outage.Cause {
	f := r.Clock.Cause()
	f.Nodes = r.Nodes
	return f
}

// OfNode returns the part of one node, by its index. The answer and the waits stay those of the command.
func (r *Record) OfNode(node int) Record {
	causes := make([]outage.Cause, len(r.Clocks))
	for i := range r.Clocks {
		causes[i] = r.Clocks[i].Cause()
	}

	own := *r
	own.Clock, own.Clocks, own.Nodes = r.Clocks[node], r.Clocks[node:node+1], r.Nodes[node:node+1]
	if !r.Answer.IsOfElections {
		own.Outages = r.Outages.Divided(causes).OfFault(causes[node])
	}
	return own
}

// IsRenamed reports whether the user has said what happened, after only a symptom had shown it. The next record has that fault.
func (r *Record) IsRenamed() bool { return unordered(r.Fault) && r.Then == cluster.Mark }

// Story has the records of faults that overlap. Its zero value has none.
type Story struct {
	Records []Record `json:"records"` // the oldest first
	// Outages has the states of all partitions since the first fault. Each span names the fault that has caused it.
	Outages outage.History `json:"outages"`
	AsOf    time.Time      `json:"as_of,omitzero"`
}

// IsZero reports whether the story has no records.
func (s Story) IsZero() bool { return len(s.Records) == 0 }

// IsOpen reports whether the cluster has not recovered from one of the faults.
func (s Story) IsOpen() bool {
	return slices.ContainsFunc(s.Records, func(r Record) bool { return r.Open() })
}

// Begin returns the time of the first fault. The story must have one.
func (s Story) Begin() time.Time { return s.Records[0].Fault.At }

// End returns the time of the latest recovery, or zero.
func (s Story) End() (end time.Time) {
	for i := range s.Records {
		end = later(end, s.Records[i].OverAt)
	}
	return end
}

// Clocks returns the clock of each node, the oldest first.
func (s Story) Clocks() (all []Clock) {
	for i := range s.Records {
		all = append(all, s.Records[i].Clocks...)
	}
	return all
}

// Where returns the story with only some of its records.
func (s Story) Where(matches func(*Record) bool) Story {
	s.Records = slices.DeleteFunc(slices.Clone(s.Records), func(r Record) bool { return !matches(&r) })
	return s
}

// Only returns the story of one record, with only its own outages.
func (s Story) Only(r *Record) Story {
	return Story{Records: []Record{*r}, Outages: r.Outages, AsOf: s.AsOf}
}

// Between joins the faults of some stories that began in a period, for one time axis. The stories are sorted.
func Between(all []Story, from, to time.Time) (joined Story) {
	for _, s := range all {
		s = s.Where(func(r *Record) bool { return !r.Fault.At.Before(from) && (to.IsZero() || !r.Fault.At.After(to)) })
		if s.IsZero() {
			continue
		}
		if !joined.Outages.From.IsZero() {
			s.Outages = joined.Outages.ContinuedBy(s.Outages)
		}
		joined = Story{Records: append(joined.Records, s.Records...), Outages: s.Outages, AsOf: s.AsOf}
	}
	return joined
}

// KnownUntil returns the story with the time until which nothing has changed in it.
func (s Story) KnownUntil(asOf time.Time) Story {
	s.AsOf, s.Outages.To = asOf, asOf
	s.Records = slices.Clone(s.Records)
	for i := range s.Records {
		r := &s.Records[i]
		r.AsOf, r.Outages = asOf, r.shareOf(s.Outages)
		r.Waits = slices.Clone(r.Waits)
		for n, w := range r.Waits {
			if w.Open {
				r.Waits[n].Seconds = max(asOf.Sub(w.From).Seconds(), w.Seconds)
			}
		}
	}
	return s
}

func (r *Record) shareOf(divided outage.History) outage.History {
	own := divided.OfFault(r.Cause())
	if !r.Open() && own.To.Sub(r.OverAt) < outage.NotablyUnknown {
		return own.AtRecovery()
	}
	return own
}

// UnmarshalJSON gives each record its outages.
func (s *Story) UnmarshalJSON(data []byte) error {
	type fields Story
	var read fields
	if err := json.Unmarshal(data, &read); err != nil {
		return err
	}
	if slices.ContainsFunc(read.Records, func(r Record) bool { return len(r.Nodes) == 0 || len(r.Nodes) != len(r.Clocks) }) {
		return errors.New("the record of a fault lacks its nodes")
	}

	*s = Story(read).KnownUntil(read.AsOf)
	return nil
}

// StoryOf returns the open faults of a cluster with those that overlap, or else the latest ones. The status may be nil. If it has only
// clocks, the records have their answers, but no spans.
func StoryOf(status *cluster.Status) (s Story) {
	if status == nil {
		return s
	}
	if len(status.Story) > 0 && json.Unmarshal(status.Story, &s) == nil {
		return s.KnownUntil(status.FaultsAt)
	}
	return Tell(Clocks(status), outage.History{}, nil, cmp.Or(status.FaultsAt, status.At))
}

// Clocks returns the clocks of [StoryOf], the newest last. It is much cheaper.
func Clocks(status *cluster.Status) (clocks []Clock) {
	if status == nil || len(status.Faults) == 0 || json.Unmarshal(status.Faults, &clocks) != nil {
		return nil
	}
	for i := range clocks {
		stored.Migrate(1, &clocks[i], clockMigrations...)
	}
	return clocks
}

// Publish puts the story into a status. Its bytes do not change with the time alone, so that a recording stores them once.
func (s Story) Publish(status *cluster.Status) error {
	status.Faults, status.Story, status.FaultsAt = nil, nil, time.Time{}
	if s.IsZero() {
		return nil
	}

	status.FaultsAt = s.AsOf
	var err, other error
	if measured := slices.DeleteFunc(s.Clocks(), func(c Clock) bool { return c.Abandoned != "" }); len(measured) > 0 {
		status.Faults, err = json.Marshal(measured)
	}

	s.AsOf, s.Records = time.Time{}, slices.Clone(s.Records)
	for i := range s.Records {
		r := &s.Records[i]
		r.Waits = slices.Clone(r.Waits)
		for n := range r.Waits {
			if r.Waits[n].Open {
				r.Waits[n].Seconds = 0
			}
		}
	}
	status.Story, other = json.Marshal(s)
	return errors.Join(err, other)
}
