package script

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/strict"
)

// Drill is a file of cases.
type Drill struct {
	Name  string // the name of its file
	File  string // the path of the file, empty for a shipped drill
	Title string // a description in one line
	Cases []Case
	// Subject is the program whose records the drill follows, nil if there is none.
	Subject *Subject
	// Like names the cluster on whose copy the drill is played, as for kdrill up --like.
	Like     string
	LikeFile string // the file with that name, if it is only found beside the drill
	// Accept has the kinds of differences from the original that make no case on a copy inconclusive.
	Accept []fidelity.Kind
	// Timing is the profile of timeouts that the file or a flag has chosen, empty for none.
	Timing cluster.Timing
	// NeedsEngines is set if the steps are only an example. [Upgrade] returns the real ones.
	NeedsEngines bool
}

// HurtsLinks reports whether the drill needs a cluster with a relay between the nodes.
func (d Drill) HurtsLinks() bool {
	return slices.ContainsFunc(d.Cases, func(c Case) bool {
		return slices.ContainsFunc(c.Steps, func(s Step) bool { return fault.Of(s.Fault).Links() })
	})
}

// LimitsSeconds reports whether a case has a limit that depends on the timeouts of the cluster.
func (d Drill) LimitsSeconds() bool { return slices.ContainsFunc(d.Cases, Case.LimitsSeconds) }

// MeantTiming returns the timeouts that the drill is meant for. Short ones are quicker, but they would flatter a limit in seconds.
func (d Drill) MeantTiming() cluster.Timing {
	if d.LimitsSeconds() {
		return cmp.Or(d.Timing, cluster.Apache)
	}
	return cmp.Or(d.Timing, cluster.Brisk)
}

// Only returns the drill with only these cases, or with all cases if none is named.
func (d Drill) Only(names ...string) (Drill, error) {
	if len(names) == 0 {
		return d, nil
	}
	all := d.Cases
	d.Cases = nil
	for _, name := range names {
		i := slices.IndexFunc(all, func(c Case) bool { return c.Name == name })
		if i < 0 {
			i = slices.IndexFunc(all, func(c Case) bool { return c.Covers(name) })
		}
		if i < 0 {
			there := make([]string, len(all))
			for i, c := range all {
				there[i] = c.Name
			}
			return d, fmt.Errorf("%q: the drill has %s", name, strings.Join(there, "; "))
		}
		c := all[i]
		if c.Name != name {
			c.chosen = name
		}
		d.Cases = append(d.Cases, c)
	}
	return d, nil
}

// Case is one rehearsal, with the settings of its drill.
type Case struct {
	Name    string
	Topics  []Topic
	Clients []measure.Client
	Steps   []Step
	Expect  []Limit
	Lesson  Lesson

	AllowsLoss bool // the file has lost: any
	// AllowsDuplicates and AllowsReordering are true if the file has duplicated: any and reordered: any.
	AllowsDuplicates, AllowsReordering bool

	Each   Unit   // empty for a case that is played once
	chosen string // the name of the only expansion to play, or ""

	FailoverTimeout, OperationTimeout time.Duration // 0 for the defaults

	// Restart is the policy of programs that have none of their own.
	Restart cluster.Policy
	// Unexamined are the measures whose limits were left out, see [Drill.Instead].
	Unexamined []Measure
}

// LimitsWithLoss returns the limits for a case that can count lost records. It may lose none, unless its file allows that.
func (c Case) LimitsWithLoss() []Limit {
	if c.AllowsLoss || slices.ContainsFunc(c.Expect, func(l Limit) bool { return l.What == Lost }) {
		return c.Expect
	}
	return append(slices.Clip(c.Expect), Limit{What: Lost})
}

// Topic is a topic of a drill.
type Topic struct {
	Name        string
	Partitions  int
	Replication int
	Configs     map[string]string

	Line int // of the file
}

// Limit is the greatest allowed value of a measure.
type Limit struct {
	What     Measure
	Most     int64   // records, partitions or milliseconds
	Sessions float64 // a multiple of the session timeout, used instead of Most
}

// Measure is an effect of a fault on clients.
type Measure string

// The measures. They are in records, or times.
const (
	Lost         Measure = "lost"
	Duplicated   Measure = "duplicated"
	Reordered    Measure = "reordered"
	Redelivered  Measure = "redelivered"
	ClusterStall Measure = "cluster stall"
	ClientStall  Measure = "client stall"
	ReadStall    Measure = "read stall"

	// Errors are those that brokers returned to the user's programs. Tables do not show them, since few drills have such programs.
	Errors Measure = "errors"

	// These count the partitions of the whole cluster whose outage is more than a failover.
	Offline  Measure = "offline"
	Refusing Measure = "refusing writes"
)

// PartitionMeasures are the measures that need no client.
var PartitionMeasures = []Measure{Offline, Refusing}

// OfPartitions reports whether the measure counts partitions.
func (m Measure) OfPartitions() bool { return slices.Contains(PartitionMeasures, m) }

func (m Measure) unit() string {
	if m.OfPartitions() {
		return "partitions"
	}
	return "records"
}

// Measures are the measures in tables, in their order.
var Measures = []Measure{ClusterStall, ClientStall, ReadStall, Lost, Duplicated, Reordered, Redelivered}

// Name returns the name for people, such as "client wait". JSON has the released name, and drill files accept both.
func (m Measure) Name() string { return strings.Replace(string(m), "stall", "wait", 1) }

// WithNames replaces the measures in a stored text with their names for people.
func WithNames(text string) string {
	for _, m := range Measures {
		text = strings.ReplaceAll(text, string(m), m.Name())
	}
	return text
}

// Timed reports whether the measure is a time.
func (m Measure) Timed() bool { return m == ClusterStall || m == ClientStall || m == ReadStall }

// NeedsWriter reports whether only a writer of kdrill can measure it.
func (m Measure) NeedsWriter() bool {
	return m == Lost || m == Duplicated || m == Reordered || m == ClusterStall
}

// Words returns a value of this measure for people.
func (m Measure) Words(cost int64) string {
	if m.Timed() && cost > 0 {
		return human.Seconds(time.Duration(cost) * time.Millisecond)
	}
	return human.Count(cost)
}

// reader parses a drill.
type reader struct {
	*strict.Reader
	clients map[string]*yaml.Node // the last description of each client
	subject Subject               // has a Name if a client has one of its keys
	like    string
	inCases bool // the settings for all cases have been read

	folder string   // of the drill
	saved  []string // the files that earlier steps write
}

// Read reads a drill from a file.
func Read(path string) (Drill, error) {
	text, err := strict.Load(path)
	if err != nil {
		return Drill{}, err
	}
	return Parse(path, text)
}

// Parse parses the text of a drill. file is the name for errors.
func Parse(file string, text []byte) (d Drill, err error) {
	err = strict.Parse(file, text, "drill", "create one with kdrill drill init", func(r *strict.Reader, n *yaml.Node) {
		d = (&reader{Reader: r, clients: map[string]*yaml.Node{}, folder: filepath.Dir(file)}).drill(n)
	})
	if err != nil {
		return Drill{}, err
	}
	return d, nil
}
