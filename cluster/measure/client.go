// Package measure runs clients during faults and checks what Kafka promised them.
//
// A [Client] describes the behaviour of a client in the words of a drill. A [Team] starts several as nodes of a local cluster, on existing topics
// or on the [Twin] of one. When it stops them, it reads all topics again and compares them with the notes of the clients. The result is a
// [Verdict]: every acknowledged record must exist once and in order. Meanwhile, [Follow] records an event for each partition that takes no records,
// and for each group that gets none.
//
// Everything here is safe for concurrent use. The processes of the clients are in package client.
//
// A twin is a new topic with the same partitions as another one. Clients measure on it, so that they write nothing to the original.
package measure

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/apps/library"
	"kdrill/cluster"
	"kdrill/internal/lazy"
	"kdrill/node/client"
)

// Client describes one or several processes. They write to the topics of Produce, read the topics of Consume, or copy one topic to another.
type Client struct {
	Name    string // writer: its processes are writer-1, writer-2
	Produce []string
	Consume []string
	// Copy and To are the topics of a client that copies records. If it is Transactional, it aborts every tenth transaction on purpose.
	Copy, To      string
	Transactional bool
	// Run is the command of the user's own program, for a shell. It finds the brokers in BOOTSTRAP_SERVERS. If it has a Group, it counts as started
	// when it has joined the group.
	Run string
	// Restart says when the program is started again after it has exited, as by a service manager. By default it is not.
	Restart cluster.Policy
	// Proxied connects one of kdrill's clients through the proxy, as programs are, so that faults for applications affect it.
	Proxied bool
	Group   string // the consumer group, by default the name of the client
	Members int    // the number of processes, by default 1
	Rate    Rate   // for each process, by default 50 records a second
	Keys    int    // the number of different keys, 0 for a new one in each record
	Acks    string // all, 1 or 0, by default all
	// Idempotent is true by default for acks=all.
	Idempotent *bool
	// Like is the client library whose waits the client imitates: see [library.Imitated].
	// Without it, the client waits like Java, but a group gives up a dead member after 6 s.
	Like string
	// Settings are additional settings of a Kafka client with Apache's names, such as session.timeout.ms.
	Settings    map[string]string
	skipsProbes bool // so that its rate is the whole rate

	// Of an [Addition]:
	traffic       map[string]string // the settings for its count, its sample, and the rate of a consumer
	fromBeginning bool              // its group starts at the first records

	// Weights has the relative rate of each partition, for each topic in Produce. Such a writer runs no probe, which would distort them.
	Weights [][]float64
	// KeepsGroup lets a reader continue at the offsets of an existing group, which remains after it.
	KeepsGroup bool
	// Until is the time at which the client ends by itself, zero for never. Its notes stay for the verdict.
	Until time.Time
}

// Rate is a number of records a second, written as 50/s.
type Rate int

// MarshalText writes 50/s.
func (r Rate) MarshalText() ([]byte, error) { return fmt.Appendf(nil, "%d/s", int(r)), nil }

// UnmarshalText reads 50/s or 50.
func (r *Rate) UnmarshalText(text []byte) error {
	n, err := strconv.Atoi(strings.TrimSuffix(string(text), "/s"))
	if err != nil || n < 1 || n > client.MostRate {
		return fmt.Errorf("rate %q: must be 1/s to %d/s", text, client.MostRate)
	}
	*r = Rate(n)
	return nil
}

var validName = lazy.Regexp(`^[a-z][a-z0-9_-]{0,30}$`)

// Check returns an error if the description is wrong.
func (c *Client) Check() error {
	does := 0
	for _, is := range []bool{len(c.Produce) > 0, len(c.Consume) > 0, c.Copy != "", c.Run != ""} {
		if is {
			does++
		}
	}
	switch {
	case !validName().MatchString(c.Name):
		return fmt.Errorf("client %q: a name is up to 31 lower-case letters, digits, dashes and underscores", c.Name)
	case does == 0:
		return fmt.Errorf("client %s does nothing: set produce, consume, copy or run", c.Name)
	case does > 1:
		return fmt.Errorf("client %s has several tasks: describe a separate client for each of produce, consume, copy and run", c.Name)
	case (c.Copy == "") != (c.To == "") || c.Copy != "" && c.Copy == c.To:
		return fmt.Errorf("client %s: copy and to must both be set, to different topics", c.Name)
	case c.Transactional && c.Copy == "":
		return fmt.Errorf("client %s: transactional needs copy and to", c.Name)
	case cluster.IsReserved(c.Name):
		return fmt.Errorf("client %s: this name belongs to other nodes: choose another one", c.Name)
	case c.Members < 0 || c.Members > 100:
		return fmt.Errorf("client %s: members: must be 1 to 100", c.Name)
	case c.Rate < 0 || c.Rate > client.MostRate:
		return fmt.Errorf("client %s: rate: must be 1/s to %d/s", c.Name, client.MostRate)
	case !slices.Contains([]string{"", "all", "1", "0"}, c.Acks):
		return fmt.Errorf("client %s: acks: must be all, 1 or 0", c.Name)
	case c.Idempotent != nil && *c.Idempotent && c.Acks != "" && c.Acks != "all":
		return fmt.Errorf("client %s: idempotent needs acks: all", c.Name)
	case c.Like != "" && !slices.Contains(library.Names(), c.Like):
		return fmt.Errorf("client %s: like: %q is not a known library: write %s", c.Name, c.Like, strings.Join(library.Names(), ", "))
	case c.Run != "":
		return nil
	case c.Restart != "":
		return fmt.Errorf("client %s: restart needs run", c.Name)
	}
	if err := client.Check(c.configuration()); err != nil {
		return fmt.Errorf("client %s: %w", c.Name, err)
	}
	return nil
}

// Joins returns the consumer group, empty if there is none.
func (c *Client) Joins() string {
	if len(c.Consume) > 0 || c.Copy != "" {
		return cmp.Or(c.Group, c.Name)
	}
	return c.Group
}

// ownGroup returns the group that is created and deleted with the client, empty if there is none.
func (c *Client) ownGroup() string {
	if c.KeepsGroup {
		return ""
	}
	return c.Joins()
}

// writesTestRecords reports whether the client sends numbered records. They must all stay in the topic.
func (c *Client) writesTestRecords() bool {
	return len(c.Produce) > 0 && c.traffic[cluster.SampleSetting] == ""
}

// strict reports whether each record must exist once and in order.
func (c *Client) strict() bool {
	return cmp.Or(c.Acks, "all") == "all" && (c.Idempotent == nil || *c.Idempotent)
}

// configuration returns the settings for the processes of the client.
func (c *Client) configuration() map[string]string {
	s := map[string]string{}
	maps.Copy(s, c.Settings)
	maps.Copy(s, c.traffic)
	if own := client.Brokers(s["command.config"]); own != "" && s["bootstrap.servers"] == "" {
		s["bootstrap.servers"] = own
	}
	if c.Run != "" {
		s["run"], s["group.id"] = c.Run, c.Joins()
		if c.Restart != "" {
			s[cluster.RestartSetting] = string(c.Restart)
		}
		s["folder"], _ = os.Getwd() // without a folder, the shell reports the error
		return s
	}
	s["like"] = cmp.Or(c.Like, library.Imitated()[0].Name)
	if c.Weights != nil {
		s[client.WeightsSetting] = client.FormatWeights(c.Weights)
	}
	if !c.Until.IsZero() {
		s[cluster.UntilSetting] = strconv.FormatInt(c.Until.UnixMilli(), 10)
	}
	if c.KeepsGroup {
		s[cluster.KeepGroupSetting] = "true"
	}
	if len(c.Produce) == 0 {
		session := library.Named(c.Like).SessionTimeout
		if c.Like == "" {
			session = 6 * time.Second
		}
		s["session.timeout.ms"] = cmp.Or(s["session.timeout.ms"], strconv.FormatInt(session.Milliseconds(), 10))
		s["consume"], s["group.id"] = cmp.Or(strings.Join(c.Consume, ","), c.Copy), c.Joins()
		if c.Copy != "" {
			s["to"], s["transactional"] = c.To, strconv.FormatBool(c.Transactional)
		}
		return s
	}
	s["produce"], s["rate"], s["keys"] = strings.Join(c.Produce, ","), strconv.Itoa(cmp.Or(int(c.Rate), client.DefaultRate)), strconv.Itoa(c.Keys)
	s["acks"], s["enable.idempotence"] = cmp.Or(c.Acks, "all"), strconv.FormatBool(c.strict())
	return s
}

func check(clients []Client) error {
	names := map[string]bool{}
	for _, c := range clients {
		if err := c.Check(); err != nil {
			return err
		}
		if names[c.Name] {
			return fmt.Errorf("there are two clients %s: rename one of them", c.Name)
		}
		names[c.Name] = true
	}
	if len(clients) == 0 {
		return errors.New("there are no clients to start")
	}
	return nil
}
