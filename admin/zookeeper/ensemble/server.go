package ensemble

import (
	"errors"
	"strconv"
	"strings"
	"time"
)

// Server is the state that a server reports. Unknown counts are -1.
type Server struct {
	Role        string // leader, follower, observer, standalone
	Version     string
	Zxid        int64 // the newest that it has seen
	Connections int
	Outstanding int // unanswered requests
	Znodes      int
	Received    int64 // packets since its start or the last reset of its statistics
	Sent        int64
	LatencyMin  float64 // milliseconds
	LatencyAvg  float64
	LatencyMax  float64

	// Only returned by mntr.
	Learners   int // followers and observers; leader only
	Synced     int // followers in sync; leader only
	Watches    int
	Ephemerals int
	DataBytes  int64
	Uptime     time.Duration // 0 unknown
}

// unknown returns a Server without any values.
func unknown() Server {
	return Server{
		Zxid: -1, Connections: -1, Outstanding: -1, Znodes: -1, Received: -1, Sent: -1, LatencyMin: -1, LatencyAvg: -1, LatencyMax: -1,
		Learners: -1, Synced: -1, Watches: -1, Ephemerals: -1, DataBytes: -1,
	}
}

// ErrNoQuorum is the error of a server that answers but does not serve.
var ErrNoQuorum = errors.New("does not serve: it has no quorum")

// ParseServer parses an answer to srvr, of all versions of Apache and of kdrill.
func ParseServer(text string) (Server, error) {
	s := unknown()
	for line := range strings.Lines(text) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), ": ")
		if !ok {
			continue
		}
		switch name {
		case "Zookeeper version":
			s.Version = version(value)
		case "Latency min/avg/max":
			if parts := strings.Split(value, "/"); len(parts) == 3 {
				decimal(parts[0], &s.LatencyMin)
				decimal(parts[1], &s.LatencyAvg)
				decimal(parts[2], &s.LatencyMax)
			}
		case "Received":
			parseInt(value, &s.Received)
		case "Sent":
			parseInt(value, &s.Sent)
		case "Connections":
			parseInt(value, &s.Connections)
		case "Outstanding":
			parseInt(value, &s.Outstanding)
		case "Zxid":
			if zxid, err := strconv.ParseInt(value, 0, 64); err == nil {
				s.Zxid = zxid
			}
		case "Mode":
			s.Role = value
		case "Node count":
			parseInt(value, &s.Znodes)
		}
	}
	if s.Role == "" {
		return s, ErrNoQuorum
	}
	return s, nil
}

// version returns the number in a version: 3.8.0 for "3.8.0-${mvngit.commit.id}, built on …".
func version(text string) string {
	text, _, _ = strings.Cut(text, ",")
	text, _, _ = strings.Cut(text, "-")
	return text
}

func parseInt[T int | int64](text string, to *T) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		*to = T(n)
	}
}

func decimal(text string, to *float64) {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		*to = n
	}
}

// ParseMonitor parses an answer to mntr.
func ParseMonitor(text string) (Server, error) {
	values := map[string]string{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "\t"); ok {
			values[strings.TrimPrefix(name, "zk_")] = value
		}
	}
	return monitored(values)
}

// monitored creates a server from the values of mntr or of the admin server's monitor, with Apache's names.
func monitored(values map[string]string) (Server, error) {
	s := unknown()
	s.Role, s.Version = values["server_state"], version(values["version"])
	if s.Role == "" {
		return s, ErrNoQuorum
	}
	parseInt(values["num_alive_connections"], &s.Connections)
	parseInt(values["outstanding_requests"], &s.Outstanding)
	parseInt(values["znode_count"], &s.Znodes)
	parseInt(values["packets_received"], &s.Received)
	parseInt(values["packets_sent"], &s.Sent)
	decimal(values["min_latency"], &s.LatencyMin)
	decimal(values["avg_latency"], &s.LatencyAvg)
	decimal(values["max_latency"], &s.LatencyMax)
	parseInt(values["watch_count"], &s.Watches)
	parseInt(values["ephemerals_count"], &s.Ephemerals)
	parseInt(values["approximate_data_size"], &s.DataBytes)
	var uptime int64
	parseInt(values["uptime"], &uptime)
	s.Uptime = time.Duration(uptime) * time.Millisecond
	if s.Role == "leader" {
		parseInt(values["learners"], &s.Learners)
		parseInt(values["synced_followers"], &s.Synced)
		if s.Learners < 0 { // up to 3.5
			parseInt(values["followers"], &s.Learners)
		}
	}
	return s, nil
}

// with adds the values that only mntr returns.
func (s Server) with(m Server) Server {
	s.Learners, s.Synced, s.Watches, s.Ephemerals, s.DataBytes, s.Uptime = m.Learners, m.Synced, m.Watches, m.Ephemerals, m.DataBytes, m.Uptime
	return s
}
