package apps

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/internal/human"
)

// Format is the version of [Report]. It grows when a field changes its meaning.
const Format = 1

// Report contains the observations of a proxy since its start.
type Report struct {
	Format  int         `json:"format"`
	Since   time.Time   `json:"since"` // start of the proxy
	At      time.Time   `json:"at"`
	Brokers []int32     `json:"brokers"` // that have been used through the proxy
	Clients []Client    `json:"clients"`
	Faults  []Injection `json:"faults"` // active ones

	// Hit has the applications with ports of their own whose requests a fault has hit, by the id of the fault. It includes faults that are over.
	Hit map[int][]string `json:"hit,omitempty"`

	// Direct are the processes on this machine that are connected to brokers without the proxy, except the cluster's own ones and kdrill.
	Direct []Process `json:"direct"`
	// Forgotten is the number of clients that are missing in Clients. They had disconnected, and made room for newer ones.
	Forgotten int `json:"clients_forgotten,omitempty"`
}

// Identity distinguishes clients. The client id alone is not enough: by default, every Java producer is called
// producer-1.
type Identity struct {
	Application string `json:"application,omitempty"` // with ports of its own, see [Application]
	Client      string `json:"client"`                // client.id
	Software    string `json:"software,omitempty"`    // library and version; old libraries do not send it
	User        string `json:"user,omitempty"`        // name of the login, if it has one
	Host        string `json:"host"`
	Process
}

// Process is a process of an application on this machine.
type Process struct {
	Program string `json:"process,omitempty"` // or the script or class that it runs
	PID     int    `json:"pid,omitempty"`
}

// String names the process: java Billing (4711). It returns "" for an unknown one.
func (p Process) String() string {
	if p.PID == 0 {
		return ""
	}
	return fmt.Sprintf("%s (%d)", p.Program, p.PID)
}

// Name returns what the user calls the client, as far as it is known.
func (i Identity) Name() string { return cmp.Or(i.Application, i.Client, i.Software, i.Host) }

// Application is a program with ports of its own at the proxy. So everything that it does is reported under its name,
// whatever its client ids are.
type Application struct {
	Name      string `json:"name"`
	Bootstrap string `json:"bootstrap_servers,omitempty"`
}

// String returns a name that distinguishes the client from others with the same client id.
func (i Identity) String() string {
	return strings.Join(slices.DeleteFunc([]string{i.Application, i.Client, i.Software, i.User, i.Host, i.Process.String()}, func(part string) bool { return part == "" }), ", ")
}

// Client contains the observations of one client.
type Client struct {
	Identity
	Groups  []string `json:"groups"`
	Writes  []string `json:"writes"` // topics
	Reads   []string `json:"reads"`
	Written int64    `json:"records_written"`
	Read    int64    `json:"records_read"`
	// HasWeakAcks is true if a leader has confirmed one of its writes with acks=1.
	HasWeakAcks bool `json:"weak_acks,omitempty"`
	// WriteP99 is the time in which brokers confirmed 99 % of its writes in the last minute, in milliseconds. 0 without a write.
	WriteP99 float64 `json:"write_p99_ms,omitempty"`
	// Twice is the number of records that it wrote again, although a broker had stored them and only the response was lost in a fault.
	Twice int64 `json:"records_written_twice,omitempty"`
	// Again is the number of records that its group had fetched before, and Skipped the number that its group did not fetch, although it fetched
	// later ones. nil if it reads without a group, or in several.
	Again       *int64         `json:"records_read_again,omitempty"`
	Skipped     *int64         `json:"records_skipped,omitempty"`
	Connections int            `json:"connections"`
	Lost        int            `json:"connections_lost"` // ended by a broker or a fault
	Since       time.Time      `json:"since"`
	Seen        time.Time      `json:"seen"`                 // last request or response
	LastRecord  time.Time      `json:"last_record,omitzero"` // when it last wrote or read one
	Errors      map[string]int `json:"errors"`
	Unread      int64          `json:"requests_unread,omitempty"` // requests of a kind or version that the proxy does not know, and forwards
	Waits       []waits.Wait   `json:"waits"`                     // current ones
	Stalls      []waits.Wait   `json:"stalls"`                    // past ones, oldest first
	Steps       []waits.Step   `json:"steps"`                     // the latest ones, oldest first
}

// Does names the topics of the client: "writes orders, reads payments".
func (c *Client) Does() string {
	var does []string
	if len(c.Writes) > 0 {
		does = append(does, "writes "+Some(c.Writes))
	}
	if len(c.Reads) > 0 {
		does = append(does, "reads "+Some(c.Reads))
	}
	return strings.Join(does, ", ")
}

// Some returns the first names, and the number of the others.
func Some(names []string) string { return strings.Join(human.Shorten(names, 3), ", ") }

// Longest returns the longest wait that is over.
func (c *Client) Longest() (s waits.Wait, found bool) {
	if len(c.Stalls) == 0 {
		return s, false
	}
	return slices.MaxFunc(c.Stalls, func(a, b waits.Wait) int { return cmp.Compare(a.Seconds, b.Seconds) }), true
}

// Wrong returns the number of errors that the client received.
func (c *Client) Wrong() (n int) {
	for _, times := range c.Errors {
		n += times
	}
	return n
}

// AllWaits returns the waits of the client with its name and library: first the ones that are over, oldest first, then the current ones.
func (c *Client) AllWaits() []waits.Wait {
	all := slices.Concat(c.Stalls, c.Waits)
	for i := range all {
		all[i].Client, all[i].Software, all[i].Open = c.Client, c.Software, i >= len(c.Stalls)
	}
	return all
}
