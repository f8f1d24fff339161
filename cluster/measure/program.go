package measure

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
)

// Program is what the proxy has observed of one of the user's own programs. Only the program knows whether records were lost, duplicated or
// reordered inside it.
type Program struct {
	Name     string         `json:"name"`
	User     bool           `json:"user_program,omitempty"` // false for a client of kdrill
	Software []string       `json:"software,omitempty"`
	Written  int64          `json:"records_written"`
	Read     int64          `json:"records_read"`
	Errors   map[string]int `json:"errors,omitempty"` // that brokers returned
	// Output are its last lines, if it has ended with an error. The file Log has more of them.
	Output []string `json:"output,omitempty"`
	Log    string   `json:"log,omitempty"`
	// The longest time in which it could not write to a partition, or read from one. nil if it does not write, or read.
	WriteStall *int64 `json:"write_stall_ms,omitempty"`
	ReadStall  *int64 `json:"read_stall_ms,omitempty"`
	Lost       int    `json:"connections_lost"`
	Stuck      bool   `json:"stuck,omitempty"` // it could not write or read until it was stopped
	// Again is the number of records that its groups fetched more than once. It may have handled fewer of them twice. Skipped is the number of records
	// that its groups never fetched, although they fetched later ones. nil if it has no group.
	Again   *int64 `json:"read_again,omitempty"`
	Twice   int64  `json:"written_twice,omitempty"` // records that it wrote again after a lost response; there may be more
	Skipped *int64 `json:"skipped,omitempty"`
	// Restarts is how often it has failed and was started again.
	Restarts int `json:"restarts,omitempty"`
	// WeakTopics are those that it has written with acks=1.
	WeakTopics []string `json:"-"`

	topics []string
	worked time.Time // when it last wrote or read a record
}

// seen reports whether the program has used the proxy.
func (p *Program) seen() bool {
	return len(p.Software) > 0 || len(p.topics) > 0 || !p.worked.IsZero() || p.WriteStall != nil || p.ReadStall != nil
}

// waited reports whether the program had to wait.
func (p *Program) waited() bool {
	return p.WriteStall != nil && *p.WriteStall > 0 || p.ReadStall != nil && *p.ReadStall > 0
}

// ErrorCount returns the number of errors.
func (p *Program) ErrorCount() (n int64) {
	for _, count := range p.Errors {
		n += int64(count)
	}
	return n
}

// String describes what the program felt, in one line.
func (p Program) String() string {
	if !p.seen() {
		return p.Name + " did not use the proxy, so its waits and errors are unknown: it must connect to BOOTSTRAP_SERVERS"
	}
	var parts []string
	add := func(does, done string, records int64, stall *int64) {
		switch {
		case stall == nil:
		case *stall == 0:
			parts = append(parts, fmt.Sprintf("%s %s without a wait", done, human.Plural(int(records), "record")))
		default:
			parts = append(parts, "could not "+does+" for "+human.Seconds(time.Duration(*stall)*time.Millisecond))
		}
	}
	add("write", "wrote", p.Written, p.WriteStall)
	add("read", "read", p.Read, p.ReadStall)
	if len(parts) == 0 {
		parts = append(parts, "wrote and read no records")
	}
	if len(p.Errors) > 0 {
		const most = 3
		names, others := slices.Sorted(maps.Keys(p.Errors)), int(p.ErrorCount())
		if len(names) > most {
			slices.SortStableFunc(names, func(a, b string) int { return p.Errors[b] - p.Errors[a] })
			names = names[:most]
		}
		for i, name := range names {
			names[i], others = fmt.Sprintf("%d %s", p.Errors[name], name), others-p.Errors[name]
		}
		if others > 0 {
			names = append(names, human.Plural(others, "other error"))
		}
		parts = append(parts, "got "+human.And(names))
	}
	if p.Lost > 0 {
		parts = append(parts, "lost "+human.Plural(p.Lost, "connection"))
	}
	if p.Twice > 0 {
		parts = append(parts, "wrote "+human.Plural(int(p.Twice), "record")+" twice")
	}
	if p.Again != nil && *p.Again > 0 {
		parts = append(parts, "fetched "+human.Plural(int(*p.Again), "record")+" again")
	}
	if p.Skipped != nil && *p.Skipped > 0 {
		parts = append(parts, "skipped "+human.Plural(int(*p.Skipped), "record"))
	}
	if p.Restarts > 0 {
		parts = append(parts, "exited with an error and worked again after "+human.Plural(p.Restarts, "restart"))
	}
	text := p.Name + " " + strings.Join(parts, ", ")
	if p.Stuck {
		text += ", until the end"
	}
	return text
}

// Observed returns what the proxy has seen of all clients without ports of their own, in the words of drills. name is for people.
func Observed(name string, clients []apps.Client) Program {
	var v Verdict
	v.observed(Program{}, false, clients)
	v.Programs[0].Name = name
	return v.Programs[0]
}

// observed adds to a verdict what the proxy has seen of a program. If it restarts, a later process may do what an earlier one could not.
//
// kdrill's own clients measure their stalls themselves.
func (v *Verdict) observed(p Program, restarts bool, clients []apps.Client) {
	name, own := p.Name, !p.User
	p.Errors = map[string]int{}
	clients = slices.DeleteFunc(slices.Clone(clients), func(c apps.Client) bool { return c.Application != name })
	for _, c := range clients {
		if p.topics = slices.Concat(p.topics, c.Writes, c.Reads); c.LastRecord.After(p.worked) {
			p.worked = c.LastRecord
		}
		if c.HasWeakAcks {
			p.WeakTopics = append(p.WeakTopics, c.Writes...)
		}
	}
	longest := func(of **int64, most int64) {
		if *of == nil {
			*of = new(int64)
		}
		**of = max(**of, most)
	}
	sum := func(of **int64, more *int64) {
		if more != nil {
			if *of == nil {
				*of = new(int64)
			}
			**of += *more
		}
	}
	for _, c := range clients {
		if software := c.Software; software != "" && !slices.Contains(p.Software, software) {
			p.Software = append(p.Software, software)
		}
		p.Written, p.Read = p.Written+c.Written, p.Read+c.Read
		for name, count := range c.Errors {
			p.Errors[name] += count
		}
		if c.Written > 0 {
			longest(&p.WriteStall, 0)
		}
		if c.Read > 0 {
			longest(&p.ReadStall, 0)
		}
		p.Twice, p.Lost = p.Twice+c.Twice, p.Lost+c.Lost
		sum(&p.Again, c.Again)
		sum(&p.Skipped, c.Skipped)
		p.Stuck = p.Stuck || len(c.Waits) > 0
		for _, s := range c.AllWaits() {
			p.Stuck = p.Stuck || s.Unfinished && !(restarts && p.worked.After(s.End()))
			if s.Does == waits.Read {
				longest(&p.ReadStall, s.Took().Milliseconds())
			} else {
				longest(&p.WriteStall, s.Took().Milliseconds())
			}
			if s.Client = name; !own {
				v.Stalls = append(v.Stalls, s)
			}
		}
	}
	if p.Stuck && !own {
		v.fail(name, name+" had not recovered at the end")
	}
	if p.Skipped != nil && *p.Skipped > 0 && !own {
		v.fail(name, name+" skipped "+human.Plural(int(*p.Skipped), "record"))
	}
	v.Programs = append(v.Programs, p)
}
